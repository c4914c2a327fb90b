/** Validates `workload.operations` against the workload and the duration of the run. */
import type { WorkloadEntry } from '../fields/catalogue.ts';
import { checkFitsInRun } from './timing.ts';
import {
  missingField,
  ownProperty,
  inBackticks,
  unknownNameDiagnostic,
  wrongValue,
  type Diagnostic,
} from '../fields/diagnostic.ts';

export function checkOperations(data: unknown, workloadEntry: WorkloadEntry | undefined): Diagnostic[] {
  const workload = ownProperty(data, 'workload');
  const operations = ownProperty(workload, 'operations');
  if (operations === undefined) return [];
  const mistakes = ['rate', 'ops'].flatMap((field): Diagnostic[] => {
    if (ownProperty(workload, field) === undefined) return [];
    const message = `\`${field}\` and \`operations\` are mutually exclusive: listed operations replace generated ones`;
    return [{ path: ['workload', field], at: 'name', message, hint: 'keep one of them' }];
  });
  if (!Array.isArray(operations)) return mistakes;
  const clients = ownProperty(workload, 'clients');
  const keys = ownProperty(workload, 'keys');
  for (const [index, operation] of operations.entries()) {
    const path = ['workload', 'operations', index];
    const [f, client, key] = ['f', 'client', 'key'].map((field) => ownProperty(operation, field));
    if (workloadEntry !== undefined && typeof f === 'string' && !Object.hasOwn(workloadEntry.functions, f)) {
      mistakes.push(
        unknownNameDiagnostic([...path, 'f'], 'function', f, Object.keys(workloadEntry.functions)),
      );
    }
    if (
      typeof f === 'string' &&
      workloadEntry?.operationsWithArgument?.includes(f) &&
      ownProperty(operation, 'value') === undefined
    ) {
      mistakes.push(missingField([...path, 'value'], `the argument of ${inBackticks(f)}`));
    }
    if (typeof clients === 'number' && typeof client === 'number' && client >= clients) {
      const expected = clients === 1 ? '0, the only client' : `a client from 0 to ${clients - 1}`;
      mistakes.push(wrongValue([...path, 'client'], client, expected));
    }
    if (typeof keys === 'number' && typeof key === 'string' && Number(key.slice(1)) > keys) {
      mistakes.push(
        wrongValue([...path, 'key'], key, keys === 1 ? 'k1, the only key' : `a key from k1 to k${keys}`),
      );
    }
    mistakes.push(...checkFitsInRun(path, operation, ownProperty(data, 'time')));
  }
  return mistakes;
}
