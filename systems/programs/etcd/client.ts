/** The adapter for etcd's JSON gateway. */
import type { Invocation, Json, OptionValues } from '../../contract.ts';
import type { ProgramEnv } from '../../program.ts';
import type { Attempt } from '../kit/attempt.ts';
import type { Adapter } from '../kit/client.ts';
import type { RequestSender } from '../kit/http.ts';
import { DECLINED_ERRORS, isRead, type Outcome } from '../kit/outcome.ts';
import {
  decodeElement,
  decodeNumber,
  decodeValue,
  newClientName,
  parseStoreOperation,
  type StoreOperation,
} from '../kit/store.ts';
import { formNames } from './forms.ts';
import { Gateway, INVALID_TOKEN } from './gateway.ts';
import { performOnLease } from './leases.ts';
import {
  keyValuesOf,
  getRequest,
  valueEquals,
  isUnchanged,
  listRequest,
  putRequest,
  putStep,
  deleteRequest,
  deleteStep,
  revisionOf,
  transactionSucceeded,
  transactionRequest,
  type TxnCondition,
  type KeyValue,
  type Request,
  type TxnStep,
} from './requests.ts';
import { performOnStream } from './streams.ts';
import { planTransaction } from './transactions.ts';

/**
 * Errors that the server returns before it proposes a write; README.md gives the source. Even "no leader" is not among
 * them: a leader that steps down reports it for a write that the next leader can commit.
 */
const DEFINITE_ERRORS = ['etcdserver: too many requests', 'etcdserver: request is too large', INVALID_TOKEN];

export interface EtcdOptions {
  /** If true, the contacted node serves reads from its local state, except the final reads, which must not lag. */
  readonly serializable: boolean;
  readonly hasAuth: boolean;
  /** The names of the forms in which requests are sent. */
  readonly forms: readonly string[];
  readonly usesLockService: boolean;
}

export const etcdOptionsOf = (options: OptionValues): EtcdOptions => ({
  serializable: options['reads'] === 'serializable',
  hasAuth: options['auth'] === true,
  forms: formNames(String(options['requests'] ?? 'plain')),
  usesLockService: options['locks'] === 'service',
});

export class EtcdAdapter implements Adapter {
  readonly routing = 'any-node';
  readonly #env: ProgramEnv;
  readonly #serializable: boolean;
  readonly #usesLockService: boolean;
  readonly #gateway: Gateway;
  readonly #name = newClientName();
  #enqueuedCount = 0;

  constructor(
    env: ProgramEnv,
    { serializable, hasAuth, forms, usesLockService }: EtcdOptions,
    http?: RequestSender,
  ) {
    this.#gateway = new Gateway(env, hasAuth, forms, http);
    this.#usesLockService = usesLockService;
    this.#env = env;
    this.#serializable = serializable;
  }

  async invoke(invocation: Invocation, attempt: Attempt): Promise<Outcome> {
    const { f, object, value = null, final = false, local = false } = invocation;
    const isSerializable = local || (this.#serializable && !final);
    try {
      if (object === 'stream') return await performOnStream(invocation, this.#env, this.#gateway, attempt);
      if (object === 'lease')
        return await performOnLease(invocation, this.#gateway, attempt, this.#usesLockService);
      if (f === 'txn') {
        const { request, resultOf } = planTransaction(
          value,
          object === 'lists',
          isSerializable,
          this.#env.prefix,
        );
        return okOutcome(resultOf(await this.#gateway.post(request, attempt, !isRead(invocation))));
      }
      return await this.#perform(parseStoreOperation(invocation, this.#name), attempt, isSerializable);
    } catch (error) {
      if (error instanceof Error && DEFINITE_ERRORS.includes(error.message))
        return { kind: 'refused', error: error.message };
      throw error;
    }
  }

  close(): void {
    this.#gateway.close();
  }

  async #perform(operation: StoreOperation, attempt: Attempt, serializable: boolean): Promise<Outcome> {
    const { key } = operation;
    const { prefix = '' } = this.#env;
    const bank = `${prefix}bank/`;
    const read = async (request: Request): Promise<readonly KeyValue[]> =>
      keyValuesOf(await this.#gateway.post(request, attempt, false));
    const write = async (request: Request): Promise<Outcome> => {
      await this.#gateway.post(request, attempt, true);
      return { kind: 'ok' };
    };
    const writeIf = async (
      compare: readonly TxnCondition[],
      steps: readonly TxnStep[],
      error: string,
      valueOf?: (response: Json) => Json,
    ): Promise<Outcome> => {
      const response = await this.#gateway.post(transactionRequest(compare, steps), attempt, true);
      if (!transactionSucceeded(response)) return { kind: 'declined', error };
      return valueOf === undefined ? { kind: 'ok' } : okOutcome(valueOf(response));
    };
    /** Adds to the numbers at some keys, unless another client changed one of the keys after `before` was read. */
    const addTo = (
      before: readonly KeyValue[],
      amounts: readonly (readonly [string, number])[],
    ): Promise<Outcome> => {
      const at = (name: string): KeyValue | undefined => before.find((kv) => kv.key === name);
      return writeIf(
        amounts.map(([name]) => isUnchanged(name, at(name)?.revision ?? '0')),
        amounts.map(([name, amount]) => putStep(name, String(Number(at(name)?.value ?? 0) + amount))),
        'conflict',
      );
    };

    switch (operation.name) {
      case 'get': {
        const [kv] = await read(getRequest(key, serializable));
        return okOutcome(kv === undefined ? operation.absent : decodeValue(kv.value));
      }
      case 'put':
        return write(putRequest(key, operation.text));
      case 'delete':
        return write(deleteRequest(key));
      case 'cas': {
        const { expected, text } = operation;
        const compare = expected === undefined ? isUnchanged(key, '0') : valueEquals(key, expected);
        return writeIf([compare], [putStep(key, text)], DECLINED_ERRORS.cas);
      }
      case 'set-add':
        return write(putRequest(`${key}/${operation.text}`, ''));
      case 'set-read':
        return okOutcome(
          (await read(listRequest(`${key}/`, serializable))).map((kv) =>
            decodeElement(kv.key.slice(key.length + 1)),
          ),
        );
      case 'generate':
        return okOutcome(revisionOf(await this.#gateway.post(putRequest(`${prefix}ids`, ''), attempt, true)));
      case 'acquire':
        return writeIf(
          [isUnchanged(key, '0')],
          [putStep(key, operation.text)],
          DECLINED_ERRORS.acquire,
          (response) => decodeNumber(revisionOf(response)),
        );
      case 'release':
        return writeIf([valueEquals(key, operation.text)], [deleteStep(key)], DECLINED_ERRORS.release);
      case 'enqueue': // every element gets its own key, because elements can be equal
        return write(putRequest(`${key}/${this.#name}-${++this.#enqueuedCount}`, operation.text));
      case 'dequeue': {
        const [head] = await read(listRequest(`${key}/`, false, 1));
        if (head === undefined) return okOutcome(null);
        const compare = isUnchanged(head.key, head.revision);
        return writeIf([compare], [deleteStep(head.key)], 'conflict', () => decodeElement(head.value));
      }
      case 'counter-read':
        return okOutcome(decodeNumber((await read(getRequest(key, serializable)))[0]?.value));
      case 'counter-add':
        return addTo(await read(getRequest(key, false)), [[key, operation.amount]]);
      case 'bank-read': {
        const accounts = await read(listRequest(bank, serializable));
        return okOutcome(
          Object.fromEntries(accounts.map((kv) => [kv.key.slice(bank.length), decodeNumber(kv.value)])),
        );
      }
      case 'transfer':
        return addTo(await read(listRequest(bank, false)), [
          [bank + operation.from, -operation.amount],
          [bank + operation.to, operation.amount],
        ]);
      case 'append':
        throw new Error('etcd has no operation append');
    }
  }
}

function okOutcome(value: Json): Outcome {
  return { kind: 'ok', value };
}
