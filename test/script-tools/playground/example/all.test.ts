import { describe, expect, it } from 'vitest';
import { splitArguments } from '../../../../src/base/split-arguments.ts';
import { formatReply } from '../../../../src/embedded/wire/format-reply.ts';
import { ReplyDecoder } from '../../../../src/embedded/wire/reply-decoder.ts';
import { EXAMPLES } from '../../../../src/script-tools/playground/example/all.ts';
import type { Example } from '../../../../src/script-tools/playground/example/example.ts';
import { ScriptWorkbench } from '../../../../src/script-tools/playground/worker/workbench.ts';
import { oracleAvailable } from '../../../support/redis/oracle.ts';
import { oracleClient } from '../../../support/redis/oracle-client.ts';

const words = (line: string): readonly string[] => splitArguments(line) ?? [];

describe.skipIf(!oracleAvailable)('playground examples (needs redis-server)', () => {
  const connection = oracleClient();

  /** Returns the real server's reply, formatted as redis-cli prints it. */
  async function replyOfServer({ script, keys, args, data }: Example): Promise<string> {
    await connection.call('FLUSHALL');
    for (const line of data.split('\n')) await connection.call(...words(line));
    const reply = await connection.call(
      'EVAL',
      script,
      `${words(keys).length}`,
      ...words(keys),
      ...words(args),
    );
    const decoder = new ReplyDecoder();
    decoder.feed(Buffer.from(reply, 'latin1'));
    return formatReply(decoder.next() ?? null, { raw: false }).trimEnd();
  }

  it.each(EXAMPLES.map((example) => [example.id, example] as const))(
    '%s returns the same reply as on redis-server',
    async (_id, example) => {
      const input = { ...example, functionName: '', server: '', nowMs: 1e12 };
      const run = await new ScriptWorkbench().run(input, async () => true);
      expect(run.setupErrors).toEqual([]);
      expect(run.reply).toBe(await replyOfServer(example));
    },
  );
});
