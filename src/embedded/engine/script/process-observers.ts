/**
 * The extension point for tools that observe every engine in a process, including those that the user's code creates.
 * The engine has no such observers itself: build/link-observers.ts replaces this module with one that supplies them.
 */
import type { Core } from '../../core/core.ts';
import type { ScriptObserver } from './observer.ts';

/** Called once for each core, before it compiles its first script. */
export const createProcessObservers: (core: Core) => readonly ScriptObserver[] = () => [];
