/** Runs the steps of a `txn` operation as one etcd transaction. */
import type { Json } from '../../contract.ts';
import { isReadStep } from '../kit/outcome.ts';
import { decodeElement } from '../kit/store.ts';
import {
  fieldOf,
  keyValuesOf,
  getRequest,
  listRequest,
  putStep,
  transactionRequest,
  type Request,
  type TxnStep,
} from './requests.ts';

type MicroOp = readonly [f: string, key: Json, value: Json];

export interface PlannedTransaction {
  readonly request: Request;
  /** Returns the steps with the results of their reads. */
  resultOf(response: Json): Json;
}

/**
 * Converts transaction steps to one etcd request. Each list element is stored as its own key, so an append needs no
 * read.
 */
export function planTransaction(
  value: Json,
  areLists: boolean,
  serializable: boolean,
  prefix = '',
): PlannedTransaction {
  const steps = value as readonly MicroOp[];
  const isLocal = serializable && steps.every(([f]) => isReadStep(f));
  const requests: TxnStep[] = [];
  /**
   * By key: the latest value of a put that is not sent. etcd rejects two puts of one key in a transaction, so only the
   * last put is sent.
   */
  const omitted = new Map<Json, Json>();
  const results = steps.map(([f, key, argument], index): ((responses: readonly Json[]) => Json) => {
    const name = `${prefix}txn/${String(key)}`;
    if (f === 'append')
      requests.push(
        putStep(
          `${name}/${String(index).padStart(4, '0')}/${JSON.stringify(argument)}`,
          JSON.stringify(argument),
        ),
      );
    else if (f === 'w' || f === 'write') {
      omitted.set(key, argument);
      if (steps.findLastIndex(([other, same]) => !isReadStep(other) && same === key) === index) {
        omitted.delete(key);
        requests.push(putStep(name, JSON.stringify(argument)));
      }
    } else if (!isReadStep(f)) throw new Error(`etcd has no transaction step ${f}`);
    else if (omitted.has(key)) {
      const own = omitted.get(key)!;
      return () => own;
    } else {
      const place =
        requests.push({
          requestRange: (areLists ? listRequest(`${name}/`, isLocal) : getRequest(name, isLocal)).body,
        }) - 1;
      return (responses) => {
        const kvs = keyValuesOf(fieldOf(responses[place], 'response_range'));
        const values = kvs
          .toSorted((a, b) => Number(a.revision) - Number(b.revision) || (a.key < b.key ? -1 : 1))
          .map((kv) => decodeElement(kv.value));
        return areLists ? values : (values[0] ?? null);
      };
    }
    return () => argument;
  });
  return {
    request: transactionRequest([], requests),
    resultOf(response) {
      const responses = (fieldOf(response, 'responses') ?? []) as readonly Json[];
      return steps.map(([f, key], index) => [f, key, results[index]!(responses)]);
    },
  };
}
