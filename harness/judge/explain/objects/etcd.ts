/** Explains violations of the model `etcd` that follow from the revisions in the responses. */
import { findRevisionConflict } from '../../../../checkers/linearizable/etcd/conflicts.ts';
import { describeExchange } from '../../../../checkers/linearizable/etcd/describe.ts';
import type { EtcdRequest, EtcdResponse } from '../../../../history/etcd.ts';
import type { ViolationInput } from '../object-context.ts';
import type { ObservedOperation } from '../operation.ts';
import { describeProcess, type ViolationText } from '../phrases.ts';

const requestOf = (operation: ObservedOperation): EtcdRequest => operation as unknown as EtcdRequest;

export function etcdResult(operation: ObservedOperation, at: string): string {
  return `process ${operation.process} got ${describeExchange(requestOf(operation), operation.result as EtcdResponse)}${at}`;
}

export function explainEtcd({ failingOperation, operations }: ViolationInput): ViolationText | undefined {
  const exchanges = operations.map((operation) => ({
    call: operation.op,
    return: operation.end,
    request: requestOf(operation),
    result: operation.outcome === 'ok' ? operation.result : undefined,
  }));
  const conflict = findRevisionConflict(exchanges, failingOperation.op);
  if (conflict === undefined) return undefined;

  const { revision, created } = conflict;
  const other = describeProcess(operations.find(({ op }) => op === conflict.other.call)!);
  switch (conflict.kind) {
    case 'decreased':
      return {
        pattern: 'revision decreased',
        sentences: [`Before this request began, ${other} had already seen revision ${created}.`],
      };
    case 'duplicate':
      return {
        pattern: 'duplicate revision',
        sentences: [
          `The write of ${other} also created revision ${revision}, but each write creates its own.`,
        ],
      };
    case 'outdated':
      return {
        pattern: 'stale read',
        sentences: [
          `The result has ${conflict.entry.key} as of revision ${conflict.entry.revision}, but ${other} changed that key at revision ${created}, and the read is of revision ${revision}.`,
        ],
      };
    case 'missing':
      return {
        pattern: 'lost write',
        sentences: [
          `The result lacks ${conflict.key}, which ${other} wrote at revision ${created}. No request can have deleted it by revision ${revision}.`,
        ],
      };
  }
}
