/** Shrinks a failing walk by delta debugging: it drops moves, delays and options while the same property still fails. */
import { Clients } from '../machine/client.ts';
import { DEFAULT_DEPLOYMENT } from '../scenario.ts';
import { type Caches, type Choice, repeat, type SearchOptions } from '../search.ts';
import type { Deployment } from '../world/setting.ts';
import type { Failure } from './walk.ts';

const MAX_ATTEMPTS = 1_500;

export function shrink(failure: Failure, options: SearchOptions & { readonly caches: Caches }): Failure {
  let [best, attempts] = [failure, 0];
  const improves = ({ scenario, counterexample }: Failure) => {
    if (attempts++ >= MAX_ATTEMPTS) return false;
    const caches = { runner: options.caches.runner.reset(), tree: new Clients() };
    const { violation } = repeat(scenario, counterexample, { ...options, caches });
    if (violation?.property !== failure.counterexample.property) return false;
    best = { scenario, counterexample: { ...counterexample, ...violation } };
    return true;
  };
  for (let before: Failure | undefined; before !== best;) {
    before = best;
    for (const size of [8, 4, 2, 1])
      for (let end = best.counterexample.choices.length; end > 0; end--)
        if (end >= size && end <= best.counterexample.choices.length)
          improves(withChoices(best, best.counterexample.choices.toSpliced(end - size, size)));
    while (simplifications(best).some(improves));
  }
  return best;
}

function withChoices({ scenario, counterexample }: Failure, choices: readonly Choice[]): Failure {
  return { scenario, counterexample: { ...counterexample, choices } };
}

function simplifications(failure: Failure): readonly Failure[] {
  const { scenario, counterexample } = failure;
  const { deployment } = scenario;
  const { choices } = counterexample;
  const without = (options: object, name: string) =>
    Object.fromEntries(Object.entries(options).filter(([each]) => each !== name));
  const changes: readonly Partial<Deployment>[] = [
    ...(['replies', 'isCluster', 'fast', 'onLoss', 'identity', 'isSynced', 'limit'] as const)
      .filter((name) => deployment[name] !== DEFAULT_DEPLOYMENT[name])
      .map((name) => ({ [name]: DEFAULT_DEPLOYMENT[name] })),
    ...(deployment.clocksMs.length > 0 ? [{ clocksMs: [] }] : []),
    ...Object.keys(deployment.options).map((name) => ({ options: without(deployment.options, name) })),
    ...deployment.clientOptions.flatMap((options, client) =>
      Object.keys(options).map((name) => ({
        clientOptions: deployment.clientOptions.with(client, without(options, name)),
      })),
    ),
  ];
  return [
    ...changes.map((change) => ({
      counterexample,
      scenario: { ...scenario, deployment: { ...deployment, ...change } },
    })),
    ...choices.flatMap((choice, index) =>
      choice.delays.map((_, at) =>
        withChoices(failure, choices.with(index, { ...choice, delays: choice.delays.toSpliced(at, 1) })),
      ),
    ),
  ];
}
