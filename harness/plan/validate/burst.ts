/** Validates the `burst` of the workload or of a round. */
import { ownProperty, type Diagnostic, type Path } from '../fields/diagnostic.ts';
import { parseDurationMs } from './timing.ts';

export function checkBurst(workload: unknown, path: Path = ['workload']): Diagnostic[] {
  const burst = ownProperty(workload, 'burst');
  if (burst === undefined) return [];
  const diagnosticsFor = (message: string, hint: string, ...field: string[]): Diagnostic[] => [
    { path: [...path, 'burst', ...field], at: 'value', message, hint },
  ];
  if (ownProperty(workload, 'operations') !== undefined)
    return diagnosticsFor('`burst` would have no effect: the operations are listed', 'remove this field');
  if (ownProperty(workload, 'rate') === 'max' || ownProperty(burst, 'rate') === 'max')
    return diagnosticsFor('bursts need finite rates', 'give both rates as numbers, such as 500/s');
  const length = parseDurationMs(ownProperty(burst, 'for'));
  const interval = parseDurationMs(ownProperty(burst, 'every'));
  return length !== undefined && interval !== undefined && length >= interval
    ? diagnosticsFor('a burst must end before it starts again', 'make `for` shorter than `every`', 'for')
    : [];
}
