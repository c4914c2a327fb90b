/** Describes the result of a counterexample's blocked operation, such as `process 1 read 7 from n2 at 0.040 s`. */
import { describeExchange } from '../../../../checkers/linearizable/etcd/describe.ts';
import { expectedValueOf, valueObservedBy } from '../../../../checkers/linearizable/reasons/versions.ts';
import type { ObservedOperation } from '../../../../checkers/observed.ts';
import type { EtcdRequest, EtcdResponse } from '../../../../history/etcd.ts';
import { isList } from '../../../../history/json.ts';
import { plural } from '../../../../history/wording.ts';
import { displayValue as show } from '../value.ts';

/** `at` gives the node and the time. Returns undefined for a user's model, and if the model's own description serves. */
export function describeResult(model: string, operation: ObservedOperation, at: string): string | undefined {
  const { f, value, result, outcome } = operation;
  const process = `process ${operation.process}`;
  const read = (text = show(result)): string => `${process} read ${text}${at}`;
  const hasElements = isList(result) && result.length > 0;
  switch (model) {
    case 'register':
    case 'cas-register':
    case 'kv': {
      const expected = show(expectedValueOf(operation));
      if (outcome === 'mismatch')
        return `the compare-and-set of ${process} failed${at}, so it did not find ${expected}`;
      if (valueObservedBy(operation) === undefined) return undefined;
      return f === 'cas'
        ? `the compare-and-set of ${process} succeeded${at}, so it found ${expected}`
        : read();
    }
    case 'versioned-register':
      return result === null ? undefined : `the ${f} of ${process} returned ${show(result)}${at}`;
    case 'string-append':
      return read(show(result ?? ''));
    case 'multi-register':
      return f === 'txn' ? `${process}'s transaction returned ${show(result)}${at}` : read();
    case 'etcd':
      return `${process} got ${describeExchange(operation as unknown as EtcdRequest, result as EtcdResponse)}${at}`;
    case 'log':
      if (f === 'append') return `${process} appended ${show(value)} and got offset ${show(result)}${at}`;
      return read(
        `${hasElements ? show(result) : 'no entry'}${typeof value === 'number' && value > 0 ? ` from offset ${value} on` : ''}`,
      );
    case 'set':
      if (f === 'add' || f === 'remove')
        return `the ${f} of ${process} returned ${show(result)}${at}, so the set ${(f === 'add') === (result === true) ? 'lacked' : 'had'} ${show(value)}`;
      if (f === 'contains')
        return `${process} was told${at} that the set ${result === true ? 'has' : 'lacks'} ${show(value)}`;
      return hasElements ? read() : read('an empty set');
    case 'counter':
    case 'atomic-counter':
      return f === 'read' ? read() : undefined;
    case 'unique-ids':
      return `${process} was given the id ${show(result)}${at}`;
    case 'fifo-queue':
    case 'unordered-queue':
    case 'priority-queue':
    case 'stack':
      if (result === null) return `${process} found the ${model === 'stack' ? 'stack' : 'queue'} empty${at}`;
      return `${process} ${f === 'peek' ? 'peeked at' : f === 'pop' ? 'popped' : 'dequeued'} ${show(result)}${at}`;
    case 'mutex':
    case 'owned-mutex':
    case 'reentrant-mutex':
    case 'fenced-mutex':
      return `${process} ${f}d the lock${f === 'acquire' && typeof result === 'number' ? ` with token ${result}` : ''}${at}`;
    case 'semaphore':
      return `${process} ${f}d ${plural(typeof value === 'number' ? value : 1, 'permit')}${at}`;
    default:
      return undefined;
  }
}
