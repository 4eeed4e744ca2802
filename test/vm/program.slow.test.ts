import { isAtLimits } from './program.ts';
import { programContract } from './program-contract.ts';

programContract(isAtLimits);
