/** Scripts in a process of their own with little memory: what fails there would end the process of the tests. */
import { runProgram } from '../program.ts';

/** The scripts may be too long for an argument. They are sent when it has printed something. */
const PROGRAM = `
  import { readFileSync, writeSync } from 'node:fs';
  import { CommandError, Engine } from 'tidelock';
  writeSync(1, ' ');
  const engine = new Engine();
  const answers = JSON.parse(readFileSync(0, 'utf8')).map((script) => {
    try {
      return engine.eval(script);
    } catch (error) {
      if (!(error instanceof CommandError)) throw error;
      return error.message;
    }
  });
  process.stdout.write(JSON.stringify(answers));`;

/** What EVAL answers to each of the scripts, one after the other, as JSON has it; of an error the message. */
export async function evalInSmallHeap(
  megabytes: number,
  scripts: readonly string[],
): Promise<readonly unknown[]> {
  return JSON.parse(
    await runProgram(PROGRAM, [`--max-old-space-size=${megabytes}`], JSON.stringify(scripts)),
  );
}
