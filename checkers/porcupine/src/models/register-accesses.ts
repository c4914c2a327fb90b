/** Converts each form of operation that `multi-register.ts` accepts to a list of reads and writes. */
import type { Answer } from './observe.ts';
import { describeValue, isList, type Value } from './value.ts';

export interface MultiRegisterInput {
  readonly f: 'txn' | 'read' | 'write';
  readonly key?: string;
  readonly value?: Value;
}

/** One access to one register. `observedValue` is undefined if the result is unknown. */
export type RegisterAccess =
  | { readonly f: 'read'; readonly key: string; readonly observedValue: Value | undefined }
  | { readonly f: 'write'; readonly key: string; readonly value: Value };

export function accessesOf(input: MultiRegisterInput, output: Answer | undefined): readonly RegisterAccess[] {
  const { f, key, value = null } = input;
  const answer = output?.value;
  if (f !== 'txn' && f !== 'read' && f !== 'write') throw unsupportedOperationError(input);
  if (key !== undefined && f === 'read') return [{ f, key, observedValue: output && (answer ?? null) }];
  if (key !== undefined && f === 'write') return [{ f, key, value }];
  const requestedSteps = parseMicroOps(value);
  if (requestedSteps !== undefined && (f === 'txn' || requestedSteps.length > 0))
    return transactionAccesses(requestedSteps, input, output);
  if (f === 'write' && isRecord(value)) {
    return Object.entries(value).map(([register, written]) => ({ f, key: register, value: written }));
  }
  if (f !== 'read') throw unsupportedOperationError(input);
  return readAccesses(value, input, output);
}

/**
 * Returns the accesses of a transaction. The result repeats the steps with read values filled in. If the result has no
 * value, the read values come from the argument, in which null means unknown.
 */
function transactionAccesses(
  requestedSteps: readonly MicroOp[],
  input: MultiRegisterInput,
  output: Answer | undefined,
): readonly RegisterAccess[] {
  const answer = output?.value ?? undefined;
  const answered = answer === undefined ? undefined : parseMicroOps(answer);
  if (answer !== undefined && answered?.length !== requestedSteps.length)
    throw unsupportedOperationError(input, answer);
  return requestedSteps.map(({ f, key, value }, i): RegisterAccess => {
    const answeredStep = answered?.[i];
    if (answeredStep !== undefined && (answeredStep.f !== f || answeredStep.key !== key))
      throw unsupportedOperationError(input, answer);
    if (f === 'write') return { f, key, value };
    if (answeredStep !== undefined) return { f, key, observedValue: answeredStep.value };
    return { f, key, observedValue: output && (value ?? undefined) };
  });
}

/** Returns the accesses of a multi-key read. A requested register that is missing from the result held null. */
function readAccesses(
  argument: Value,
  input: MultiRegisterInput,
  output: Answer | undefined,
): readonly RegisterAccess[] {
  const names = isList(argument)
    ? argument.map(stringifyKey)
    : isRecord(argument)
      ? Object.keys(argument)
      : [];
  const answer = output?.value ?? undefined;
  if (answer === undefined) {
    const repeated = output !== undefined && isRecord(argument) ? argument : {};
    return names.map((key) => ({ f: 'read', key, observedValue: repeated[key] ?? undefined }));
  }
  if (!isRecord(answer)) throw unsupportedOperationError(input, answer);
  const all = new Set([...names, ...Object.keys(answer)]);
  return [...all].map((key) => ({ f: 'read', key, observedValue: answer[key] ?? null }));
}

interface MicroOp {
  readonly f: 'read' | 'write';
  readonly key: string;
  readonly value: Value;
}

const MICRO_OP_ALIASES: ReadonlyMap<Value, MicroOp['f']> = new Map([
  ['r', 'read'],
  ['read', 'read'],
  ['w', 'write'],
  ['write', 'write'],
]);

/** Parses a list of steps. Returns undefined if the value is not such a list. */
function parseMicroOps(value: Value): readonly MicroOp[] | undefined {
  if (!isList(value)) return undefined;
  const found: MicroOp[] = [];
  for (const step of value) {
    if (!isList(step)) return undefined;
    const f = MICRO_OP_ALIASES.get(step[0] ?? null);
    if (f === undefined || step[1] === undefined) return undefined;
    found.push({ f, key: stringifyKey(step[1]), value: step[2] ?? null });
  }
  return found;
}

function isRecord(value: Value): value is { readonly [name: string]: Value } {
  return typeof value === 'object' && value !== null && !isList(value);
}

function stringifyKey(key: Value): string {
  return typeof key === 'object' ? describeValue(key) : String(key);
}

function unsupportedOperationError(input: MultiRegisterInput, answer?: Value): TypeError {
  const answered = answer === undefined ? '' : ` answered ${JSON.stringify(answer)}`;
  return new TypeError(`a multi-register has no operation ${JSON.stringify(input)}${answered}`);
}
