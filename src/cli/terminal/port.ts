/** Parses a port number in an option. */
import { InvalidArgumentError } from 'commander';

const MAX_PORT = 65535;

/** @throws InvalidArgumentError, which commander shows with the name of the option */
export function port(text: string): number {
  const value = Number(text);
  if (!Number.isInteger(value) || value < 0 || value > MAX_PORT)
    throw new InvalidArgumentError(`Expected a port number from 0 to ${MAX_PORT}.`);
  return value;
}
