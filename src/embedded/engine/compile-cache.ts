/**
 * The parsed scripts that engines under test share. A property test creates and restarts thousands of engines, which would
 * otherwise spend most of their time parsing the same scripts.
 */
import type { CompileCache } from '../../base/script-call.ts';
import { BoundedCompileCache } from '../scripting/bounded-compile-cache.ts';

export const sharedCompileCache: CompileCache = new BoundedCompileCache();
