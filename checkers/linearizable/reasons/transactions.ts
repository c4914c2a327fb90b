/** Finds a transaction's impossible reads, first for each register alone and then across registers. */
import { isObject } from '../../../history/json.ts';
import { formatValue } from '../../../history/notation.ts';
import type { Json } from '../../../history/op.ts';
import { stepsOf, type Step } from '../../../history/steps.ts';
import { isSameValue } from '../../identity.ts';
import { latestCompletionIndex, mayTakeEffect, type ObservedOperation } from '../../observed.ts';
import { argument, type Argument, type Subject } from './reason.ts';
import { ofObservation } from './registers.ts';
import { accessesOf, possibleWriters, type Versions } from './versions.ts';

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

/** Returns a register's initial value: null if the initial state does not list it, undefined if that is not an object. */
function initialOf(register: string, { initialValue: initial }: Subject): Json | undefined {
  if (initial === undefined || !isObject(initial)) return undefined;
  return Object.hasOwn(initial, register) ? initial[register] : null;
}

export function ofTransaction(subject: Subject): Argument | undefined {
  const { failing, operations } = subject;
  const all = new Map(operations.map((operation) => [operation, registersOf(operation)]));
  const { reads, inconsistentRead } = all.get(failing)!;
  if (inconsistentRead) {
    const { register, writtenValue: written, readValue: value } = inconsistentRead;
    return argument('own write not seen', { is: 'own write', value, register, written });
  }
  const versionsOf = (register: string): Versions => ({
    changes: accessesOf(operations, (one) => all.get(one)!.writes.get(register)),
    observations: accessesOf(operations, (one) => all.get(one)!.reads.get(register)),
    initialValue: initialOf(register, subject),
  });

  // Try null reads last, because null can also mean that the register was not read.
  const seen = [...reads].sort(([, a], [, b]) => Number(a === null) - Number(b === null));
  for (const [register, value] of seen) {
    const found = ofObservation(value, versionsOf(register), { ...subject, otherKey: undefined });
    if (found === undefined) continue;
    const isIntermediate =
      found.pattern === 'phantom value' &&
      all
        .values()
        .some((one) => one.replacedWrites.some(([at, to]) => at === register && isSameValue(to, value)));
    const claims = isIntermediate ? [{ is: 'intermediate' } as const] : found.claims;
    return argument(found.pattern, { is: 'of register', value, register }, ...claims);
  }

  // A fractured read has one write of a transaction, but an older value in place of another write.
  for (const [register, value] of seen) {
    const initial = initialOf(register, subject);
    const [writer, ...others] = possibleWriters(value, versionsOf(register), failing);
    if (!writer || others.length > 0 || initial === undefined || isSameValue(value, initial)) continue;
    for (const [other, old] of seen) {
      const written = all.get(writer)!.writes.get(other);
      if (other === register || written === undefined || isSameValue(written, old)) continue;
      if (latestCompletionIndex(possibleWriters(old, versionsOf(other), failing)) >= writer.op) continue;
      const writes = { seen: [register, value], missed: [other, written] } as const;
      return argument('fractured read', { is: 'fractured', by: writer.op, ...writes, value: old });
    }
  }
  return undefined;
}

/** Detects that two transactions replaced the same value, which was stored only once. */
export function lostUpdate(subject: Subject): Argument | undefined {
  const { failing, operations } = subject;
  for (const [register, value] of registersOf(failing).reads) {
    const isIt = (one: Json | undefined): boolean => one !== undefined && isSameValue(one, value);
    const replaces = (operation: ObservedOperation): boolean => {
      const { reads, writes } = registersOf(operation);
      return isIt(reads.get(register)) && writes.has(register) && !isIt(writes.get(register));
    };
    const initial = initialOf(register, subject);
    if (initial === undefined || !replaces(failing)) continue;
    const rival = operations.find((one) => one.isInProof && one !== failing && replaces(one));
    const stores = operations.filter(
      (one) => mayTakeEffect(one) && isIt(registersOf(one).writes.get(register)),
    );
    if (rival && stores.length + Number(isIt(initial)) <= 1)
      return argument('lost update', { is: 'replaced twice', value, register, by: rival.op });
  }
  return undefined;
}

function registersOf({ f, key, value, result, outcome }: ObservedOperation): AccessesByRegister {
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
