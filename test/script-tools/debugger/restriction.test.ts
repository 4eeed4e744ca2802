/** Tests that the debugger refuses what a replica or a cluster node refuses. */
import { expect, it } from 'vitest';
import { bytes } from '../../../src/base/bytes.ts';
import { ErrorReply } from '../../../src/base/reply.ts';
import { newRoutingMode } from '../../../src/embedded/core/client/routing-mode.ts';
import { SYNCHRONOUS_PEER } from '../../../src/embedded/core/client/session.ts';
import { setScriptObserver } from '../../../src/embedded/engine/script/lua-script-runner.ts';
import { Cluster, Engine } from '../../../src/index.ts';
import {
  type ForwardedCall,
  toForwardedCall,
  writeCallData,
} from '../../../src/script-tools/debugger/forwarded-call.ts';
import { openForwardedCall, outcomeOf } from '../../../src/script-tools/debugger/open-forwarded-call.ts';

/** Runs a script with the key `foo` on the engine, and then in the debugger. */
async function runBothWays({ core }: Engine, source: string, alteration?: string) {
  let captured: readonly [ForwardedCall, Uint8Array] | undefined;
  setScriptObserver(core, {
    onCall: (call) => void (captured = [toForwardedCall(core, call), writeCallData(core)]),
  });
  const session = core.clients.open(SYNCHRONOUS_PEER);
  if (core.cluster !== undefined) session.routing = newRoutingMode();
  session.refreshGuardFlags();
  const argv = ['EVAL', source, '1', 'foo'].map(bytes);
  const reply = core.executor.execute(session, core.commands.find(argv[0]!), argv);
  const { scriptDebugger, close } = await openForwardedCall(...captured!, () => {});
  if (alteration !== undefined) scriptDebugger.execute(alteration);
  scriptDebugger.move('on', 'forward');
  expect(scriptDebugger.reply).toEqual(reply);
  const outcome = outcomeOf(scriptDebugger);
  await close();
  return { hasFailed: reply instanceof ErrorReply, outcome };
}

it.each([
  ["return redis.call('GET', KEYS[1])", false],
  ["return redis.call('INCR', KEYS[1])", true],
  ["return redis.pcall('INCR', KEYS[1]).err", false],
])('on a replica, %s has its ordinary reply, and is left to the engine', async (source, hasFailed) => {
  await using master = new Engine();
  await using replica = new Engine();
  replica.core.replication.get()?.replicateFrom(master.core);
  expect(await runBothWays(replica, source)).toEqual({ hasFailed, outcome: undefined });
});

it('a script that the user has altered writes nothing to a replica', async () => {
  await using master = new Engine();
  await using replica = new Engine();
  replica.core.replication.get()?.replicateFrom(master.core);
  const { outcome } = await runBothWays(
    replica,
    "return redis.call('INCR', KEYS[1])",
    "redis.pcall('SET', 'a', 1)",
  );
  expect(outcome?.effects).toEqual([]);
});

it.each([
  ["return redis.call('INCR', '{foo}:n')", false],
  ["return redis.call('INCR', 'bar')", true],
  ["redis.call('INCR', KEYS[1]) return redis.call('GET', 'bar')", true],
])('on a cluster node, %s has its ordinary reply, and is left to the engine', async (source, hasFailed) => {
  await using cluster = await Cluster.start({ masters: 3, clock: 'manual' });
  const { engine } = cluster.nodes[2]!;
  expect(await runBothWays(engine, source)).toEqual({ hasFailed, outcome: undefined });
});

it("a standalone master applies the debugger's writes", async () => {
  await using engine = new Engine();
  const { outcome } = await runBothWays(engine, "return redis.call('INCR', KEYS[1])");
  expect(outcome?.effects).toHaveLength(1);
});
