/** A store for the model `etcd`. No option selects that model: `check` chooses it for a file in the format of etcd's robustness reports. */
import type { Json, Op } from '../../history/op.ts';
import type { Below, Call, Store } from './history.ts';

/** Ranges and conditional puts on five keys. The injected violation is a range that returns an old response. */
export function etcd(below: Below): Store {
  const pairs = new Map<string, { Key: string; Value: Json; ModRevision: number }>();
  const past: Json[] = [];
  const range = (): Json => ({
    Revision: past.length + 1,
    Range: { KVs: [...pairs.keys()].sort().map((key) => pairs.get(key)!), Count: pairs.size },
  });
  return {
    draw(n): Call {
      if (below(2)) return { f: 'range', value: { Type: 'range', Range: { Start: 'k', End: 'l' } } };
      const Key = `k${below(5)}`;
      const Conditions = [{ Key, ExpectedRevision: pairs.get(Key)?.ModRevision ?? 0 }];
      const OperationsOnSuccess = [{ Type: 'put-operation', Put: { Key, Value: { Value: `v${n}` } } }];
      return { f: 'txn', key: Key, value: { Type: 'txn', Txn: { Conditions, OperationsOnSuccess } } };
    },
    apply({ f, key: Key = '', value }, errs) {
      if (f === 'range') return errs() ? past.at(-20) : range();
      const { Txn } = value as {
        Txn: { Conditions: [{ ExpectedRevision: number }]; OperationsOnSuccess: [{ Put: { Value: Json } }] };
      };
      const Failure = Txn.Conditions[0].ExpectedRevision !== (pairs.get(Key)?.ModRevision ?? 0);
      if (!Failure)
        pairs.set(Key, {
          Key,
          Value: Txn.OperationsOnSuccess[0].Put.Value,
          ModRevision: past.push(range()) + 1,
        });
      return { Revision: past.length + 1, Txn: { Failure, Results: Failure ? [] : [{}] } };
    },
  };
}

/** Converts a history to the format of etcd's robustness reports, which has one record for a call together with its response. */
export function* etcdReport(ops: Iterable<Op>): Generator<object> {
  const calls = new Map<Op['process'], Op>();
  for (const op of ops) {
    if (op.type === 'invoke') calls.set(op.process, op);
    else {
      const { value: Input, time: Call } = calls.get(op.process)!;
      yield {
        ClientId: op.process,
        Input,
        Call,
        Output: op.type === 'ok' ? op.value : { Error: op.error },
        Return: op.time,
      };
    }
  }
}
