/** The source of `guard.cjs`, which `NODE_OPTIONS` loads into every Node process of a guarded run. Keep it small. */
import { guardProcess } from './guard.ts';

guardProcess(__filename);
