/** Puts `node:sqlite` on a node's files, clock and random numbers. */
import { constants } from 'node:fs';
import { dirname } from 'node:path';
import { optionalBuiltIn, replaceWith } from '../globals/replace.ts';
import { filesInUse } from '../loading.ts';
import { pathOf } from './arguments.ts';
import type { FileCalls } from './calls.ts';
import { codedError, unlessMissing } from './errors.ts';
import { SqlSession } from './sql-session.ts';

interface Database {
  exec(sql: string): void;
  prepare(sql: string): { get(...values: unknown[]): { readonly value: unknown } };
  function?(name: string, options: object, compute: (...args: never[]) => unknown): void;
  close(): void;
}

type DatabaseClass = new (path: string, ...options: unknown[]) => Database;

const QUERIES = ['run', 'get', 'all', 'iterate'];
/** Stands for a value of a template, in the form of a parameter. */
const HOLE = ':faultline_value';

/** A connection stays simulated whoever uses it later, such as an invariant. */
const filesByDatabase = new WeakMap<object, FileCalls>();
const sessions = new WeakMap<object, SqlSession>();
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
        filesByDatabase.set(database, files);
        if (rest[0]?.open !== false) adopt(database, files, Real);
        return database;
      },
    });

  replaceMethods(Real);
  guard(sqlite, 'backup', 'backup() of node:sqlite');
  const Statement = (Reflect.get(sqlite, 'StatementSync') as { readonly prototype: object }).prototype;
  for (const name of QUERIES) guard(Statement, name);
}

function replaceMethods(Real: DatabaseClass): void {
  const prototype = Real.prototype as object;
  replaceWith(prototype, 'open', {
    apply(open, database: Database) {
      const files = filesByDatabase.get(database);
      sessions.delete(database);
      Reflect.apply(open, database, []);
      if (files !== undefined) adopt(database, files, Real);
    },
  });

  for (const name of ['exec', 'prepare'])
    replaceWith(prototype, name, {
      apply(original, database, [sql, ...rest]) {
        assertRunning();
        return Reflect.apply(original, database, [sessions.get(database)?.rewrite(sql) ?? sql, ...rest]);
      },
    });
  replaceWith(prototype, 'loadExtension', {
    apply: (original, database, args) =>
      sessions.get(database)?.refuse('an extension') ?? Reflect.apply(original, database, args),
  });

  for (const name of ['function', 'aggregate'])
    replaceWith(prototype, name, {
      apply(original, database, args) {
        const session = sessions.get(database);
        if (session === undefined) return Reflect.apply(original, database, args);

        const [label, options, ...rest] = typeof args[1] === 'function' ? args.toSpliced(1, 0, {}) : args;
        const restricted = [label, { ...options, directOnly: true }, ...rest];
        return session.defineOwn((isDirectOnly) =>
          Reflect.apply(original, database, isDirectOnly ? restricted : args),
        );
      },
    });

  // A tag store prepares its statements natively.
  replaceWith(prototype, 'createTagStore', {
    apply(original, database, args) {
      const store = Reflect.apply(original, database, args) as object;
      for (const name of filesByDatabase.has(database) ? QUERIES : [])
        replaceWith(store, name, {
          apply(query, self, [parts, ...values]) {
            const session = sessions.get(database);
            const sql = session && Array.isArray(parts) ? session.rewrite(parts.join(HOLE)) : undefined;
            return Reflect.apply(query, self, [sql?.split(HOLE) ?? parts, ...values]);
          },
        });
      return store;
    },
  });
}

/** `refusal` names a function that simulated code may not call. */
function guard(owner: object, name: string, refusal?: string): void {
  replaceWith(owner, name, {
    apply(original, self, args) {
      assertRunning();
      if (refusal !== undefined) filesInUse()?.user.refuse(refusal);
      return Reflect.apply(original, self, args);
    },
  });
}

/** The rest of a node's event still runs after a crash, but must have no effect. */
function assertRunning(): void {
  if (filesInUse()?.isOver === true) throw codedError('ERR_INVALID_STATE', 'database is not open');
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
  if (path === '') return path;
  // A build of SQLite without URIs would take the longer form for the name of a real file.
  if (/^(file:)?:memory:$/.test(path)) return ':memory:';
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
  const session = new SqlSession(files, {
    library: 'node:sqlite',
    exec: (sql) => database.exec(sql),
    define: (...definition) => database.function?.(...definition),
    select: (sql, args) => (calculator ??= new Real(':memory:')).prepare(sql).get(...args).value,
  });
  sessions.set(database, session);
}
