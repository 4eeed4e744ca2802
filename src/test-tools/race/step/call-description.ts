/**
 * Describes queries and calls to the objects in the `steps` option. The search never skips a schedule because of its guess
 * whether a method or a query changes anything.
 */
import { isError } from '../../../base/error.ts';
import { formatValue } from '../runtime/format-value.ts';

const SQL_STATEMENT_PATTERN =
  /^\s*(select|insert|update|delete|with|begin|start|commit|end|rollback|savepoint|release|set|show|merge|truncate|lock|call|create|drop|alter)\b/i;
const SQL_METHOD_PATTERN = /\.(query|execute|exec|unsafe|raw|run|all|\$\w+)$/;
const SQL_CONTROL_PATTERN = /^(begin|start|commit|end|rollback|savepoint|release|set|show|lock)\b/i;
const SQL_WRITE_PATTERN = /\b(insert into|delete from|merge into|update \S+ set)\b/i;
const LEADING_COMMENTS_PATTERN = /^(\s*(--.*\n|\/\*[\s\S]*?\*\/))+/;
/** Matches method names that suggest a read. If such calls differ between schedules, the default check can't judge them. */
const READ_METHOD_PATTERN =
  /^(get|find|read|list|fetch|select|count|has|exists|is|load|lookup|search|query|aggregate|group|retrieve|check|verify|connect|acquire|transaction)(?![a-z])(?!.*(Or|And)[A-Z])/;

export interface CallDescription {
  /** The call with its arguments. */
  readonly text: string;
  /** The name that `mayRepeat` matches: the object and method, or a request's method and URL without its query. */
  readonly callName: string;
  /** The statement, if the call runs SQL. */
  readonly sql: string | undefined;
  /** Whether the call probably changes something. */
  readonly isWrite: boolean;
}

interface SqlQuery {
  readonly text?: unknown;
  readonly sql?: unknown;
  readonly values?: unknown;
}

/** @param name the object and method, such as `db.query` */
export function describeCall(name: string, allArgs: readonly unknown[]): CallDescription {
  const args = allArgs.filter((each) => typeof each !== 'function');
  if (name === 'fetch') return describeFetch(args[0], args[1] as RequestInit | undefined);
  const query = Object(args[0]) as SqlQuery;
  const statement = [args[0], query.text, query.sql]
    .find((each) => typeof each === 'string')
    ?.replace(LEADING_COMMENTS_PATTERN, '');
  if (statement !== undefined && SQL_METHOD_PATTERN.test(name) && SQL_STATEMENT_PATTERN.test(statement))
    if (/\s|^[a-z]{3,8};?$/i.test(statement)) return describeSql(statement, args[1] ?? query.values);
  const method = name.slice(name.lastIndexOf('.') + 1).replace('$', '');
  const isWrite = !READ_METHOD_PATTERN.test(method.charAt(0).toLowerCase() + method.slice(1));
  return { text: `${name}(${args.map(formatValue).join(', ')})`, callName: name, sql: undefined, isWrite };
}

export function describeSql(statement: string, values: unknown): CallDescription {
  const sql = statement.replace(LEADING_COMMENTS_PATTERN, '').trim().replace(/\s+/g, ' ');
  const isSelect = /^(select|with)\b/i.test(sql) && !SQL_WRITE_PATTERN.test(sql);
  return {
    text: Array.isArray(values) && values.length > 0 ? `${sql} ${formatValue(values)}` : sql,
    callName: sql,
    sql,
    isWrite: !isSelect && !SQL_CONTROL_PATTERN.test(sql),
  };
}

function describeFetch(input: unknown, init: RequestInit | undefined): CallDescription {
  const request = Object(input) as Partial<Request>;
  const method = (init?.method ?? request.method ?? 'GET').toUpperCase();
  const body = typeof init?.body === 'string' ? init.body : '';
  const description = describeHttpRequest(method, request.url ?? String(input), body);
  return { ...description, text: `fetch ${description.text}` };
}

export function describeHttpRequest(method: string, url: string, body = ''): CallDescription {
  return {
    text: `${method} ${url}${body && ` ${body}`}`,
    callName: `${method} ${url.replace(/^\w+:\/\/([^/]*@)?|\?.*/gs, '')}`,
    sql: undefined,
    isWrite: method !== 'GET' && method !== 'HEAD',
  };
}

/** The properties in which drivers and ORMs report how many rows a statement has changed. */
const ROW_COUNT_PROPERTIES = [
  'rowCount',
  'affectedRows',
  'rowsAffected',
  'affected',
  'numUpdatedRows',
  'count',
  'changes',
];

function countChangedRows(result: unknown): unknown {
  const fields: Readonly<Record<string, unknown>> = Object(result);
  if (typeof fields.modifiedCount === 'number')
    return fields.modifiedCount + Number(fields.upsertedCount ?? 0);
  return ROW_COUNT_PROPERTIES.map((name) => fields[name]).find(
    (count) => count !== undefined && count !== null,
  );
}

/** Whether the result says that a conditional write, such as `UPDATE … WHERE version = 3`, did nothing. */
export function changedNothing(result: unknown): boolean {
  return result === false || String(countChangedRows(result)) === '0';
}

/** Whether the result may say so: some ORMs and mocks answer such a write with `0`, `[0]`, `[]` or `null`. */
export function mayHaveChangedNothing(result: unknown): boolean {
  return Array.isArray(result) ? result.length === 0 || result[0] === 0 : result === 0 || result === null;
}

export function describeResult({ sql, isWrite }: CallDescription, result: unknown): string {
  if (result === undefined || isConnection(result)) return 'done';
  const { rows = result, status } = Object(result) as { readonly rows?: unknown } & Partial<Response>;
  const count = countChangedRows(result);
  if (sql !== undefined && (Array.isArray(rows) || count !== undefined)) {
    if (SQL_CONTROL_PATTERN.test(sql)) return 'done';
    return isWrite && !(rows as readonly unknown[]).length
      ? `${count} ${count === 1 ? 'row' : 'rows'}`
      : formatValue(rows);
  }
  return typeof (result as Partial<Response> | null)?.arrayBuffer === 'function'
    ? `HTTP ${status}`
    : formatValue(result);
}

export function describeError(error: unknown): string {
  return `throws ${isError(error) ? error.message.trim().split('\n').at(-1) : formatValue(error)}`;
}

/**
 * Whether a value looks like a database connection or a transaction. Calls on such an object must also be intercepted,
 * so that they can be interleaved as steps.
 */
export function isConnection(value: unknown): value is object {
  const { query, execute, unsafe } = Object(value) as Readonly<Record<string, unknown>>;
  return [query, execute, unsafe].some((each) => typeof each === 'function');
}
