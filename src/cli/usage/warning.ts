/** Prints warnings about the command line, one line each. */

const queuedWarnings = new Set<string>();
let isHeldBack = false;

export function printWarning(message: string): void {
  queuedWarnings.add(message);
  if (!isHeldBack) printQueuedWarnings();
}

function printQueuedWarnings(): void {
  for (const message of queuedWarnings) console.error(`Warning: ${message}`);
  queuedWarnings.clear();
}

/** Delays these warnings and Node's process warnings until the returned function is called. */
export function holdBackWarnings(): () => void {
  const printers = process.listeners('warning');
  const warnings: Error[] = [];
  isHeldBack = true;
  process.removeAllListeners('warning').on('warning', (warning) => warnings.push(warning));
  return () => {
    isHeldBack = false;
    process.removeAllListeners('warning');
    for (const printer of printers) process.on('warning', printer);
    printQueuedWarnings();
    for (const warning of warnings.splice(0)) process.emit('warning', warning);
  };
}
