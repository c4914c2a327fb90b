/** Explains a transaction's impossible reads, first for each register alone and then across registers. */
import { formatValue } from '../../../../history/notation.ts';
import { isObject } from '../../../../history/json.ts';
import type { Json } from '../../../../history/op.ts';
import { stepsOf, type Step } from '../../../../history/steps.ts';
import type { ViolationInput } from '../object-context.ts';
import { latestCompletionIndex, mayTakeEffect, type ObservedOperation } from '../operation.ts';
import { explainObservation } from './registers.ts';
import { describeOperation, type ViolationText } from '../phrases.ts';
import { isSameValue, displayValue } from '../value.ts';
import { possibleWriters, type Versions } from '../versions.ts';

/** A transaction's accesses, by register. */
interface AccessesByRegister {
  /** External reads: the first value read from each register that the transaction had not yet written. */
  readonly reads: ReadonlyMap<string, Json>;
  /** The last value written to each register. */
  readonly writes: ReadonlyMap<string, Json>;
  /** The writes that a later write of the same transaction replaced, and that no other transaction may see. */
  readonly replacedWrites: readonly (readonly [register: string, value: Json])[];
  /** The first read that contradicts the transaction's own earlier write. */
  readonly inconsistentRead:
    | { readonly register: string; readonly writtenValue: Json; readonly readValue: Json }
    | undefined;
}

/** Returns a register's initial value: null if `initial` does not list it, undefined if `initial` is not an object. */
function initialOf(register: string, { initialValue: initial }: ViolationInput['context']): Json | undefined {
  if (initial === undefined || !isObject(initial)) return undefined;
  return Object.hasOwn(initial, register) ? initial[register] : null;
}

export function explainTransaction({
  failingOperation,
  operations,
  context,
}: ViolationInput): ViolationText | undefined {
  const all = new Map(operations.map((operation) => [operation, accessesOf(operation)]));
  const { reads, inconsistentRead } = all.get(failingOperation)!;
  if (inconsistentRead !== undefined) {
    const sentence = `The transaction wrote ${displayValue(inconsistentRead.writtenValue)} to ${displayValue(inconsistentRead.register)}, and then read ${displayValue(inconsistentRead.readValue)} from it.`;
    return { pattern: 'own write not seen', sentences: [sentence] };
  }
  const versionsOf = (register: string): Versions => ({
    changes: operations.flatMap((operation) =>
      lookUpRegisterValue(all.get(operation)!.writes, register).map((to) => ({ operation, newValue: to })),
    ),
    observations: operations.flatMap((operation) =>
      operation.outcome === 'ok'
        ? lookUpRegisterValue(all.get(operation)!.reads, register).map((readValue) => ({
            operation,
            observedValue: readValue,
          }))
        : [],
    ),
    initialValue: initialOf(register, context),
  });
  // Try null reads last, because null can also mean that the register was not read.
  const seen = [...reads].sort(([, a], [, b]) => Number(a === null) - Number(b === null));
  for (const [register, readValue] of seen) {
    const finding = explainObservation(
      { operation: failingOperation, observedValue: readValue },
      versionsOf(register),
      context,
    );
    if (finding === undefined) continue;
    const isReplaced = all
      .values()
      .some(({ replacedWrites }) =>
        replacedWrites.some(([at, value]) => at === register && isSameValue(value, readValue)),
      );
    const [first, ...rest] =
      finding.pattern === 'phantom value' && isReplaced
        ? ['Each transaction that wrote this value there replaced it before it ended.']
        : finding.sentences;
    return {
      pattern: finding.pattern,
      sentences: [`It read ${displayValue(readValue)} from ${displayValue(register)}. ${first}`, ...rest],
    };
  }
  return explainFracturedRead(failingOperation, seen, versionsOf, all);
}

/** Detects that two transactions replaced the same value, which was stored only once. */
export function explainLostUpdate({
  failingOperation,
  operations,
  context,
}: ViolationInput): ViolationText | undefined {
  const replaces = (operation: ObservedOperation, register: string, value: Json): boolean => {
    const { reads, writes } = accessesOf(operation);
    return (
      reads.has(register) &&
      isSameValue(reads.get(register)!, value) &&
      writes.has(register) &&
      !isSameValue(writes.get(register)!, value)
    );
  };
  for (const [register, value] of accessesOf(failingOperation).reads) {
    const initial = initialOf(register, context);
    if (initial === undefined || !replaces(failingOperation, register, value)) continue;
    const rival = operations.find(
      (one) => one.isInProof && one !== failingOperation && replaces(one, register, value),
    );
    const stores = (one: ObservedOperation): boolean =>
      mayTakeEffect(one) &&
      lookUpRegisterValue(accessesOf(one).writes, register).some((to) => isSameValue(to, value));
    if (rival === undefined || operations.filter(stores).length + Number(isSameValue(initial, value)) > 1)
      continue;
    return {
      pattern: 'lost update',
      sentences: [
        `It read ${displayValue(value)} from ${displayValue(register)} and replaced it, and so did ${describeOperation(rival)}. That value was stored only once, so one update is lost.`,
      ],
    };
  }
  return undefined;
}

/** Detects a fractured read: `failingOperation` saw one write of a transaction, but an older value in place of another write. */
function explainFracturedRead(
  failingOperation: ObservedOperation,
  seen: readonly (readonly [string, Json])[],
  versionsOf: (register: string) => Versions,
  all: ReadonlyMap<ObservedOperation, AccessesByRegister>,
): ViolationText | undefined {
  for (const [register, readValue] of seen) {
    const versions = versionsOf(register);
    const makers = possibleWriters(readValue, versions, failingOperation);
    const [maker] = makers;
    if (
      makers.length !== 1 ||
      versions.initialValue === undefined ||
      isSameValue(readValue, versions.initialValue)
    )
      continue;
    for (const [other, found] of seen) {
      const [writtenValue] = lookUpRegisterValue(all.get(maker!.operation)!.writes, other);
      if (other === register || writtenValue === undefined || isSameValue(writtenValue, found)) continue;
      const older = possibleWriters(found, versionsOf(other), failingOperation).map(
        ({ operation }) => operation,
      );
      if (latestCompletionIndex(older) >= maker!.operation.op) continue;
      return {
        pattern: 'fractured read',
        sentences: [
          `It saw only part of ${describeOperation(maker!.operation)}, which wrote ${displayValue(readValue)} to ${displayValue(register)} and ${displayValue(writtenValue)} to ${displayValue(other)}: from ${displayValue(other)} it read an older value (${displayValue(found)}).`,
        ],
      };
    }
  }
  return undefined;
}

function lookUpRegisterValue(values: ReadonlyMap<string, Json>, register: string): readonly Json[] {
  const value = values.get(register);
  return value === undefined ? [] : [value];
}

function accessesOf({ f, key, value, result, outcome }: ObservedOperation): AccessesByRegister {
  const reads = new Map<string, Json>();
  const writes = new Map<string, Json>();
  const replacedWrites: [string, Json][] = [];
  let inconsistentRead: AccessesByRegister['inconsistentRead'];
  const read = (register: string, readValue: Json): void => {
    const writtenValue = writes.get(register);
    if (writtenValue === undefined) {
      if (!reads.has(register)) reads.set(register, readValue);
    } else if (!isSameValue(writtenValue, readValue))
      inconsistentRead ??= { register, writtenValue, readValue };
  };
  const isAnswered = outcome === 'ok';
  const steps = (isAnswered ? parseAccessSteps(result) : undefined) ?? parseAccessSteps(value);
  if (key !== undefined && f === 'read') read(key, result);
  else if (key !== undefined && f === 'write') writes.set(key, value);
  else {
    for (const step of steps ?? splitIntoRegisterSteps(f, isAnswered && f === 'read' ? result : value)) {
      const register = formatRegisterName(step.key);
      if (step.f === 'write') {
        if (writes.has(register)) replacedWrites.push([register, writes.get(register)!]);
        writes.set(register, step.value);
      } else if (isAnswered) read(register, step.value);
    }
  }
  return { reads, writes, replacedWrites, inconsistentRead };
}

/** Returns the steps of a transaction that only reads and writes, or undefined for any other value. */
function parseAccessSteps(value: Json): readonly Step[] | undefined {
  const steps = stepsOf(value);
  return steps?.every(({ f }) => f === 'read' || f === 'write') ? steps : undefined;
}

/** Converts the value of a multi-register read or write to one step per register. */
function splitIntoRegisterSteps(f: string, value: Json): readonly Step[] {
  if (!isObject(value)) return [];
  const kind = f === 'write' ? 'write' : 'read';
  return Object.entries(value).map(([key, memberValue]): Step => ({ f: kind, key, value: memberValue }));
}

function formatRegisterName(register: Json): string {
  return typeof register === 'string' ? register : formatValue(register);
}
