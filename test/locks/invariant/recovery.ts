/**
 * Monitors how a client starts a quorum, and lets a server rejoin one. Each `admit` request must follow from replies to
 * `inspect` that the client has received, in the order that core/recovery-plan.ts explains.
 */
import { decodeFields } from './call.ts';
import { type Rules, tokenAt } from './rules.ts';

/** One read of all servers. */
interface Read {
  /** The answers that the client had received when it began the read, each prefixed with its server's number. */
  readonly known: ReadonlySet<string>;
  readonly answers: (readonly string[] | undefined)[];
}

export class RecoveryMonitor {
  readonly #rules: Rules;
  readonly #report: (text: string) => void;
  readonly #reads = new Map<string, Read>();
  readonly #known = new Set<string>();

  constructor(rules: Rules, report: (text: string) => void) {
    this.#rules = rules;
    this.#report = report;
  }

  /** Returns a listener for the reply. */
  onCall(server: number, script: string, [, , , ...args]: readonly string[]): (reply: string) => void {
    const [step = '', counter, given = ''] = args;
    if (script === 'admit' && !this.#isJustified(server, step, Number(counter), given))
      this.#report(`sends the recovery step "${step}", which the replies to its reads don't justify`);
    const name = step.split('.')[0] ?? '';
    if (script === 'inspect' && !this.#reads.has(name))
      this.#reads.set(name, { known: new Set(this.#known), answers: [] });
    const read = script === 'inspect' ? this.#reads.get(name) : undefined;
    return (reply) => {
      for (const words of reply.split('\n').map((line) => line.split(' '))) {
        if (words[0] === 'unrecovered')
          this.#known.add(`${server} unrecovered ${decodeFields(words).until_ms}`);
        if (words[0] === 'amnesiac') this.#known.add(`${server} ${decodeFields(words).mark}`);
      }
      if (read !== undefined) read.answers[server] = reply.split(' ');
    };
  }

  #isJustified(server: number, step: string, counter: number, given: string): boolean {
    const reads = [...this.#reads.values()];
    if (step === 'quarantine') return Number(given) >= this.#rules.graceMs;
    if (step === 'recover') return reads.some((read) => this.#mayRecover(read, server, counter, given));
    return reads.some((read) => this.#isNew(read, counter, given) || wasMissed(read, server, counter));
  }

  /** The read must begin after the grace period, and overlap every quorum or cover a quorum that has waited. */
  #mayRecover({ known, answers }: Read, server: number, counter: number, untilMs: string): boolean {
    const { servers, votes } = this.#rules;
    const highsOf = (kind: string) =>
      answers.flatMap((words) => (words?.[0] === kind ? [Number(decodeFields(words).high)] : []));
    const covered = (highs: readonly number[]) => highs.filter((high) => high <= counter).length;
    const [voting, waited] = [highsOf('voting'), highsOf('unrecovered')];
    return (
      known.has(`${server} unrecovered ${untilMs}`) &&
      counter >= tokenAt(Number(untilMs)) &&
      (covered(voting) > servers - votes || covered([...voting, ...waited]) >= votes)
    );
  }

  /** Every server must still have the mark that the client knew before the read. */
  #isNew({ known, answers }: Read, counter: number, marks: string): boolean {
    const unchanged = answers.filter(
      (words, server) => words?.[0] === 'amnesiac' && known.has(`${server} ${decodeFields(words).mark}`),
    );
    return (
      unchanged.length === this.#rules.servers &&
      marks === unchanged.map((words) => decodeFields(words).mark).join(' ') &&
      counter === tokenAt(Math.max(...unchanged.map((words) => Number(decodeFields(words).now_ms))))
    );
  }
}

/** Whether another server was started together with this one's mark. */
function wasMissed({ answers }: Read, server: number, counter: number): boolean {
  const mark = decodeFields(answers[server]).mark ?? '';
  return answers.some(
    (words) =>
      words?.[0] === 'voting' &&
      decodeFields(words).marks?.split(',').includes(mark) === true &&
      counter >= Number(decodeFields(words).high),
  );
}
