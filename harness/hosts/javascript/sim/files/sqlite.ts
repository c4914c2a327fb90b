/** Puts `node:sqlite` on a node's files, clock and random numbers. */
import nodeCrypto from 'node:crypto';
import { constants } from 'node:fs';
import { dirname } from 'node:path';
import { optionalBuiltIn, replaceWith } from '../globals/replace.ts';
import { filesInUse } from '../loading.ts';
import { pathOf } from './arguments.ts';
import type { FileCalls } from './calls.ts';
import { codedError, unlessMissing } from './errors.ts';

interface Database {
  exec(sql: string): void;
  prepare(sql: string): { get(...values: unknown[]): { readonly value: unknown } };
  function?(name: string, options: object, compute: (...args: never[]) => unknown): void;
  close(): void;
}

/** What the simulator needs of a connection, whichever library has opened it. */
export interface SqlConnection {
  exec(sql: string): unknown;
  define(
    name: string,
    options: { varargs?: boolean; deterministic?: boolean; useBigIntArguments?: boolean },
    compute: (...args: never[]) => unknown,
  ): void;
  /** Returns the column `value` of a query, from a connection whose functions are not replaced. */
  select(sql: string, args: readonly unknown[]): unknown;
}

type DatabaseClass = new (path: string, ...options: unknown[]) => Database;

/** Quoted text and comments, in which a keyword means nothing. */
const NOT_KEYWORDS = /'[^']*'|"[^"]*"|`[^`]*`|\[[^\]]*\]|--.*|\/\*[^]*?(?:\*\/|$)/g;
/** The statements that name a further file, which SQLite would open for real. */
const OTHER_FILES =
  /(?:^|;)\s*(?:explain\s+(?:query\s+plan\s+)?)?(attach\b|vacuum\b[^;]*\binto\b|pragma\s+\w+_store_directory)/i;
/** With the position of the argument that is the time, which defaults to now. */
const TIME_FUNCTIONS = { date: 0, time: 0, datetime: 0, julianday: 0, unixepoch: 0, strftime: 1 };
const TIME_KEYWORDS = { current_date: 'date', current_time: 'time', current_timestamp: 'datetime' };

let calculator: Database | undefined;

export function replaceSqlite(): void {
  const sqlite = optionalBuiltIn('node:sqlite');
  if (!('DatabaseSync' in sqlite)) return;

  const Real = Reflect.get(sqlite, 'DatabaseSync') as DatabaseClass;
  for (const name of ['DatabaseSync', 'Database'])
    replaceWith(sqlite, name, {
      construct(target, [path, ...rest], newTarget) {
        const files = filesInUse();
        if (files === undefined) return Reflect.construct(target, [path, ...rest], newTarget) as object;

        const database = Reflect.construct(
          target,
          [realPathOf(files, path, rest[0]), ...rest],
          newTarget,
        ) as Database;
        files.volume.databases.connections.add(database);
        if (rest[0]?.open !== false) adopt(database, files, Real);
        return database;
      },
    });

  const prototype = Real.prototype as object;
  replaceWith(prototype, 'open', {
    apply(open, database: Database) {
      const files = filesInUse();
      Reflect.apply(open, database, []);
      if (files !== undefined) adopt(database, files, Real);
    },
  });
  for (const name of ['exec', 'prepare'])
    guard(prototype, name, ([sql]) => {
      const statement = otherFileStatementIn(String(sql));
      return statement && `${statement} of node:sqlite`;
    });
  guard(prototype, 'loadExtension', () => 'an extension of node:sqlite');
  guard(sqlite, 'backup', () => 'backup() of node:sqlite');

  const Statement = (Reflect.get(sqlite, 'StatementSync') as { readonly prototype: object }).prototype;
  for (const name of ['run', 'get', 'all', 'iterate']) guard(Statement, name, () => undefined);
}

/** Returns the name of a statement that would open a further file. */
export function otherFileStatementIn(sql: string): string | undefined {
  const statement = OTHER_FILES.exec(sql.replace(NOT_KEYWORDS, ' '))?.[1];
  return statement && (/^vacuum/i.test(statement) ? 'VACUUM INTO' : statement.toUpperCase());
}

/** `refusalOf` returns the name of what a call would do that cannot be simulated. */
function guard(
  owner: object,
  name: string,
  refusalOf: (args: readonly unknown[]) => string | undefined,
): void {
  replaceWith(owner, name, {
    apply(original, self, args) {
      const files = filesInUse();
      if (files?.isOver === true) throw codedError('ERR_INVALID_STATE', 'database is not open');
      const refusal = files && refusalOf(args);
      return refusal === undefined ? Reflect.apply(original, self, args) : files!.user.refuse(refusal);
    },
  });
}

function openingError(): Error {
  const error = codedError('ERR_SQLITE_ERROR', 'unable to open database file');
  return Object.assign(error, { errcode: 14, errstr: error.message });
}

/** Returns the path that SQLite must open in place of the node's. */
export function realPathOf(
  files: FileCalls,
  given: unknown,
  options: { readonly readOnly?: boolean } | undefined,
  createError = openingError,
): string {
  const path = pathOf(given);
  if (path === '' || /^(file:)?:memory:$/.test(path)) return path;
  if (path.startsWith('file:')) files.user.refuse('a URI as the path of a SQLite database');

  const exists = unlessMissing(() => files.inodeOf(path, 'stat')) !== undefined;
  try {
    files.close(
      files.open(path, options?.readOnly === true ? 0 : constants.O_RDWR | constants.O_CREAT, 0o644),
    );
    // SQLite syncs the folder of a new database before its first commit.
    if (!exists) syncFolder(files, dirname(path));
  } catch {
    throw createError();
  }

  const inode = files.inodeOf(path, 'stat');
  if (options?.readOnly !== true) files.volume.existingData.noteUse(files.realPath(path), inode);
  return files.volume.databases.realFileOf(
    inode,
    unlessMissing(() => files.inodeOf(`${path}-wal`, 'stat')),
  );
}

function syncFolder(files: FileCalls, path: string): void {
  const descriptor = files.open(path, constants.O_RDONLY);
  files.sync(descriptor);
  files.close(descriptor);
}

function adopt(database: Database, files: FileCalls, Real: DatabaseClass): void {
  simulateSqlFunctions(files, {
    exec: (sql) => database.exec(sql),
    define: (...definition) => database.function?.(...definition),
    select: (sql, args) => (calculator ??= new Real(':memory:')).prepare(sql).get(...args).value,
  });
}

/** Replaces the functions of SQL that would read the real clock or real random numbers. */
export function simulateSqlFunctions(files: FileCalls, database: SqlConnection): void {
  try {
    database.exec('pragma synchronous = off');
  } catch {
    // That only saves real time. If the file is damaged or locked, the node's own first statement says so.
  }

  const calculate = (name: string, args: readonly unknown[]): unknown => {
    const value = database.select(`select ${name}(${args.map(() => '?').join()}) as value`, args);
    return name === 'unixepoch' && Number.isInteger(value) ? BigInt(value as number) : value;
  };
  const now = (): string => new Date(files.user.date()).toISOString();

  for (const [name, at] of Object.entries(TIME_FUNCTIONS))
    database.define(
      name,
      { varargs: true, deterministic: true, useBigIntArguments: true },
      (...args: unknown[]) => {
        const time = args.length > at ? args[at] : 'now';
        const isModifier = /^subsec(ond)?$/i.test(String(time));
        const isNow = isModifier || String(time).toLowerCase() === 'now';
        return calculate(name, isNow ? args.toSpliced(at, isModifier ? 0 : 1, now()) : args);
      },
    );
  for (const [keyword, name] of Object.entries(TIME_KEYWORDS))
    database.define(keyword, {}, () => calculate(name, [now()]));

  database.define('random', {}, () => nodeCrypto.randomBytes(8).readBigInt64LE());
  database.define('randomblob', {}, (size: number) => nodeCrypto.randomBytes(Math.max(1, size)));
}
