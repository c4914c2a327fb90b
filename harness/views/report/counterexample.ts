/**
 * Prepares a counterexample for the HTML report and the inspector: its operations as time intervals, and the steps of
 * each order that linearizes all operations but one.
 */
import type { Model } from 'porcupine-ts';
import { workloadOf } from '../../../workloads/index.ts';
import { isSystemPath } from '../../hosts/system-path.ts';
import type { RunFolder } from '../../store/run-folder.ts';
import type { RunVerdict } from '../../store/verdict.ts';
import type { Counterexample } from '../page/data.ts';
import { buildLinearizationOrders } from './steps.ts';
import { invalidKeys } from '../../judge/explain/evidence.ts';

/** Display limits: the last operations of a large counterexample, and the start of long strings. */
const MAX_OPERATIONS = 60;
const MAX_TEXT_LENGTH = 500;

/** Returns the counterexample of the `nth` invalid key (from 0), if any. Orders are only computed with a `model`. */
export function counterexampleOf(
  checks: RunVerdict['checks'],
  model: Model | undefined,
  nth = 0,
): Counterexample | undefined {
  const key = invalidKeys(checks)[nth];
  if (key?.counterexample == null) return undefined;
  const { operations, blocked, minimal } = key.counterexample;
  const sorted = [...operations].sort((a, b) => a.invoke - b.invoke);
  const keptOperations = sorted.slice(-MAX_OPERATIONS);
  return {
    key: key.key,
    of: key.operations,
    minimal,
    blocked,
    operations: keptOperations.map(
      ({ invoke, complete, process, description, node, invoked, completed, needed }) => ({
        id: invoke,
        end: complete,
        process: String(process),
        text: truncateText(description),
        needed: needed !== false,
        node,
        from: invoked / 1e6,
        until: completed === null || complete === null ? null : completed / 1e6,
      }),
    ),
    // Omit the linearization orders if the list of operations was truncated.
    orders:
      model === undefined || keptOperations.length < sorted.length
        ? []
        : buildLinearizationOrders(key.counterexample, model),
  };
}

/** Returns the model that the run's operations were checked against, according to its plan. */
export async function modelOf(folder: RunFolder): Promise<Model | undefined> {
  // Loaded on demand: `check` imports this module, and most histories have no plan.
  const { catalogueWithoutModules, loadPlan } = await import('../../plan/index.ts');
  const loaded = loadPlan(folder.plan, { set: [] }, await catalogueWithoutModules(folder.plan));
  // Do not load a workload module named by the plan, since that would execute its code.
  if (!('plan' in loaded) || isSystemPath(loaded.plan.workload.name)) return undefined;
  return workloadOf(loaded.plan.workload).model;
}

export function truncateText(text: string): string {
  return text.length > MAX_TEXT_LENGTH ? `${text.slice(0, MAX_TEXT_LENGTH)}…` : text;
}
