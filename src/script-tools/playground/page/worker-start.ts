/**
 * Starts the web worker. It is the slowest part to load, so start.ts calls this before the rest of the page is loaded.
 */

declare global {
  /** The worker that start.ts has started in advance. */
  var firstWorker: Worker | undefined;
}

/** The id of the element that contains the worker's code in a downloaded, single-file page. */
export const WORKER_CODE_ELEMENT_ID = 'worker-code';

export function startWorker(): Worker {
  const code = document.getElementById(WORKER_CODE_ELEMENT_ID)?.textContent;
  if (code === undefined || code === null) return new Worker('worker.js');
  return new Worker(URL.createObjectURL(new Blob([code], { type: 'text/javascript' })));
}
