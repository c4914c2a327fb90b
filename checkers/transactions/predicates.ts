/**
 * Transactions with predicates: `["insert", group, row]`, `["select", group, rows]` and `["select", [group, low, high], rows]`.
 * They are checked as transactions on lists. Each row is a list of at most one element, and a select reads every row that
 * could match its predicate, including the rows that are absent.
 */
import { isList } from '../../history/json.ts';
import type { Json, Op } from '../../history/op.ts';
import type { PairingEvent } from '../pairing.ts';
import { keyOf, parseRawSteps, MalformedTransactionError, type RawStep } from './steps.ts';

/** The most reads that selects may be expanded to. */
const MAX_READS = 20_000_000;

/** `isOutside` marks a row that a select returned although the row does not match. */
export type Row = readonly [group: string, row: number, isOutside?: true];

export function parseRowKey(key: string): Row {
  return JSON.parse(key) as Row;
}

export function hasPredicates(value: Json | undefined): boolean {
  return (
    isList(value) &&
    value.some((step) => isList(step) && ['insert', 'select'].includes(getStepFunctionName(step)))
  );
}

export class PredicateHistory {
  readonly #ops: PairingEvent[] = [];
  /** By the index of an invocation: its completion, if the transaction committed. */
  readonly #commits = new Map<number, Op>();
  readonly #invocations = new Map<number, Op>();
  readonly #groups = new Map<string, Set<number>>();

  push(pairingEvent: PairingEvent): void {
    const { invocation } = pairingEvent;
    this.#ops.push(pairingEvent);
    if (pairingEvent.kind !== 'invoked') {
      if (pairingEvent.completion.type === 'ok') this.#commit(invocation, pairingEvent.completion);
      return;
    }
    this.#invocations.set(invocation.index, invocation);
    for (const { isInsert, group, value } of parseSteps(invocation)) {
      if (!isInsert) continue;
      const rows = this.#groups.get(group) ?? new Set();
      if (typeof value !== 'number' || rows.has(value))
        throw new MalformedTransactionError(
          `op ${invocation.index}: each row of ${group} must be a number that is inserted only once`,
        );
      this.#groups.set(group, rows.add(value));
    }
  }

  /** Yields the ops so far as transactions on lists. */
  *expandedEvents(): Generator<PairingEvent> {
    let reads = 0;
    const open = new Map<number, Json>();
    for (const paired of this.#ops) {
      const { index } = paired.invocation;
      if (paired.kind !== 'invoked') {
        yield { ...paired, completion: { ...paired.completion, value: open.get(index)! } };
        open.delete(index);
        continue;
      }
      const commit = this.#commits.get(index);
      const value = parseSteps(commit ?? paired.invocation).flatMap((step) =>
        this.#expandStep(step, commit !== undefined),
      );
      if ((reads += value.length) > MAX_READS)
        throw new MalformedTransactionError(
          'the selects match too many rows to check; use more groups with fewer rows',
        );
      open.set(index, value);
      yield { ...paired, invocation: { ...paired.invocation, value } };
    }
  }

  /** Describes the steps of the transaction that was invoked at `index`. */
  stepsText(index: number): string {
    const commit = this.#commits.get(index);
    const texts = parseSteps(commit ?? this.#invocations.get(index)!).map(
      ({ isInsert, group, low, high, value }) => {
        if (isInsert) return `insert ${String(value)} into ${group}`;
        const range = low === -Infinity ? '' : ` from ${low} to ${high}`;
        return `select ${group}${range}${commit === undefined ? '' : ` → [${castToRowList(value).join(' ')}]`}`;
      },
    );
    return texts.join(', ');
  }

  #commit(invocation: Op, completion: Op): void {
    const shapeOf = (op: Op): string =>
      JSON.stringify(parseSteps(op).map((step) => ({ ...step, value: step.isInsert && step.value })));
    if (shapeOf(invocation) !== shapeOf(completion))
      throw new MalformedTransactionError(
        `op ${completion.index}: its steps differ from those of op ${invocation.index}, which it completes`,
      );
    for (const { isInsert, value } of parseSteps(completion)) {
      if (isInsert || value === null || (isList(value) && value.every((row) => typeof row === 'number')))
        continue;
      throw new MalformedTransactionError(
        `op ${completion.index}: expected a list of row numbers, but found ${JSON.stringify(value)}`,
      );
    }
    this.#commits.set(invocation.index, completion);
  }

  #expandStep({ isInsert, group, low, high, value }: PredicateStep, isCommitted: boolean): readonly Json[] {
    if (isInsert) return [['append', JSON.stringify([group, value]), value]];
    if (!isCommitted) return [];
    const matches = (row: number): boolean => row >= low && row <= high;
    const lists = new Map(
      [...(this.#groups.get(group) ?? [])].filter(matches).map((row) => [row, [] as number[]]),
    );
    for (const row of castToRowList(value)) lists.getOrInsert(row, []).push(row);
    // List absent rows first. A select reads all rows at once, so an absent row must not appear to be read after a
    // present row.
    return [...lists]
      .sort(([, a], [, b]) => a.length - b.length)
      .map(([row, list]) => ['r', JSON.stringify(matches(row) ? [group, row] : [group, row, true]), list]);
  }
}

interface PredicateStep {
  readonly isInsert: boolean;
  readonly group: string;
  readonly low: number;
  readonly high: number;
  readonly value: Json;
}

function getStepFunctionName(step: RawStep): string {
  return keyOf([null, step[0] ?? null]);
}

function castToRowList(value: Json): readonly number[] {
  return (value ?? []) as readonly number[];
}

function parseSteps({ index, value }: Op): readonly PredicateStep[] {
  return parseRawSteps(index, value).map((step) => {
    const name = isList(step) && step.length > 1 ? getStepFunctionName(step) : undefined;
    const target = name === undefined ? null : step[1]!;
    const [group, low, high] = name === 'select' && isList(target) ? target : [target, -Infinity, Infinity];
    if ((name !== 'insert' && name !== 'select') || typeof low !== 'number' || typeof high !== 'number') {
      const expected =
        '["insert", group, row], ["select", group, rows] or ["select", [group, low, high], rows]';
      throw new MalformedTransactionError(
        `op ${index}: expected ${expected}, but found ${JSON.stringify(step)}`,
      );
    }
    return { isInsert: name === 'insert', group: keyOf([null, group!]), low, high, value: step[2] ?? null };
  });
}
