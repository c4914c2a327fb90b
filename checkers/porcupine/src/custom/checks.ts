/**
 * The package's entry points. Those in `check.ts` and `online/` trust their model. These first validate a custom model,
 * split the history as it says, and withhold a verdict that rests on a defect in it.
 */
import { isOutOfBudget } from '../budget.ts';
import * as trusting from '../check.ts';
import { findMisplacedOutput, toOperations, validateOperations, withIds, type Event } from '../events.ts';
import type { GivenOperation, GivenOperations, Model, Partition } from '../model.ts';
import { models } from '../models/models.ts';
import { online as trustingOnline, type OnlineChecker } from '../online/online.ts';
import type { OnlineOptions } from '../online/result.ts';
import type { Recording } from '../recording.ts';
import type { CheckedHistory, CheckOptions } from '../result.ts';
import { operationsToArray } from '../split.ts';
import { ModelAudit } from './audit.ts';
import {
  labelOfKey,
  mapModel,
  splitByModel,
  splittersOf,
  validateMembers,
  withProvenHints,
} from './members.ts';

/**
 * Checks whether the history is linearizable: whether a correct object could have returned these outputs, with each
 * operation taking effect at one instant between its call and its return.
 *
 * Throws `MalformedHistory` if the input is not a well-formed history, and `TypeError` for a member of the model that
 * cannot take effect. A failed search or a defective `step` gives the verdict `unknown`.
 *
 * @example
 * const { verdict } = checkOperations(register(), [
 *   { input: { f: 'write', value: 1 }, output: {}, call: 0, return: 10 },
 *   { input: { f: 'read' }, output: { value: 1 }, call: 5, return: 15 },
 * ]);
 */
export function checkOperations<S, I, O>(
  givenModel: Model<S, I, O>,
  given: GivenOperations<I, O>,
  options: CheckOptions = {},
): CheckedHistory {
  const model = withProvenHints(givenModel);
  const operations = withIds(
    Array.isArray(given) ? allowExtraResults(model, given as GivenOperation<I, O>[]) : given,
  );
  if (isBuiltIn(model)) return trusting.checkOperations(model, operations, options);
  validateMembers(model);
  validateOperations(operations);
  return checkCustom(
    model,
    splitByModel(model, [{ label: '', operations: operationsToArray(operations) }]),
    options,
  );
}

/** Checks a history of call and return events in time order, like `checkOperations`. */
export function checkEvents<S, I, O>(
  model: Model<S, I, O>,
  events: readonly Event<I, O>[],
  options: CheckOptions = {},
): CheckedHistory {
  return checkOperations(model, toOperations(events), options);
}

/** Checks a history that is already partitioned, like `checkOperations`. Small partitions are checked first. */
export function checkPartitions<S, I, O>(
  givenModel: Model<S, I, O>,
  given: readonly { readonly label: string; readonly operations: readonly GivenOperation<I, O>[] }[],
  options: CheckOptions = {},
): CheckedHistory {
  const model = withProvenHints(givenModel);
  const partitions = given.map(({ label, operations }) => ({
    label,
    operations: operationsToArray(withIds(allowExtraResults(model, operations))),
  }));
  if (isBuiltIn(model)) return trusting.checkPartitions(model, partitions, options);
  validateMembers(model);
  return checkCustom(model, splitByModel(model, partitions), options);
}

/** Checks the operations of a `Recording`, like `checkOperations`. */
export function checkRecording<S, I, O>(
  recording: Recording<S, I, O>,
  options: CheckOptions = {},
): CheckedHistory {
  const { model } = recording;
  if (isBuiltIn(model)) return trusting.checkRecording(recording, options);
  validateMembers(model);
  const { partition } = splittersOf(model);
  if (partition === undefined && options.audit === false) return trusting.checkRecording(recording, options);

  // The recording has applied `keyOf`, or the caller's labels in its place.
  const partitioner = { name: model.name, ...(partition && { partition }) };
  return checkCustom(model, splitByModel(partitioner, recording.partitions), options);
}

const takesOutput = ({ step }: { readonly step: { readonly length: number } }): boolean => step.length !== 2;

/** A field such as `response: 'OK'` is no misplaced output if the model has no use for one, or if the audit notices the lack. */
function allowExtraResults<S, I, O>(
  model: Model<S, I, O>,
  operations: readonly GivenOperation<I, O>[],
): readonly GivenOperation<I, O>[] {
  if (!operations.some(findMisplacedOutput)) return operations;

  const isAudited = !isBuiltIn(model) && operations.some(({ output }) => output !== undefined);
  return operations.map((operation) =>
    isAudited || !takesOutput(model) || model.effect?.(operation.input, undefined)?.kind === 'write'
      ? { ...operation, output: operation.output }
      : operation,
  );
}

function checkCustom<S, I, O>(
  model: Model<S, I, O>,
  partitions: readonly Partition<I, O>[],
  options: CheckOptions,
): CheckedHistory {
  if (options.audit === false) return trusting.checkPartitions(model, partitions, options);
  const audit = new ModelAudit(model);
  const checked = trusting.checkPartitions(watched(model, audit), partitions, options);
  if (options.signal?.aborted) return checked;

  const failed = new Set(
    checked.partitions.flatMap(({ verdict, label }) => (verdict === 'valid' ? [] : label)),
  );
  const failedFirst = partitions.toSorted(
    (a, b) => Number(failed.has(b.label)) - Number(failed.has(a.label)),
  );
  for (const { label, operations } of failedFirst) {
    for (const { input, output, return: end } of operations.toSorted((a, b) => a.return - b.return || 0))
      audit.add({ label, input, output }, end !== Infinity);
  }
  const message =
    audit.findDefect(checked.verdict, options.timeout) ??
    (checked.verdict === 'unknown' ? audit.unknownOutputDefect : undefined) ??
    (checked.verdict === 'valid' ? audit.findUnjudgedResults(options.timeout) : undefined);
  if (message === undefined) return checked;

  return {
    ...checked,
    verdict: 'unknown',
    partitions: checked.partitions.map(({ label, operations, algorithm, elapsed }) => ({
      label,
      operations,
      algorithm,
      elapsed,
      verdict: 'unknown',
      reason: { kind: 'model', message, explained: 0, completions: operations, costly: [] },
    })),
  };
}

/**
 * Creates a checker that takes events as they happen. Throws `TypeError` if the model has `partition` but no `keyOf`.
 *
 * @example
 * const checker = online(register());
 * checker.push({ kind: 'call', id: 0, process: 0, input: { f: 'read' } });
 * const violation = checker.push({ kind: 'return', id: 0, output: { value: 1 } });
 */
export function online<S, I, O>(
  givenModel: Model<S, I, O>,
  options: OnlineOptions = {},
): OnlineChecker<I, O> {
  const model = withProvenHints(givenModel);
  if (isBuiltIn(model)) return trustingOnline(model, options);
  validateMembers(model);
  if (options.audit === false) return trustingOnline(model, options);

  const audit = new ModelAudit(model, { keepsOperations: false });
  const checker = trustingOnline(watched(model, audit), options);
  const inputs = new Map<number, I>();
  let defect: string | undefined;

  return {
    push(event) {
      if (defect !== undefined) return undefined;
      if (event.kind === 'call') inputs.set(event.id, event.input);
      else if (inputs.has(event.id)) {
        const input = inputs.get(event.id) as I;
        const output = event.kind === 'return' ? event.output : undefined;
        if (event.kind !== 'fail')
          audit.add({ label: labelOfKey(model.keyOf?.(input)), input, output }, event.kind === 'return');
        inputs.delete(event.id);
      }

      try {
        const violation = checker.push(
          event.kind === 'return' && !takesOutput(model)
            ? ({ output: undefined, ...(event as object) } as Event<I, O>)
            : event,
        );
        if (violation !== undefined) defect = audit.findDefect('invalid');
        return defect === undefined ? violation : undefined;
      } catch (error) {
        // A rejection that is taken for a state often makes the next step throw.
        defect = audit.findDefect('unknown') ?? audit.unknownOutputDefect;
        if (defect === undefined) throw error;
        return undefined;
      }
    },
    verdict() {
      const { verdict, keys } = checker.verdict();
      if (audit.hasNewEvidence) defect ??= audit.findDefect(verdict);
      const message = defect ?? (verdict === 'valid' ? audit.findUnjudgedResults() : undefined);
      if (message === undefined) return { verdict, keys };
      const reason = { kind: 'model', message, costly: [] } as const;
      return {
        verdict: 'unknown',
        keys: keys.map(({ key }) => ({ key, verdict: 'unknown', explained: 0, reason })),
      };
    },
    held: () => checker.held(),
  };
}

function watched<S, I, O>(model: Model<S, I, O>, audit: ModelAudit<S, I, O>): Model<S, I, O> {
  return {
    ...mapModel(model),
    step(state, input, output) {
      try {
        const next = model.step(state, input, output);
        audit.observe(state, input, output, next);
        return next;
      } catch (error) {
        if (output === undefined && !isOutOfBudget(error)) audit.errorOfUnknownOutput ??= String(error);
        throw error;
      }
    },
  };
}

const builtInSources = new Map<string, string>();

/** A custom model may have a built-in one's name, or be a copy with other members, so the code is compared. */
export function isBuiltIn(model: Pick<Model<never, never, never>, 'name'>): boolean {
  const { name } = model;
  if (!Object.hasOwn(models, name)) return false;
  const sourceOf = ({ step, keyOf, partition }: Partial<Model>): string => [step, keyOf, partition].join();
  if (!builtInSources.has(name)) builtInSources.set(name, sourceOf(models[name]!.make()));
  return sourceOf(model) === builtInSources.get(name);
}
