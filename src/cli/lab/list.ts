/** `tidelock lab list`: lists the libraries, faults, assumptions and guarantees. */
import { type KnownLibrary, LIBRARIES } from '../../test-tools/lab/adapter/library.ts';
import { CHECKERS } from '../../test-tools/lab/check/check-run.ts';
import { LINEARIZABILITY_DESCRIPTION } from '../../test-tools/lab/check/linear/linearizable.ts';
import { TOPOLOGIES } from '../../test-tools/lab/instance/deployment.ts';
import { CLIENT_BEHAVIOURS } from '../../test-tools/lab/run/plan.ts';
import { FAULT_KINDS } from '../../test-tools/lab/search/plan-schema.ts';
import { ASSUMPTIONS_BY_FLAG } from '../../test-tools/lab/search/space-names.ts';
import { formatInstallHint, installedVersion } from './installed-library.ts';

const NAME_COLUMN_WIDTH = 26;
const GUARANTEE_COLUMN_WIDTH = 18;

export function labList(): void {
  const promises = [
    ...CHECKERS.map(({ guarantee, description }) => [guarantee, description] as const),
    ['linearizable', LINEARIZABILITY_DESCRIPTION] as const,
  ];
  console.log(
    [
      'Libraries',
      ...LIBRARIES.map(
        (library) => `  ${library.name.padEnd(NAME_COLUMN_WIDTH)} ${describeInstallStatus(library)}`,
      ),
      '\nTopologies (--topology)',
      `  ${TOPOLOGIES.join(', ')}`,
      '\nFaults (--faults)',
      `  ${FAULT_KINDS.join(', ')}`,
      '\nClient behaviours (--habits)',
      `  ${CLIENT_BEHAVIOURS.join(', ')}`,
      '\nAssumptions (--beyond)',
      `  ${[...ASSUMPTIONS_BY_FLAG.keys()].join(', ')}`,
      '\nGuarantees',
      ...promises.map(([guarantee, about]) => `  ${guarantee.padEnd(GUARANTEE_COLUMN_WIDTH)} ${about}`),
    ].join('\n'),
  );
}

/** Returns the names of the known libraries that are installed. */
export function installedLibraries(): readonly string[] {
  return LIBRARIES.filter((library) => installedVersion(library) !== undefined).map(({ name }) => name);
}

function describeInstallStatus(library: KnownLibrary): string {
  if (library.packageName === undefined) return 'built in';
  return installedVersion(library) ?? formatInstallHint(library);
}
