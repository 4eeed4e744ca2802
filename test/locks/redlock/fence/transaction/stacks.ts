/** Builds a small project for each driver and ORM, from the setup that the manual prints. `.ci/databases` installs the packages. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { build } from 'esbuild';
import type { SqlDialect } from '../../../../../src/redlock.ts';
import { TEST_DATABASES_DIRECTORY } from '../../../../support/installed.ts';
import { ROOT, readProjectFile } from '../../../../support/project-files.ts';
import type { Glue } from './pauses.ts';

const PAGE = readProjectFile('docs/reference/sql-fences.md');
const MODULES = join(TEST_DATABASES_DIRECTORY, 'node_modules');

/** Returns the first code block after this text. */
export function sampleAfter(text: string): string {
  const sample = /^```\w+\n(.*?)^```$/ms.exec(PAGE.split(text)[1] ?? '')?.[1];
  if (sample === undefined) throw new Error(`the manual has no sample after "${text}"`);
  return sample;
}

const PG_POOL = sampleAfter('### A pg pool').replace(/Pool\(.*\)/, 'Pool(config)');
const MYSQL_POOL = "import mysql from 'mysql2/promise'; export const pool = mysql.createPool(config);";
const POSTGRES_JS = "import postgres from 'postgres'; export const sql = postgres(config);";
const END_POOL = 'export const close = () => pool.end();';

const prisma = (adapter: string, module: string) => `
  import { ${adapter} } from '@prisma/${module}';
  import { PrismaClient } from './generated/client.js';
  export const prisma = new PrismaClient({ adapter: new ${adapter}(config) });
  export const close = () => prisma.$disconnect();
  export const readMarks = () => prisma.tidelockFence.findMany();`;
const drizzle = (module: string, schema: string) => `${schema}
  import { drizzle } from 'drizzle-orm/${module}';
  export const db = drizzle(pool);
  export const readMarks = () => db.select().from(tidelockFences); ${END_POOL}`;
const typeorm = (type: string) => `
  import { DataSource } from 'typeorm';
  export const dataSource = await new DataSource({ type: '${type}', ...config, username: config.user }).initialize();
  export const close = () => dataSource.destroy();`;
const kysely = (dialect: string, pool: string) => `
  import { Kysely, ${dialect} } from 'kysely';
  export interface Database { ledger: { amount: number } }
  export const db = new Kysely<Database>({ dialect: new ${dialect}({ pool: ${pool} as never }) }); ${END_POOL}`;
const knex = (client: string) => `
  import knex from 'knex';
  export const db = knex({ client: '${client}', connection: config });
  export const close = () => db.destroy();`;
const sequelize = (dialect: string) => `
  import { Sequelize } from 'sequelize';
  export const sequelize = new Sequelize({ dialect: '${dialect}', ...config, username: config.user, dialectOptions: config, logging: false });
  export const close = () => sequelize.close();`;
const DRIZZLE_SCHEMA = sampleAfter('For Drizzle');

/** The application's db.ts for each heading of the manual. It connects with `config`. */
export const STACKS: Readonly<Record<SqlDialect, Readonly<Record<string, string>>>> = {
  postgres: {
    pg: PG_POOL + END_POOL,
    'postgres.js': `${POSTGRES_JS} export const close = () => sql.end();`,
    Prisma: prisma('PrismaPg', 'adapter-pg'),
    Drizzle: PG_POOL + drizzle('node-postgres', DRIZZLE_SCHEMA),
    TypeORM: typeorm('postgres'),
    Kysely: PG_POOL + kysely('PostgresDialect', 'pool'),
    Knex: knex('pg'),
    Sequelize: sequelize('postgres'),
  },
  mysql: {
    mysql2: MYSQL_POOL + END_POOL,
    Prisma: prisma('PrismaMariaDb', 'adapter-mariadb'),
    Drizzle: MYSQL_POOL + drizzle('mysql2', DRIZZLE_SCHEMA.replaceAll('pg', 'mysql')),
    TypeORM: typeorm('mysql'),
    Kysely: MYSQL_POOL + kysely('MysqlDialect', 'pool.pool'),
    Knex: knex('mysql2'),
    Sequelize: sequelize('mysql'),
  },
  sqlite: {
    'better-sqlite3':
      "import Database from 'better-sqlite3'; export const db = new Database(); export const close = () => db.close();",
  },
};

export interface Stack {
  /** The options that the manual passes to `transactionFence`. */
  readonly glue: Glue;
  /** Reads the fence's table through the manual's schema. */
  readonly readMarks?: () => Promise<readonly object[]>;
  close(): unknown;
}

export class StackProject {
  readonly #root: string;

  /** Writes the sources of all stacks to an empty directory. */
  constructor(root: string, configs: Readonly<Record<SqlDialect, object>>) {
    this.#root = root;
    symlinkSync(MODULES, join(root, 'node_modules'));
    writeFileSync(join(root, 'capture.js'), 'export const transactionFence = (options) => options;');
    for (const dialect of Object.keys(STACKS) as SqlDialect[]) {
      for (const [name, source] of Object.entries(STACKS[dialect])) {
        const directory = join(root, dialect, name);
        mkdirSync(directory, { recursive: true });
        writeFileSync(
          join(directory, 'db.ts'),
          `const config = ${JSON.stringify(configs[dialect])};\n${source}`,
        );
        writeFileSync(
          join(directory, 'fence.ts'),
          sampleAfter(`### ${name}\n`).replace("'postgres'", `'${dialect}'`),
        );
        // Prisma brings postgres.js 3 with it, and version 4 is a development dependency.
        if (name === 'postgres.js') symlinkSync(join(ROOT, 'node_modules'), join(directory, 'node_modules'));
        if (name === 'Prisma')
          generatePrismaClient(directory, dialect === 'postgres' ? 'postgresql' : dialect);
      }
    }
  }

  async open(dialect: SqlDialect, name: string): Promise<Stack> {
    const resolveDir = join(this.#root, dialect, name);
    const outfile = join(resolveDir, 'main.mjs');
    await build({
      stdin: { contents: "export * from './db.js'; export { fence as glue } from './fence.js';", resolveDir },
      alias: { 'tidelock/redlock': join(this.#root, 'capture.js') },
      bundle: true,
      packages: 'external',
      platform: 'node',
      format: 'esm',
      outfile,
    });
    return import(pathToFileURL(outfile).href);
  }

  /** Returns the path of a configuration that checks all samples against their libraries' types. */
  writeTsconfig(): string {
    const compilerOptions = {
      strict: true,
      module: 'preserve',
      types: ['node'],
      skipLibCheck: true,
      noEmit: true,
      allowImportingTsExtensions: true,
      paths: { 'tidelock/redlock': [join(ROOT, 'src/redlock.ts')] },
    };
    const path = join(this.#root, 'samples.json');
    writeFileSync(
      path,
      JSON.stringify({ compilerOptions, include: ['*/*/fence.ts', join(ROOT, 'src/lua.d.ts')] }),
    );
    return path;
  }
}

function generatePrismaClient(cwd: string, provider: string): void {
  const generator =
    'generator client {\nprovider = "prisma-client"\noutput = "generated"\nmoduleFormat = "esm"\n}';
  writeFileSync(
    join(cwd, 'schema.prisma'),
    `${generator}\ndatasource db {\nprovider = "${provider}"\n}\n${sampleAfter('For Prisma')}`,
  );
  // These variables keep Prisma offline. Generating a client doesn't run the migration engine.
  const env = { ...process.env, CHECKPOINT_DISABLE: '1', PRISMA_SCHEMA_ENGINE_BINARY: '/bin/false' };
  execFileSync(join(MODULES, '.bin/prisma'), ['generate', '--no-hints'], { cwd, env, stdio: 'pipe' });
}
