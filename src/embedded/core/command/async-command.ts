/**
 * Commands that wait for something outside the engine, such as another server. No other client is served in the
 * meantime.
 */
import { bytes } from '../../../base/bytes.ts';
import type { Reply } from '../../../base/reply.ts';
import { UnfinishedCommand } from './outcome.ts';

/**
 * Creates a command that waits for `ready`. The promise resolves to a function that builds the reply and must not
 * throw.
 * @param name identifies the command in messages about slow commands
 */
export function createAsyncCommand(
  name: string,
  startedAtMs: number,
  ready: Promise<() => Reply>,
): UnfinishedCommand {
  let end: (() => Reply) | undefined;
  let resume = (): void => {};
  void ready.then((found) => {
    end = found;
    resume();
  });
  const script = {
    kind: 'script' as const,
    name: bytes(name),
    startedAtMs,
    hasWritten: () => true,
    stop: () => {},
  };
  return new UnfinishedCommand(
    script,
    () => end?.(),
    (next) => {
      if (end === undefined) resume = next;
      else next();
    },
  );
}
