/** The package.json of tidelock-redlock. */

/** The fields that are copied from tidelock's package.json, if it has them. */
const SHARED_FIELDS = [
  'version',
  'license',
  'author',
  'repository',
  'homepage',
  'bugs',
  'type',
  'sideEffects',
  'engines',
];

export function createManifest(tidelock: Readonly<Record<string, unknown>>): object {
  return {
    name: 'tidelock-redlock',
    description: 'Distributed locks for Redis and Valkey, with fencing tokens and no dependencies.',
    keywords: ['redis', 'valkey', 'redlock', 'distributed-lock', 'mutex', 'semaphore', 'fencing-token'],
    ...Object.fromEntries(SHARED_FIELDS.map((name) => [name, tidelock[name]])),
    files: ['dist'],
    main: './dist/redlock.cjs',
    types: './dist/redlock.d.ts',
    exports: {
      '.': listConditions('redlock', 'redlock.cjs'),
      './node-redlock': listConditions('node-redlock', 'node-redlock-class.cjs'),
      './package.json': './package.json',
    },
    typesVersions: { '*': { 'node-redlock': ['./dist/node-redlock.d.ts'] } },
  };
}

function listConditions(entry: string, requiredFile: string): object {
  return {
    import: { types: `./dist/${entry}.d.ts`, default: `./dist/${entry}.js` },
    require: { types: `./dist/${entry}.d.cts`, default: `./dist/${requiredFile}` },
  };
}
