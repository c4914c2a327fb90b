/** Matches the rows of a history against a filter. */
import type { Op, ProcessId } from '../../../../../history/op.ts';
import { findClosestWord } from '../../../../../platform/text/nearest.ts';
import type { FilterField, Filter, FilterProblem, FilterTerm } from './filter.ts';
import type { Row } from './rows.ts';
import { createActivityTest, type FaultWindow } from '../windows.ts';
import { wildcardSource } from '../../../../../history/wildcard.ts';

/** Rows must be passed in order, because a completion without a key inherits the key of its invocation. */
export class Matcher {
  readonly #predicates: readonly ((op: Op) => boolean)[];
  readonly #searchTexts: readonly string[];
  /** The key of each process's latest invocation. */
  readonly #keysByProcess = new Map<ProcessId, string>();
  readonly #needsKeys: boolean;

  /** `windows` must contain all faults of the run. */
  constructor(filter: Filter, windows: readonly FaultWindow[]) {
    const spans = filter.flatMap(({ test, isNegated }) => (test.kind === 'span' && !isNegated ? [test] : []));
    this.range = {
      // A key filter must scan from the start, because a completion's key may come from a much earlier invocation.
      from: filter.some(({ field }) => field === 'key') ? 0 : Math.max(0, ...spans.map(({ from }) => from)),
      until: Math.min(Infinity, ...spans.map(({ until }) => until)),
    };
    this.#needsKeys = filter.some(({ field }) => field === 'key');
    this.#predicates = filter.map((term) => {
      const test = this.#predicateOf(term, windows);
      return term.isNegated ? (op: Op): boolean => !test(op) : test;
    });
    // A malformed row has no fields, so only text terms can match it.
    this.#searchTexts = filter.every(({ field, isNegated }) => field === 'text' && !isNegated)
      ? filter.flatMap(({ test }) => (test.kind === 'patterns' ? [test.patterns.join('\0')] : []))
      : [];
  }

  /** The time range (ns) that can contain matches. Rows outside it can be skipped. */
  readonly range: { readonly from: number; readonly until: number };

  matches(row: Row): boolean {
    if (row.kind === 'broken') {
      const text = row.text.toLowerCase();
      return (
        this.#predicates.length === 0 ||
        (this.#searchTexts.length > 0 &&
          this.#searchTexts.every((any) => any.split('\0').some((one) => text.includes(one.toLowerCase()))))
      );
    }
    const { op } = row;
    if (this.#needsKeys) this.#recordKey(op);
    return this.#predicates.every((test) => test(op));
  }

  #recordKey({ process, type, key }: Op): void {
    if (type === 'invoke' && key !== undefined) this.#keysByProcess.set(process, key);
  }

  #predicateOf({ field, test }: FilterTerm, windows: readonly FaultWindow[]): (op: Op) => boolean {
    if (test.kind === 'span') return ({ time }) => time >= test.from && time <= test.until;
    const { patterns } = test;
    if (field === 'text' || field === 'error') {
      const lower = patterns.map((pattern) => pattern.toLowerCase());
      const textOf = field === 'text' ? (op: Op) => JSON.stringify(op) : ({ error = '' }: Op) => error;
      return (op) => {
        const text = textOf(op).toLowerCase();
        return lower.some((pattern) => text.includes(pattern));
      };
    }
    if (field === 'fault') {
      const tests = patterns.map((pattern) => createFaultTest(pattern, windows));
      return ({ time }) => tests.some((isMeant) => isMeant(time));
    }
    const tests = patterns.map(compileWildcardPattern);
    return (op) => {
      const text = this.#fieldText(op, field);
      return text !== undefined && tests.some((is) => is(text));
    };
  }

  #fieldText(op: Op, field: FilterField): string | undefined {
    switch (field) {
      case 'process':
        return String(op.process);
      case 'key':
        return op.key ?? this.#keysByProcess.get(op.process);
      case 'f':
        return op.f;
      case 'type':
        return op.type;
      default:
        return op.node;
    }
  }
}

/** Returns an error if the filter names a fault that the run never had, which is probably a typo. */
export function unknownFaultProblem(
  filter: Filter,
  text: string,
  windows: readonly FaultWindow[],
): FilterProblem | undefined {
  const names = [...new Set(windows.map(({ name }) => name))];
  for (const { field, test } of filter) {
    if (field !== 'fault' || test.kind !== 'patterns') continue;
    for (const pattern of test.patterns) {
      if (pattern === 'any' || pattern === 'none') continue;
      const number = /^#(\d+)$/.exec(pattern)?.[1];
      const isThere =
        number === undefined
          ? names.some(compileWildcardPattern(pattern))
          : Number(number) in [0, ...windows] && number !== '0';
      if (isThere) continue;
      const suggestion = findClosestWord(pattern, [...names, 'any', 'none']);
      const faultsText = names.length === 0 ? 'this run had no fault' : `this run had ${names.join(', ')}`;
      const problem = `there was no fault ${pattern}: ${suggestion === undefined ? faultsText : `did you mean ${suggestion}?`}`;
      return { at: Math.max(0, text.indexOf(pattern)), length: pattern.length, problem };
    }
  }
  return undefined;
}

function createFaultTest(pattern: string, windows: readonly FaultWindow[]): (time: number) => boolean {
  const number = /^#(\d+)$/.exec(pattern)?.[1];
  const isName = compileWildcardPattern(pattern === 'any' || pattern === 'none' ? '*' : pattern);
  const isActive = createActivityTest(
    windows.filter((window) =>
      number === undefined ? isName(window.name) : window.number === Number(number),
    ),
  );
  return pattern === 'none' ? (time) => !isActive(time) : isActive;
}

/** Compiles a pattern in which `*` is a wildcard. */
function compileWildcardPattern(pattern: string): (text: string) => boolean {
  if (!pattern.includes('*')) return (text) => text === pattern;
  const expression = new RegExp(`^${wildcardSource(pattern)}$`);
  return (text) => expression.test(text);
}
