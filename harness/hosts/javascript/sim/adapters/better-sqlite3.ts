/** Puts the addon of better-sqlite3 on a node's files, clock and random numbers, in the same way as `node:sqlite`. */
import { unlessMissing } from '../files/errors.ts';
import { otherFileStatementIn, realPathOf, simulateSqlFunctions } from '../files/sqlite.ts';
import type { FileCalls } from '../files/calls.ts';
import { filesInUse } from '../loading.ts';
import type { Modules } from './modules.ts';

interface Statement {
  get(...values: unknown[]): { readonly value: unknown };
  iterate(...values: unknown[]): Iterator<unknown>;
}

/** The native half of a `Database`. */
interface Connection {
  prepare(sql: string, ...rest: unknown[]): Statement;
  exec(sql: string): void;
  function(
    compute: unknown,
    name: string,
    argumentCount: number,
    usesBigInts: number,
    isDeterministic: boolean,
    isDirectOnly: boolean,
  ): void;
  close(): void;
}

type ErrorClass = new (message: string, code: string) => Error;

interface Addon {
  readonly Database: new (
    path: string,
    given: string,
    isAnonymous: boolean,
    isReadOnly: boolean,
    mustExist: boolean,
    ...rest: unknown[]
  ) => Connection;
  /** Version 13 calls it `initialize`, and passes further functions, which have no state. */
  setErrorConstructor?(errorClass: unknown): void;
  initialize?(errorClass: unknown, ...factories: unknown[]): void;
}

/** The addon is loaded once and can keep only one class for its errors, but each node has its own `SqliteError`. */
const errorClasses = new WeakMap<FileCalls, ErrorClass>();

export function adaptBetterSqlite(modules: Modules): object {
  const addon = modules.loadAddon() as Addon;
  let OwnError!: ErrorClass;

  function initialize(errorClass: ErrorClass, ...factories: unknown[]): void {
    OwnError = errorClass;
    const create = function (message: string, code: string): Error {
      return new (errorClasses.get(filesInUse()!) ?? errorClass)(message, code);
    };
    (addon.initialize ?? addon.setErrorConstructor)!.call(addon, create, ...factories);
  }

  function Database(...args: ConstructorParameters<Addon['Database']>): Connection {
    const files = filesInUse();
    if (files === undefined) return new addon.Database(...args);
    errorClasses.set(files, OwnError);

    const [path, given, isAnonymous, readOnly, mustExist, timeout, logger, buffer, ...descriptors] = args;
    if (descriptors.some((one) => one !== null))
      files.user.refuse('a file descriptor as a database of better-sqlite3');
    const cannotOpen = (): Error => new OwnError('unable to open database file', 'SQLITE_CANTOPEN');
    if (mustExist && !isAnonymous && unlessMissing(() => files.inodeOf(path, 'stat')) === undefined)
      throw cannotOpen();

    const real = realPathOf(files, path, { readOnly }, cannotOpen);
    const connection = new addon.Database(
      real,
      given,
      isAnonymous,
      readOnly,
      mustExist,
      timeout,
      logger,
      buffer,
      ...descriptors,
    );
    const openCalculator = (): Connection =>
      new addon.Database(':memory:', '', true, false, false, 0, null, null, ...descriptors);
    adopt(connection, files, openCalculator, logger === null);
    return connection;
  }

  return { Database, initialize, setErrorConstructor: initialize };
}

function adopt(
  connection: Connection,
  files: FileCalls,
  openCalculator: () => Connection,
  isQuiet: boolean,
): void {
  const { prepare, exec, close } = connection;
  let calculator: Connection | undefined;
  simulateSqlFunctions(files, {
    exec: (sql) => isQuiet && connection.exec(sql),
    define: (name, { varargs, deterministic = false, useBigIntArguments }, compute) =>
      connection.function(
        compute,
        name,
        varargs ? -1 : compute.length,
        useBigIntArguments ? 1 : 0,
        deterministic,
        false,
      ),
    select: (sql, args) =>
      (calculator ??= openCalculator()).prepare(sql, {}, false, false).get(...args).value,
  });

  const refuse = (what: string): never => files.user.refuse(`${what} of better-sqlite3`);
  const checked = (sql: string): string => {
    const statement = otherFileStatementIn(sql);
    return statement === undefined ? sql : refuse(statement);
  };
  // A connection with an open iterator cannot be closed, so it would keep its lock beyond a crash.
  const iterators = new Map<Statement, Iterator<unknown>>();
  Object.assign(connection, {
    exec: (sql: string) => exec.call(connection, checked(sql)),
    prepare(sql: string, ...rest: unknown[]): Statement {
      const statement = prepare.call(connection, checked(sql), ...rest);
      const { iterate } = statement;
      const value = (...values: unknown[]): unknown =>
        iterators.set(statement, iterate.apply(statement, values)).get(statement);
      return Object.defineProperty(statement, 'iterate', { value, writable: true, configurable: true });
    },
    backup: () => refuse('backup()'),
    loadExtension: () => refuse('an extension'),
  });
  files.volume.databases.connections.add({
    close() {
      for (const iterator of iterators.values()) iterator.return?.();
      calculator?.close();
      close.call(connection);
    },
  });
}
