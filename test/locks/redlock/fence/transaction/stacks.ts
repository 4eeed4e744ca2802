/** Builds a small project for each driver and ORM, which creates its fence as an application would. `.ci/databases` installs the packages. */
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { build } from 'esbuild';
import type { OrmFenceOptions, SqlDialect, TransactionFence } from '../../../../../src/redlock.ts';
import { TEST_DATABASES_DIRECTORY } from '../../../../support/installed.ts';
import { ROOT, readProjectFile } from '../../../../support/project-files.ts';

const PAGE = readProjectFile('docs/reference/sql-fences.md');
const MODULES = join(TEST_DATABASES_DIRECTORY, 'node_modules');

/** Returns the first code block after this text. */
export function sampleAfter(text: string): string {
  const sample = /^```\w+\n(.*?)^```$/ms.exec(PAGE.split(text)[1] ?? '')?.[1];
  if (sample === undefined) throw new Error(`the manual has no sample after "${text}"`);
  return sample;
}

const PG_POOL = `import pg from 'pg';
  const pool = new pg.Pool(config).on('error', () => {});
  export const close = () => pool.end();`;
const MYSQL_POOL = `import mysql from 'mysql2/promise';
  const pool = mysql.createPool(config);
  export const close = () => pool.end();`;
const POSTGRES_JS = `import postgres from 'postgres';
  const pool = postgres({ ...config, onnotice() {}, ...settings });
  export const close = () => pool.end();`;
const SQLITE = `import Database from 'better-sqlite3';
  const pool = new Database(config.database);
  export const close = () => pool.close();`;

/**
 * Completes a stack. It defines `db`, and writes through `tx` with the library's own API, which only compiles if `tx` is inferred.
 * @param options the source of the fence's other options
 */
const defineFence = (name: string, options: string, write: string) => `
  import { ${name}, type FenceEntry } from 'tidelock/redlock';
  export { db };
  export const createFence = (options?: {}, on = db) => ${name}(on, { ${options}...options });
  type Tx = Awaited<ReturnType<ReturnType<typeof createFence>['enter']>> extends FenceEntry<infer Tx, infer _> ? Tx : never;
  export const write = (tx: Tx, amount: number) => ${write};
  // @ts-expect-error
  export const misspell = (tx: Tx) => tx.misspelt;
  export const writeBoth = (entry: FenceEntry<Tx>) => entry.transaction((tx) => [write(tx, 1), write(tx, 2)]);`;

const prisma = (adapter: string, module: string, connection = 'config') => `
  import { ${adapter} } from '@prisma/${module}';
  import { PrismaClient } from './generated/client.js';
  const db = new PrismaClient({ adapter: new ${adapter}(${connection}) });
  export const close = () => db.$disconnect();
  export const readMarks = () => db.tidelockFence.findMany();
  ${defineFence('prismaFence', 'dialect, ', 'tx.ledger.createMany({ data: [{ amount }] })')}`;
const PRISMA_8 = `
  import { defineContract, postgres15, postgresDriver } from '@prisma/orm-postgres/contract-builder';
  import postgres from '@prisma/orm-postgres/runtime';
  const contract = defineContract({ requiredCapabilities: [...postgres15, ...postgresDriver] }, ({ model, field, type }) => ({
    models: { ledger: model('ledger', { fields: { amount: field.column(type.Int()).id() } }) },
  }));
  export const connectTo = (client: pg.Pool | pg.Client) => postgres({ contract, pg: client, verifyContractSignature: false });
  const db = connectTo(pool);
  ${defineFence('prismaFence', 'dialect, ', 'tx.orm.public.ledger.create({ amount })')}`;
const drizzle = (module: string, core: string) => `
  ${core === 'sqlite' ? '' : sampleAfter('For Drizzle').replaceAll('pg', core)}
  import { drizzle } from 'drizzle-orm/${module}';
  import * as core from 'drizzle-orm/${core}-core';
  const ledger = core.${core}Table('ledger', { amount: core.${core === 'mysql' ? 'int' : 'integer'}('amount') });
  const db = drizzle(pool);
  ${core === 'sqlite' ? '' : 'export const readMarks = () => db.select().from(tidelockFences);'}
  ${defineFence('drizzleFence', 'dialect, ', `tx.insert(ledger).values({ amount })${core === 'sqlite' ? '.run()' : ''}`)}`;
const typeorm = (type: string) => `
  import { DataSource } from 'typeorm';
  const db = await new DataSource({ type: '${type}', ...config, ...{ username: config.user, extra: config }, ...settings }).initialize();
  export const close = () => db.destroy();
  export const isolate = (entry: Awaited<ReturnType<ReturnType<typeof createFence>['enter']>>) =>
    [entry.transaction(() => 1, { isolationLevel: 'SERIALIZABLE' }), entry.transaction(() => 1, { isolationLevel: 'serializable' })];
  ${defineFence('typeormFence', 'dialect, ', "tx.createQueryBuilder().insert().into('ledger', ['amount']).values({ amount }).execute()")}`;
const kysely = (dialect: string, config: string, options = '') => `
  import { Kysely, ${dialect} } from 'kysely';
  const db = new Kysely<{ ledger: { amount: number } }>({ dialect: new ${dialect}({ ${config} as never }) });
  ${defineFence('kyselyFence', `dialect, ${options}`, "tx.insertInto('ledger').values({ amount }).execute()")}`;
const knex = (client: string, connection = 'config') => `
  import knex from 'knex';
  const db = knex({ client: '${client}', connection: ${connection}, useNullAsDefault: true, log: { warn() {} }, ...settings });
  export const close = () => db.destroy();
  ${defineFence('knexFence', 'dialect, ', "tx('ledger').insert({ amount })")}`;
const sequelize = (dialect: string) => `
  import { Sequelize } from 'sequelize';
  const db = new Sequelize({ dialect: '${dialect}', ...config, username: config.user, dialectOptions: config, logging: false, ...settings });
  export const close = () => db.close();
  ${defineFence('sequelizeFence', 'dialect, ', "db.getQueryInterface().bulkInsert('ledger', [{ amount }], { transaction: tx })")}`;
const driver = (name: string, write: string) => `const db = pool; ${defineFence(name, '', write)}`;

/** The source of each stack. It connects with the global `config`, and passes the global `settings` to its library. */
export const STACKS: Readonly<Record<SqlDialect, Readonly<Record<string, string>>>> = {
  postgres: {
    pg: PG_POOL + driver('pgFence', "tx.query('INSERT INTO ledger VALUES ($1)', [amount])"),
    'postgres.js': POSTGRES_JS + driver('postgresJsFence', `tx\`INSERT INTO ledger VALUES (\${amount})\``),
    Prisma: prisma('PrismaPg', 'adapter-pg'),
    Drizzle: PG_POOL + drizzle('node-postgres', 'pg'),
    'Drizzle with postgres.js': POSTGRES_JS + drizzle('postgres-js', 'pg'),
    TypeORM: typeorm('postgres'),
    Kysely: PG_POOL + kysely('PostgresDialect', 'pool: pool', 'pool, '),
    Knex: knex('pg'),
    Sequelize: sequelize('postgres'),
    'Prisma 8': PG_POOL + PRISMA_8,
  },
  mysql: {
    mysql2: MYSQL_POOL + driver('mysql2Fence', "tx.execute('INSERT INTO ledger VALUES (?)', [amount])"),
    Prisma: prisma('PrismaMariaDb', 'adapter-mariadb'),
    Drizzle: MYSQL_POOL + drizzle('mysql2', 'mysql'),
    TypeORM: typeorm('mysql'),
    Kysely: MYSQL_POOL + kysely('MysqlDialect', 'pool: pool.pool'),
    Knex: knex('mysql2'),
    Sequelize: sequelize('mysql'),
  },
  sqlite: {
    'better-sqlite3':
      SQLITE + driver('betterSqlite3Fence', "tx.prepare('INSERT INTO ledger VALUES (?)').run(amount)"),
    Prisma: prisma('PrismaBetterSqlite3', 'adapter-better-sqlite3', '{ url: config.database }'),
    Drizzle: SQLITE + drizzle('better-sqlite3', 'sqlite'),
    TypeORM: typeorm('better-sqlite3'),
    Kysely: SQLITE + kysely('SqliteDialect', 'database: pool'),
    Knex: knex('better-sqlite3', '{ filename: config.database }'),
  },
};

const PRISMA_MODELS = `
model Ledger {
  amount Int @id
  @@map("ledger")
}
model Cart {
  id    Int @id
  items Item[]
  @@map("carts")
}
model Item {
  id   Int @id
  cart Int
  owner Cart @relation(fields: [cart], references: [id])
  @@map("items")
}`;

export interface Stack {
  /** The library's own object. */
  readonly db: unknown;
  /** @param db replaces the library's object */
  createFence(options?: Partial<OrmFenceOptions>, db?: unknown): TransactionFence<unknown, object>;
  /** Inserts a row into `ledger` with the library's own API. Some libraries only do so once the result is awaited. */
  write(tx: unknown, amount: number): PromiseLike<unknown>;
  /** Reads the fence's table through the manual's schema. */
  readonly readMarks?: () => Promise<readonly object[]>;
  /** For Prisma 8: creates another `db` on this client of pg. */
  readonly connectTo?: (client: unknown) => unknown;
  close(): unknown;
}

export class StackProject {
  readonly #root: string;
  #opened = 0;

  /** Writes the sources of all stacks to an empty directory. */
  constructor(root: string) {
    this.#root = root;
    symlinkSync(MODULES, join(root, 'node_modules'));
    writeFileSync(
      join(root, 'config.d.ts'),
      'declare const config: { user: string; database: string }, settings: {};',
    );
    for (const dialect of Object.keys(STACKS) as SqlDialect[]) {
      for (const [name, source] of Object.entries(STACKS[dialect])) {
        const directory = join(root, dialect, name);
        mkdirSync(directory, { recursive: true });
        writeFileSync(join(directory, 'stack.ts'), `const dialect = '${dialect}';\n${source}`);
        if (source.includes(POSTGRES_JS)) {
          // Prisma brings postgres.js 3 with it, and version 4 is a development dependency.
          mkdirSync(join(directory, 'node_modules'));
          symlinkSync(join(ROOT, 'node_modules/postgres'), join(directory, 'node_modules/postgres'));
        }
      }
    }
  }

  /** @param settings the source of an object, which can contain functions */
  async open(dialect: SqlDialect, name: string, config: object, settings = '{}'): Promise<Stack> {
    const directory = join(this.#root, dialect, name);
    if (name === 'Prisma') generatePrismaClient(directory, dialect);
    const outfile = join(directory, `main-${this.#opened++}.mjs`);
    const source = { path: pathToFileURL(join(ROOT, 'src/redlock.ts')).href, external: true };
    await build({
      entryPoints: [join(directory, 'stack.ts')],
      plugins: [
        { name: 'tidelock', setup: ({ onResolve }) => onResolve({ filter: /^tidelock\// }, () => source) },
      ],
      define: { config: JSON.stringify(config) },
      banner: { js: `const settings = ${settings};` },
      bundle: true,
      packages: 'external',
      platform: 'node',
      format: 'esm',
      outfile,
    });
    return import(pathToFileURL(outfile).href);
  }

  /** Returns the path of a configuration that checks all stacks against their libraries' types. */
  writeTsconfig(): string {
    for (const dialect of Object.keys(STACKS))
      generatePrismaClient(join(this.#root, dialect, 'Prisma'), dialect);
    const compilerOptions = {
      strict: true,
      module: 'preserve',
      types: ['node'],
      skipLibCheck: true,
      noEmit: true,
      allowImportingTsExtensions: true,
      paths: {
        'tidelock/redlock': [join(ROOT, 'src/redlock.ts')],
        postgres: [join(ROOT, 'node_modules/postgres')],
      },
    };
    const path = join(this.#root, 'samples.json');
    writeFileSync(
      path,
      JSON.stringify({
        compilerOptions,
        include: ['config.d.ts', '*/*/stack.ts', join(ROOT, 'src/lua.d.ts')],
      }),
    );
    return path;
  }
}

function generatePrismaClient(cwd: string, dialect: string): void {
  if (existsSync(join(cwd, 'generated'))) return;
  const provider = dialect === 'postgres' ? 'postgresql' : dialect;
  const marks =
    dialect === 'sqlite' ? sampleAfter('For Prisma').replaceAll(/@db\.\S+/g, '') : sampleAfter('For Prisma');
  const generator =
    'generator client {\nprovider = "prisma-client"\noutput = "generated"\nmoduleFormat = "esm"\n}';
  writeFileSync(
    join(cwd, 'schema.prisma'),
    `${generator}\ndatasource db {\nprovider = "${provider}"\n}\n${marks}${PRISMA_MODELS}`,
  );
  // These variables keep Prisma offline. Generating a client doesn't run the migration engine.
  const env = { ...process.env, CHECKPOINT_DISABLE: '1', PRISMA_SCHEMA_ENGINE_BINARY: '/bin/false' };
  execFileSync(join(MODULES, '.bin/prisma'), ['generate', '--no-hints'], { cwd, env, stdio: 'pipe' });
}
