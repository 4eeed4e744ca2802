/** Runs the same steps on the specification and on the scripts, and compares the replies, messages and keys after each. */

import assert from 'node:assert';
import { isDeepStrictEqual } from 'node:util';
import type { Script } from '../../../../src/client/transport/script.ts';
import { RequestMerger } from '../../../../src/locks/redlock/instance/request-merger.ts';
import { parseReplies } from '../../../../src/locks/redlock/message/answer.ts';
import { buildCallArguments, createHeadLookup } from '../../../../src/locks/redlock/message/head.ts';
import type { ScriptName, Scripts } from '../../../../src/locks/redlock/script/scripts.ts';
import { wordsOf } from '../../../support/redlock/answers.ts';
import type { Entry, Host as ScriptHost, ScriptOutcome } from '../../model/machine/server.ts';
import { restore } from '../backup.ts';
import { check, type Knowledge, retire } from '../restart.ts';
import { type Client, type Host, type Reply, run, type Server, type State } from '../state.ts';
import { encodeKnowledge } from './check.ts';
import {
  encodeHost,
  encodeState,
  inboxOf,
  keysOf,
  lineKeysOf,
  RECORD,
  SIGHTINGS,
  withoutIdleFields,
} from './encode.ts';
import type { DrawnRequest } from './request.ts';

export interface Call {
  readonly keys: readonly string[];
  readonly args: readonly string[];
}

/** The scripts under test, and a server that runs one on given keys. It adds the call's tag, and checks the reply's. */
export interface Implementation {
  readonly scripts: Scripts;
  evaluate(
    script: Script,
    entries: readonly Entry[],
    call: Call,
    host: ScriptHost,
  ): ScriptOutcome | Promise<ScriptOutcome>;
}

type Apply = DrawnRequest['apply'];

/** Of a refusal, only the code is compared. */
const parseWords = (reply: unknown) => [
  String(reply)
    .replace(/^(UNSUPPORTED) .*/, '$1')
    .split(' '),
];

export class Session {
  state: State;
  host: Host;
  readonly isPlain: boolean;
  /** The first word of each reply so far, after the name of its script. */
  readonly seen = new Set<string>();
  readonly #implementation: Implementation;
  #variant = 0;

  constructor(implementation: Implementation, state: State, host: Host, isPlain: boolean) {
    this.#implementation = implementation;
    this.state = state;
    this.host = host;
    this.isPlain = isPlain;
  }

  async check(client: Client, knowledge: Knowledge): Promise<void> {
    const keys = [RECORD, `${RECORD}:${client.restart === 'record' ? 'memory' : 'tokens'}`];
    const args = ['', 'prefixed', ...encodeKnowledge(knowledge, client, this.host, ++this.#variant)];
    await this.#compare('check', client, { keys, args }, [(server) => check(server, knowledge)], parseWords);
  }

  async retire(client: Client, overlapMs: number, newSince: number): Promise<void> {
    const call = { keys: [RECORD], args: ['', 'prefixed', String(overlapMs), String(newSince)] };
    await this.#compare(
      'retire',
      client,
      call,
      [(server) => retire(server, overlapMs, newSince)],
      parseWords,
    );
  }

  /** Sends requests for one script as a batch, which must have the effect of running them one at a time in some order. */
  async send(client: Client, batch: readonly DrawnRequest[]): Promise<void> {
    const { restart: mode, graceMs, sign, isAlone, quarantinesNewServers } = client;
    const restartPolicy = {
      mode,
      graceMs,
      overlapMs: 0,
      isOnlyInstance: isAlone,
      quarantinesNewServers,
      hasShortcuts: true,
    };
    const layout = { naming: this.isPlain ? 'plain' : 'prefixed' } as const;
    const publish = this.host.cluster === undefined ? 'PUBLISH' : 'SPUBLISH';
    const heads = createHeadLookup({ ...client, restartPolicy, layout, diskTimeoutMs: undefined }, publish);
    const request = new RequestMerger().merge(batch);
    const name = request.script.name as ScriptName;
    const head = heads(request.script, sign === 'id' && mode !== 'record' ? 'token-id' : sign);
    if (request.script.isUnbatched === true && batch.length > 1) return this.send(client, batch.slice(0, 1));
    const parse = (reply: unknown) => {
      if (reply === 'unchecked') return [[reply]];
      const replies = parseReplies(batch, typeof reply === 'number' ? reply : String(reply));
      const usual = batch.map((each) =>
        name === 'unlock' ? ['released', '1'] : ['granted', each.request.args.at(-1)!],
      );
      const answers = wordsOf(reply, usual);
      // The script's module must understand every answer that the script gives.
      for (const [i, { kind }] of replies.entries())
        assert.equal(kind === 'down', answers[i]?.[0] === 'broken');
      return answers;
    };
    const { keys, args } = buildCallArguments(request, head, name === 'evictions' ? SIGHTINGS : RECORD, 0);
    const restoreAll = (server: Server) => {
      for (const { resourcesIn } of batch) restore(server, name, resourcesIn?.(server) ?? []);
      return [];
    };
    await this.#compare(
      name,
      client,
      { keys, args: args.slice(0, -1) },
      batch.map(({ apply }) => apply),
      parse,
      run(this.state, this.host, client, restoreAll).state,
    );
  }

  async #compare(
    name: keyof Scripts,
    client: Client,
    call: Call,
    applies: readonly Apply[],
    parse: (reply: unknown) => unknown,
    restored = this.state,
  ) {
    const { state, host, isPlain } = this;
    const implementation = this.#implementation;
    const before = encodeState(state, isPlain);
    const scriptHost = encodeHost(host, state, isPlain, this.#variant);
    const { reply, published, entries } = await implementation.evaluate(
      implementation.scripts[name],
      before,
      call,
      scriptHost,
    );
    const actual = {
      replies: parse(reply) ?? reply,
      published,
      keys: entries
        .filter(({ key }) => !key.endsWith(':aof'))
        .map((entry) => withoutIdleFields(entry, state.nowMs)),
      inAof:
        entries.find(({ key }) => key.endsWith(':aof'))?.words[0] ?? state.witnesses.memory?.aofId ?? '1',
    };
    // These two scripts read the locks of a whole batch before they change any, which reorders it.
    const mayReorder = name === 'acquire' || name === 'unlock';
    const orders = mayReorder ? permutationsOf([...applies.keys()]) : [[...applies.keys()]];
    let first: unknown;
    for (const order of orders) {
      const [next, expected] = this.#expect(restored, client, applies, order);
      first ??= expected;
      if (!isDeepStrictEqual(actual, expected)) continue;
      for (const [word] of expected.replies) this.seen.add(`${name} ${word}`);
      this.state = next;
      return;
    }
    const details = JSON.stringify({ ...call, client, host, nowMs: state.nowMs, before });
    try {
      assert.deepStrictEqual(actual, first);
    } catch (error) {
      throw new Error(
        `${name}.lua (actual) differs from the specification (expected).\n${(error as Error).message}\n${details}`,
      );
    }
  }

  #expect(first: State, client: Client, applies: readonly Apply[], order: readonly number[]) {
    let state = first;
    let replies: Reply[] = [];
    const published: (readonly string[])[] = [];
    for (const index of order) {
      const result = run(state, this.host, client, applies[index]!);
      state = result.state;
      replies[index] = result.reply;
      for (const { resource, to, text } of result.messages)
        published.push([this.#channelOf(resource, to), text]);
      if (result.reply[0] !== 'unchecked') continue;
      replies = [result.reply];
      break;
    }
    const keys = encodeState(state, this.isPlain).map((entry) => withoutIdleFields(entry, state.nowMs));
    const inAof = state.witnesses.memory?.aofId ?? '1';
    return [state, { replies: replies.map((words) => words.map(String)), published, keys, inAof }] as const;
  }

  #channelOf(resource: string, to: string | undefined): string {
    const keys = keysOf(resource, this.isPlain);
    return to === 'line'
      ? lineKeysOf(resource).queueKey
      : to === undefined
        ? keys.channel
        : inboxOf(keys, to);
  }
}

function permutationsOf(items: readonly number[]): readonly (readonly number[])[] {
  if (items.length < 2) return [items];
  return items.flatMap((item, index) =>
    permutationsOf(items.toSpliced(index, 1)).map((rest) => [item, ...rest]),
  );
}
