/** The options of the libraries' fences and of their transactions. */

import { checkOneOf } from '../../../../base/input/option-value.ts';
import type { Complete } from '../../../../base/input/optional.ts';
import { checkOptions } from '../../../../base/option-name.ts';
import { checkIdentifier } from '../sql-name.ts';
import { DIALECTS, type SqlDialect } from '../transaction/dialect.ts';
import { DEFAULT_TABLE } from '../transaction/option.ts';

/** Options for a driver's fence, such as {@link pgFence}. */
export interface DriverFenceOptions {
  /**
   * The fence's table, written as in your own SQL, optionally with its schema.
   * @defaultValue `'tidelock_fences'`
   */
  readonly table?: string | undefined;
}

/** Options for an ORM's fence, such as {@link prismaFence}. */
export interface OrmFenceOptions extends DriverFenceOptions {
  /** The SQL dialect of your database. Use `'mysql'` for MariaDB too. */
  readonly dialect: SqlDialect;
}

/** The options of {@link FenceEntry.transaction} with pg, postgres.js, mysql2, Kysely and TypeORM. */
export interface IsolationOptions {
  /**
   * The transaction's isolation level.
   * @defaultValue that of your connection
   */
  readonly isolationLevel?:
    | 'read uncommitted'
    | 'read committed'
    | 'repeatable read'
    | 'serializable'
    | undefined;
}

const ISOLATION_LEVELS = ['read uncommitted', 'read committed', 'repeatable read', 'serializable'];

export function parseDriverOptions(
  ownerName: string,
  options: DriverFenceOptions | undefined,
  otherNames: readonly string[] = [],
): Complete<DriverFenceOptions> {
  checkOptions(options, ['table', ...otherNames], { ownerName, aliases: { tableName: 'table' } });
  return { table: checkIdentifier(options?.table ?? DEFAULT_TABLE) };
}

export function parseOrmOptions(
  ownerName: string,
  options: OrmFenceOptions,
  otherNames: readonly string[] = [],
): Complete<OrmFenceOptions> {
  const { table } = parseDriverOptions(ownerName, options, ['dialect', ...otherNames]);
  return { table, dialect: checkOneOf('dialect', options?.dialect, Object.keys(DIALECTS)) };
}

/** The result is safe to write into a statement. */
export function parseIsolationLevel(
  options: IsolationOptions | undefined,
): IsolationOptions['isolationLevel'] {
  checkOptions(options, ['isolationLevel'], { ownerName: 'entry.transaction' });
  const level = options?.isolationLevel;
  return level === undefined ? undefined : checkOneOf('isolationLevel', level, ISOLATION_LEVELS);
}

export function assertNoTransactionOptions(ownerName: string, options: unknown): void {
  if (options !== undefined) throw new TypeError(`the transactions of ${ownerName} take no options`);
}
