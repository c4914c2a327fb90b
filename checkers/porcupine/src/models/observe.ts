/** Helpers shared by the models: the result type, the effects of reads and compare-and-sets, and formatting. */
import { ILLEGAL, type Effect, type Illegal, type Operation, type Partition } from '../model.ts';
import { describeValue, type Value } from './value.ts';

export interface Answer {
  /** The value that a read returned. */
  readonly value?: Value;
  /**
   * False if the object refused the operation because of its state (a compare-and-set found another value, a queue was
   * empty, a lock was held). A refusal observes the state and does not change it.
   */
  readonly ok?: boolean;
}

export function effectOfRead<S>(toState: (value: Value) => S, answer: Answer | undefined): Effect<S> {
  return answer === undefined ? { kind: 'noop' } : { kind: 'read', state: toState(answer.value ?? null) };
}

export function effectOfCas<S>(from: S, to: S, answer: Answer | undefined): Effect<S> {
  if (answer?.ok === undefined) return { kind: 'attempt', from, to };
  return answer.ok ? { kind: 'cas', from, to } : { kind: 'reject', state: from };
}

export function keyOf({ key }: { readonly key?: string }): string {
  return key ?? '';
}

/** Steps a conditional operation that leads from the current state `from` to `to` if its precondition `is` holds. */
export function conditionalStep<S>(from: S, to: S, is: boolean, answer: Answer | undefined): S | Illegal {
  if (answer?.ok === false) return is ? ILLEGAL : from;
  if (is) return to;
  return answer === undefined ? from : ILLEGAL;
}

/** Returns the effect of a change that is legal only in `from`. Any result except `ok: false` counts as success. */
export function effectOfChange<S>(from: S, to: S, answer: Answer | undefined): Effect<S> {
  if (answer === undefined) return { kind: 'attempt', from, to };
  return answer.ok === false ? { kind: 'reject', state: from } : { kind: 'cas', from, to };
}

/** Returns the element removed from a container, or null if the container was empty. */
export function removedElement(answer: Answer): Value {
  return answer.ok === false ? null : (answer.value ?? null);
}

/** Partitions a history by key, treating keys as independent objects. */
export function partitionByKey<I extends { readonly key?: string }, O>(
  history: readonly Operation<I, O>[],
): readonly Partition<I, O>[] {
  const keys = new Map<string, Operation<I, O>[]>();
  for (const operation of history) {
    const key = keyOf(operation.input);
    const others = keys.get(key);
    if (others) others.push(operation);
    else keys.set(key, [operation]);
  }
  return [...keys].map(([label, operations]) => ({ label, operations }));
}

/** Formats an operation: `put x 3 → ok`, `get x → 3`, `cas x 3 4 → mismatch`, or `→ ?` if the result is unknown. */
export function describeCall(
  input: { readonly f: string; readonly key?: string; readonly value?: Value },
  answer: Answer | undefined,
  isRead: boolean,
): string {
  const args =
    input.value === undefined ? [] : input.f === 'cas' ? (input.value as readonly Value[]) : [input.value];
  const callWords = [
    input.f,
    ...(input.key === undefined ? [] : [input.key]),
    ...args.map(describeValue),
  ].join(' ');
  if (answer === undefined) return `${callWords} → ?`;
  if (isRead) return `${callWords} → ${describeValue(answer.value ?? null)}`;
  return answer.ok === false ? `${callWords} → mismatch` : `${callWords} → ok`;
}

/** Like `describeCall`, but with a model-specific word for a refusal: `dequeue → empty`. */
export function describeStep(
  { f, key, value }: { readonly f: string; readonly key?: string; readonly value?: Value },
  answer: Answer | undefined,
  refusal: string,
): string {
  const callWords = [
    f,
    ...(key === undefined ? [] : [key]),
    ...(value === undefined ? [] : [describeValue(value)]),
  ];
  return `${callWords.join(' ')} → ${describeAnswer(answer, refusal)}`;
}

function describeAnswer(answer: Answer | undefined, refusal: string): string {
  if (answer === undefined) return '?';
  if (answer.ok === false) return refusal;
  return answer.value === undefined ? 'ok' : describeValue(answer.value);
}
