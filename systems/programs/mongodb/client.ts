/** The adapter for MongoDB: one command or one transaction for each operation, sent directly to a member or a router. */
import type { Invocation, Json, NodeId } from '../../contract.ts';
import type { ProgramEnv } from '../../program.ts';
import type { Attempt } from '../kit/attempt.ts';
import type { Adapter } from '../kit/client.ts';
import { Connections } from '../kit/connections.ts';
import { isRead, isReadStep, type Outcome } from '../kit/outcome.ts';
import { decodeElement, decodeValue, parseStoreOperation } from '../kit/store.ts';
import {
  connect,
  databaseName,
  disconnect,
  type Database,
  type Document,
  type MongoClient,
  type MongoError,
} from './library.ts';
import { DUPLICATE_KEY, NOT_WRITABLE_PRIMARY, outcomeOf } from './outcomes.ts';

/** `documents` has one document for each key, and `members` one for each row of a group. */
export const COLLECTIONS = ['documents', 'members'];

export interface MongoOptions {
  /** The client library options `readConcern` and `writeConcern`. An option is omitted to use the server's default. */
  readonly concerns: Document;
  readonly retries: boolean;
  /** Milliseconds after which the client library gives up on a request; 0 for never. */
  readonly socketTimeout: number;
}

type MicroOp = readonly [f: string, key: Json, value: Json];

export class MongoAdapter implements Adapter {
  readonly routing = 'any-node';
  readonly #options: MongoOptions;
  readonly #database: string;
  readonly #connections: Connections<NodeId, MongoClient>;
  /** The number of requests that ended with an error, including those that the client library then repeated. */
  #failedRequests = 0;
  /** With `retries`, the requests of the current operation that no node has refused, and that may therefore take effect. */
  readonly #unrefusedRequests = new Set<number>();

  constructor(env: ProgramEnv, options: MongoOptions) {
    const { retries, socketTimeout } = options;
    this.#options = options;
    this.#database = databaseName(env);
    this.#connections = new Connections({
      open: async (node) => {
        const client = await connect(env, node, {
          retryWrites: retries,
          retryReads: retries,
          socketTimeoutMS: socketTimeout,
          // A retry waits for the server to come back.
          ...(retries && { serverSelectionTimeoutMS: 10_000, monitorCommands: true }),
        });
        client.on('commandStarted', ({ requestId }) => this.#unrefusedRequests.add(requestId));
        client.on('commandFailed', ({ requestId, failure }) => {
          this.#failedRequests++;
          if (failure?.name === 'MongoServerError' && failure.code === NOT_WRITABLE_PRIMARY)
            this.#unrefusedRequests.delete(requestId);
        });
        return client;
      },
      close: disconnect,
    });
  }

  needsPrimary({ final }: Invocation): boolean {
    return final === true;
  }

  async invoke(invocation: Invocation, attempt: Attempt): Promise<Outcome> {
    const client = await this.#connections.acquire(attempt.node!, attempt);
    const isTransaction = invocation.f === 'txn';
    this.#unrefusedRequests.clear();
    try {
      return await (isTransaction
        ? this.#runTransaction(client, invocation, attempt)
        : this.#runOperation(client, invocation, attempt));
    } catch (error) {
      const write = this.#unrefusedRequests.size > 0 ? 'retried write' : 'write';
      const stage = !attempt.wasSent || isRead(invocation) ? 'no effect' : isTransaction ? 'commit' : write;
      return outcomeOf(error as MongoError, stage);
    }
  }

  close(): void {
    this.#connections.close();
  }

  async #runTransaction(client: MongoClient, { value }: Invocation, attempt: Attempt): Promise<Outcome> {
    const { concerns, retries } = this.#options;
    const session = client.startSession({ causalConsistency: false });
    const steps = async (): Promise<Json> => {
      const results: Json[] = [];
      for (const step of value as unknown as readonly MicroOp[]) {
        attempt.markConnected(); // throws after the deadline, which also ends the client library's retries
        results.push([step[0], step[1], await performStep(client.db(this.#database), step, { session })]);
      }
      attempt.markSending();
      return results;
    };
    try {
      if (retries) return { kind: 'ok', value: await session.withTransaction(steps, concerns) };
      session.startTransaction(concerns);
      const results = await steps();
      await session.commitTransaction();
      return { kind: 'ok', value: results };
    } finally {
      session.endSession().catch(() => undefined);
    }
  }

  async #runOperation(client: MongoClient, invocation: Invocation, attempt: Attempt): Promise<Outcome> {
    const operation = parseStoreOperation(invocation, '');
    const { writeConcern } = this.#options.concerns;
    // The final reads show which writes were kept. Only the current primary answers at this level, so they cannot lag.
    const readConcern = invocation.final ? { level: 'linearizable' } : this.#options.concerns['readConcern'];
    const documents = client.db(this.#database).collection('documents');
    const _id = operation.key;
    const read = async (): Promise<unknown> =>
      (await documents.find({ _id }, { readConcern, limit: 1 }).toArray())[0]?.['value'] ?? undefined;
    // Each write also increments `writes`, because even a deposed primary acknowledges a write that changes nothing.
    const write = async (update: Document, filter: Document = {}, upsert = true): Promise<Outcome> => {
      const counted = { ...update, $inc: { writes: 1, ...(update['$inc'] as Document | undefined) } };
      const result = await documents.updateOne({ _id, ...filter }, counted, { writeConcern, upsert });
      return result.matchedCount + result.upsertedCount > 0 ? { kind: 'ok' } : NO_MATCH;
    };
    attempt.markSending();
    switch (operation.name) {
      case 'get': {
        const text = await read();
        return { kind: 'ok', value: text === undefined ? operation.absent : decodeValue(String(text)) };
      }
      case 'set-read':
        return { kind: 'ok', value: (((await read()) ?? []) as readonly string[]).map(decodeElement) };
      case 'counter-read':
        return { kind: 'ok', value: Number((await read()) ?? 0) };
      case 'put':
        return write({ $set: { value: operation.text } });
      case 'delete':
        return write({ $set: { value: null } });
      case 'set-add':
        return write({ $push: { value: operation.text } });
      case 'counter-add':
        return write({ $inc: { value: operation.amount } });
      case 'append': {
        const value = { $concat: [{ $ifNull: ['$value', ''] }, { $literal: operation.text }] };
        await documents.updateOne({ _id }, [{ $set: { value } }], { writeConcern, upsert: true });
        return { kind: 'ok' };
      }
      case 'cas': {
        const { expected = null, text } = operation;
        const failedBefore = this.#failedRequests;
        const outcome = await write({ $set: { value: text } }, { value: expected }, expected === null).catch(
          (error: MongoError) => (error.code === DUPLICATE_KEY ? NO_MATCH : Promise.reject(error)),
        );
        // The server does not record a retry that changes nothing, so a delayed first request can still apply later.
        const wasRetried = this.#failedRequests > failedBefore;
        return outcome === NO_MATCH && wasRetried
          ? { kind: 'error', error: 'no match after a retry' }
          : outcome;
      }
      default:
        return { kind: 'declined', error: `this client has no operation ${operation.name}` };
    }
  }
}

/**
 * The outcome of an update that matched no document. The error is not `mismatch`, because checkers treat `mismatch` as
 * a read, and the update may have seen stale data.
 */
const NO_MATCH: Outcome = { kind: 'declined', error: 'no match' };

/** Performs a step of a transaction, and returns the step's value. */
async function performStep(
  database: Database,
  [f, target, value]: MicroOp,
  options: Document,
): Promise<Json> {
  const [documents, members] = COLLECTIONS.map((name) => database.collection(name));
  if (f === 'select') {
    const [group, low, high] = Array.isArray(target) ? target : [target, -Infinity, Infinity];
    const rows = await members!.find({ group, row: { $gte: low, $lte: high } }, options).toArray();
    return rows.map(({ row }) => Number(row)).sort((a, b) => a - b);
  }
  if (isReadStep(f)) {
    const [found] = await documents!.find({ _id: target }, { ...options, limit: 1 }).toArray();
    return (found?.['value'] as Json | undefined) ?? null;
  }
  if (f === 'insert') await members!.insertOne({ group: target, row: value }, options);
  else
    await documents!.updateOne(
      { _id: target },
      { [f === 'append' ? '$push' : '$set']: { value } },
      { ...options, upsert: true },
    );
  return value;
}
