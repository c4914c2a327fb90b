/** Puts the addon of better-sqlite3 on a node's files, clock and random numbers, in the same way as `node:sqlite`. */
import { codedError, unlessMissing } from '../files/errors.ts';
import { SqlSession } from '../files/sql-session.ts';
import { realPathOf } from '../files/sqlite.ts';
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
  aggregate(...definition: unknown[]): void;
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
  // The real process may have initialized the addon before it was adapted.
  let OwnError: ErrorClass | undefined;

  function initialize(errorClass: ErrorClass, ...factories: unknown[]): void {
    OwnError = errorClass;
    const create = function (message: string, code: string): Error {
      return new (errorClasses.get(filesInUse()!) ?? errorClass)(message, code);
    };
    (addon.initialize ?? addon.setErrorConstructor)!.call(addon, create, ...factories);
  }

  function open(...args: ConstructorParameters<Addon['Database']>): Connection {
    const files = filesInUse();
    if (files === undefined) return new addon.Database(...args);
    if (OwnError !== undefined) errorClasses.set(files, OwnError);

    const [path, given, isAnonymous, readOnly, mustExist, timeout, logger, buffer, ...descriptors] = args;
    if (descriptors.some((one) => one !== null))
      files.user.refuse('a file descriptor as a database of better-sqlite3');
    const message = 'unable to open database file';
    const code = 'SQLITE_CANTOPEN';
    const cannotOpen = (): Error => (OwnError ? new OwnError(message, code) : codedError(code, message));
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

  return {
    Database: function (...args: Parameters<typeof open>): Connection {
      return modules.withOwnFiles(() => open(...args));
    },
    initialize,
    setErrorConstructor: initialize,
  };
}

function adopt(
  connection: Connection,
  files: FileCalls,
  openCalculator: () => Connection,
  isQuiet: boolean,
): void {
  const { prepare, exec, close } = connection;
  let calculator: Connection | undefined;
  const session = new SqlSession(files, {
    library: 'better-sqlite3',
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

  // The last argument of a definition says whether the schema is kept from calling it.
  const definer =
    (define: (...args: never[]) => void) =>
    (...args: unknown[]): void =>
      session.defineOwn((isDirectOnly) =>
        Reflect.apply(define, connection, isDirectOnly ? args.with(-1, true) : args),
      );
  // A connection with an open iterator cannot be closed, so it would keep its lock beyond a crash.
  const iterators = new Map<Statement, Iterator<unknown>>();
  Object.assign(connection, {
    exec: (sql: string) => exec.call(connection, session.rewrite(sql)),
    prepare(sql: string, ...rest: unknown[]): Statement {
      const statement = prepare.call(connection, session.rewrite(sql), ...rest);
      const { iterate } = statement;
      const value = (...values: unknown[]): unknown =>
        iterators.set(statement, iterate.apply(statement, values)).get(statement);
      return Object.defineProperty(statement, 'iterate', { value, writable: true, configurable: true });
    },
    function: definer(connection.function),
    aggregate: definer(connection.aggregate),
    backup: () => session.refuse('backup()'),
    loadExtension: () => session.refuse('an extension'),
  });
  files.volume.databases.connections.add({
    close() {
      for (const iterator of iterators.values()) iterator.return?.();
      calculator?.close();
      close.call(connection);
    },
  });
}
