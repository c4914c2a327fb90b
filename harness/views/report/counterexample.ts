/**
 * Prepares a counterexample for the HTML report and the inspector: its operations as time intervals, and the steps of
 * each order that linearizes all operations but one.
 */
import { existsSync } from 'node:fs';
import type { Model } from 'porcupine-ts';
import { workloadOf } from '../../../workloads/index.ts';
import { isSystemPath } from '../../hosts/system-path.ts';
import type { RunFolder } from '../../store/run-folder.ts';
import type { RunVerdict } from '../../store/verdict.ts';
import type { Counterexample, Operation } from '../page/data.ts';
import { buildLinearizationOrders } from './steps.ts';
import { invalidKeys, sessionViolationOf } from '../../judge/explain/evidence.ts';
import { proofRowsOf, type Citations, type ProofRow } from '../proof-rows.ts';
import { describeScope } from '../proof-scope.ts';

/** Display limits: the last operations of a large counterexample, and the start of long strings. */
const MAX_OPERATIONS = 60;
const MAX_TEXT_LENGTH = 500;

type DrawnOperation = Omit<ProofRow, 'isCited'>;

/** Returns the `nth` of `provingOperations` (from 0), if any. Orders are only computed with a `model`. `explanation` is that of the first. */
export function counterexampleOf(
  checks: RunVerdict['checks'],
  model: Model | undefined,
  explanation?: Citations | null,
  nth = 0,
): Counterexample | undefined {
  const keys = invalidKeys(checks).filter(({ counterexample }) => counterexample != null);
  const key = keys[nth];
  if (key?.counterexample == null) return sessionCounterexampleOf(checks, nth - keys.length);
  const { blocked, minimal } = key.counterexample;
  const sorted = proofRowsOf(key.counterexample, nth === 0 ? explanation : undefined);
  const keptOperations = sorted.filter(({ isCited }, at) => isCited || at >= sorted.length - MAX_OPERATIONS);
  const start = [
    ...describeScope(key.counterexample),
    ...(sorted.length > keptOperations.length
      ? [
          `Only the last ${MAX_OPERATIONS} operations of the proof are drawn${keptOperations.length > MAX_OPERATIONS ? ', and those that the explanation cites' : ''}. The verdict's JSON lists all.`,
        ]
      : []),
  ].join(' ');
  return {
    key: key.key,
    of: key.invoked ?? key.operations,
    size: sizeOf(sorted),
    minimal,
    blocked,
    operations: keptOperations.map(toPageOperation),
    ...(start !== '' && { start }),
    orders: model === undefined || start !== '' ? [] : buildLinearizationOrders(key.counterexample, model),
  };
}

function sessionCounterexampleOf(checks: RunVerdict['checks'], nth: number): Counterexample | undefined {
  const details = sessionViolationOf(checks);
  const proof = details?.proofs[nth];
  if (details === undefined || proof === undefined) return undefined;

  return {
    key: '',
    of: details.invoked ?? details.operations,
    size: sizeOf(proof.operations),
    minimal: false,
    blocked: proof.blocked,
    operations: proof.operations.slice(-MAX_OPERATIONS).map(toPageOperation),
    orders: [],
    proof: { kind: proof.kind, sentences: proof.sentences.map(truncateText) },
  };
}

function sizeOf(operations: readonly DrawnOperation[]): Counterexample['size'] {
  return {
    operations: operations.length,
    context: operations.filter(({ needed }) => !needed).map(({ invoke }) => invoke),
  };
}

function toPageOperation(operation: DrawnOperation): Operation {
  const { invoke, complete, process, description, node, invoked, completed, needed } = operation;
  return {
    id: invoke,
    end: complete,
    process: String(process),
    text: truncateText(description),
    needed,
    node,
    from: invoked / 1e6,
    until: completed === null || complete === null ? null : completed / 1e6,
  };
}

/** Returns the model that the run's operations were checked against, according to its plan. */
export async function modelOf(folder: RunFolder): Promise<Model | undefined> {
  if (!existsSync(folder.plan)) return undefined;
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
