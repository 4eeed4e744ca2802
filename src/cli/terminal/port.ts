/** Parses a port number in an option. */
import { InvalidArgumentError } from 'commander';

const MAX_PORT = 65535;

/**
 * Parses a port number given on the command line.
 * @throws InvalidArgumentError, which commander prints together with the option's name
 */
export function parsePort(text: string): number {
  const value = Number(text);
  if (!Number.isInteger(value) || value < 0 || value > MAX_PORT)
    throw new InvalidArgumentError(`Expected a port number from 0 to ${MAX_PORT}.`);
  return value;
}
