/**
 * Temporarily turns off Node's promise hooks. While any async hook is enabled, Node calls into JavaScript three times
 * per promise. When the lab runs third-party code, those calls take half of the total time.
 * `trackPromises: false` on the lab's own hook wouldn't be enough, because the user's process may have others.
 */
import { AsyncLocalStorage, createHook } from 'node:async_hooks';
import { promiseHooks } from 'node:v8';

/**
 * An empty async hook that exists only to be toggled. Enabling or disabling any async hook makes Node remove its
 * promise hooks and install them again.
 */
const EMPTY_ASYNC_HOOK = createHook({ init() {} });

/** AsyncLocalStorage only relies on async hooks, which it enables with this method, under `--no-async-context-frame`. */
const ARE_HOOKS_NEEDED = '_enable' in AsyncLocalStorage.prototype;

/**
 * Turns Node's promise hooks on or off. Must be called while an async hook is enabled. Don't turn them off inside a
 * promise callback, or Node would miss the end of that callback.
 */
function setPromiseHooksEnabled(isOn: boolean): void {
  const { createHook: putOn } = promiseHooks;
  // Node installs its promise hooks by calling `promiseHooks.createHook`, so stubbing that function keeps them off. If
  // a future version of Node installs them differently, the hooks stay on, which is slower but correct.
  if (!isOn) promiseHooks.createHook = () => () => {};
  try {
    EMPTY_ASYNC_HOOK.enable();
    EMPTY_ASYNC_HOOK.disable();
  } finally {
    promiseHooks.createHook = putOn;
  }
}

/**
 * Runs `act` with promise hooks off, unless they are needed. Call it directly from the event loop, not from a promise.
 */
export function withoutPromiseHooks(act: () => void): void {
  if (ARE_HOOKS_NEEDED) {
    act();
    return;
  }
  setPromiseHooksEnabled(false);
  try {
    act();
  } finally {
    setPromiseHooksEnabled(true);
  }
}
