/** Looks up how the `--target` services treat something in a script. The rules for services share this. */
import type { ByteString } from '../../base/bytes.ts';
import type { Fact, Target } from '../../portable/target/row.ts';
import { allowsAllKeys, refusalOfMember } from '../../portable/target/target.ts';
import { flagsIn } from '../../portable/touched-rule.ts';
import { sha1Hex } from '../../script/redis-library.ts';
import type { Report } from '../finding/rule.ts';
import type { Block } from '../syntax/tree.ts';
import type { Answer } from './answer.ts';
import { Guards } from './guard.ts';

export interface Script {
  readonly source: ByteString;
  /** The offset of the script's first character. It is negative after a `#!lua` line, which the syntax tree doesn't count. */
  readonly start: number;
  readonly block: Block;
}

export class Services {
  readonly script: Script;
  readonly report: Report;
  /** The flags in the script's first line. */
  readonly flags: readonly string[];
  readonly guards: Guards;
  /** The script checks which server it runs on, so we assume that it has a fallback for whatever that server lacks. */
  readonly checksServer: boolean;
  readonly #targets: readonly Target[];
  readonly #sha: ByteString;

  constructor(targets: readonly Target[], script: Script, report: Report) {
    this.#targets = targets;
    this.script = script;
    this.report = report;
    this.flags = flagsIn(script.source);
    this.#sha = sha1Hex(script.source);
    this.guards = new Guards(script.block);
    this.checksServer = /\b(?:REDIS|VALKEY|SERVER)_(?:VERSION|NAME)/.test(script.source);
  }

  /** Collects the targets' objections to the code at an offset. Targets that a feature check keeps from reaching it are skipped. */
  ask(at: number, answerOf: (target: Target) => Fact | undefined): readonly Answer[] {
    const needed = this.guards.neededAt(at);
    return this.#targets.flatMap((target) => {
      if (needed.some((member) => refusalOfMember(target, member)?.verdict === 'fails')) return [];
      const fact = answerOf(target);
      return fact === undefined ? [] : [{ target, fact }];
    });
  }

  /** Whether a target lets this script use keys that are not in KEYS. */
  allowsAllKeys(target: Target): boolean {
    return allowsAllKeys(target, { flags: this.flags, sha: this.#sha });
  }
}
