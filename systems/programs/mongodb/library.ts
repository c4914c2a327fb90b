/** Loads the client library `mongodb` from the user's project, and opens direct connections to one server. */
import type { NodeId } from '../../contract.ts';
import type { ProgramEnv } from '../../program.ts';
import { requireFromProject } from '../wire/project-module.ts';

export const MONGODB_PORT = 27_017;

/** On a running system, each run has a database of its own. */
export function databaseName({ prefix }: ProgramEnv): string {
  return prefix ?? 'faultline';
}

export type Document = { readonly [field: string]: unknown };

export interface MongoError extends Error {
  readonly code?: number;
  readonly codeName?: string;
  readonly errorLabels?: readonly string[];
}

export interface Collection {
  find(filter: Document, options: Document): { toArray(): Promise<readonly Document[]> };
  insertOne(document: Document, options: Document): Promise<unknown>;
  updateOne(
    filter: Document,
    update: Document | readonly Document[],
    options: Document,
  ): Promise<{ readonly matchedCount: number; readonly upsertedCount: number }>;
}

export interface Session {
  startTransaction(options: Document): void;
  commitTransaction(): Promise<unknown>;
  withTransaction<T>(work: () => Promise<T>, options: Document): Promise<T>;
  /** Aborts the open transaction, if there is one. */
  endSession(): Promise<void>;
}

export interface Database {
  collection(name: string): Collection;
  command(command: Document): Promise<Document>;
}

export interface MongoClient {
  connect(): Promise<unknown>;
  close(): Promise<void>;
  startSession(options: Document): Session;
  db(name: string): Database;
  /** Requires the option `monitorCommands`. */
  on(
    event: 'commandStarted' | 'commandFailed',
    listener: (event: { readonly requestId: number; readonly failure?: MongoError }) => void,
  ): void;
}

interface MongoLibrary {
  readonly MongoClient: new (url: string, options: Document) => MongoClient;
}

/** Throws an error with installation instructions if the client library is missing. */
export function loadLibrary(): MongoLibrary {
  return requireFromProject('mongodb@6', 'MongoDB', (require) => require('mongodb')) as MongoLibrary;
}

/** Connects to a node with a new `MongoClient`. A client cannot be reused if its first connection attempt failed. */
export async function connect(env: ProgramEnv, node: NodeId, options: Document): Promise<MongoClient> {
  const { host, port, localAddress, tls, login } = env.reach(node, MONGODB_PORT);
  // The client library rejects an option that it does not know.
  const { ip: _, ...tlsOptions } = tls ?? {};
  const client = new (loadLibrary().MongoClient)(
    `mongodb://${host.includes(':') ? `[${host}]` : host}:${port}`,
    {
      directConnection: true,
      retryWrites: false,
      retryReads: false,
      serverMonitoringMode: 'poll',
      serverSelectionTimeoutMS: 1000,
      connectTimeoutMS: 3000,
      ...(localAddress !== undefined && { localAddress }),
      ...(tls && { tls: true, ...tlsOptions }),
      ...(login && { auth: { username: login.user, password: login.password } }),
      ...options,
    },
  );
  try {
    await client.connect();
    return client;
  } catch (error) {
    disconnect(client);
    throw error;
  }
}

export function disconnect(client: MongoClient): void {
  client.close().catch(() => undefined);
}

/** Runs one command on a new connection. `timeout` is in ms. */
export async function runCommand(
  env: ProgramEnv,
  node: NodeId,
  document: Document,
  { database = 'admin', timeout = 3000 } = {},
): Promise<Document> {
  const client = await connect(env, node, { socketTimeoutMS: timeout });
  try {
    return await client.db(database).command(document);
  } finally {
    disconnect(client);
  }
}
