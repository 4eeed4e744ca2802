/** Prints warnings about the command line, one line each. */

/** The warnings that `holdBackWarnings` is keeping. */
let heldBack: string[] | undefined;

export function printWarning(message: string): void {
  if (heldBack === undefined) console.error(`Warning: ${message}`);
  else heldBack.push(message);
}

/** Delays these warnings and Node's process warnings until the returned function is called. */
export function holdBackWarnings(): () => void {
  const printers = process.listeners('warning');
  const warnings: Error[] = [];
  const messages: string[] = [];
  heldBack = messages;
  process.removeAllListeners('warning').on('warning', (warning) => warnings.push(warning));
  return () => {
    heldBack = undefined;
    process.removeAllListeners('warning');
    for (const printer of printers) process.on('warning', printer);
    for (const message of messages.splice(0)) printWarning(message);
    for (const warning of warnings.splice(0)) process.emit('warning', warning);
  };
}
