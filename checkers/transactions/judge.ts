/**
 * Which levels a recording satisfies. Lists leave hardly anything to search: dependencies are known, and each level is a
 * question about the cycles that they may form.
 *
 *  - read uncommitted, read committed, serializable: no cycle of their kinds of steps (Adya, 1999).
 *  - snapshot isolation: no cycle in which no two READ_WRITE follow each other (Cerone and Gotsman, 2018).
 *  - parallel snapshot isolation, causal: no transaction lacks an append of one that it depends on.
 *  - read atomic: no transaction sees one append of another and lacks one.
 *
 * Only the order of two appends that no read returned stays open. Serializability never needs it; for snapshot isolation
 * a schedule is tried that fits all else. Where there is one, the level holds; else it is not known.
 */
import type { Resource } from '../budget.ts';
import { dependenciesOf, type Dependencies } from './dependencies.ts';
import { addSessions } from './edges.ts';
import type { Misread } from './misread.ts';
import {
  components,
  type Components,
  GATE,
  READ_WRITE,
  type Rule,
  SESSION,
  shortCycle,
  TIME,
  WRITE_READ,
  WRITE_WRITE,
} from './graph.ts';
import { lackOf, type Lack } from './lacks.ts';
import { replayed } from './replay.ts';
import { hasSchedule } from './schedule.ts';
import { implies, LEVELS, type Level } from './levels.ts';
import type { Recording } from './recording.ts';
import type { Constraints } from './registers/constraints.ts';
import type { Versions } from './registers/versions.ts';

/** `mayBreakWeaker` is set if a weaker level than the one that the proof rules out is undecided. */
export type Proof = { readonly mayBreakWeaker?: boolean } &
  /** `more`: others of the same name. */
  (
    | { readonly kind: 'misread'; readonly misread: Misread; readonly more?: number }
    /** Edges of the graph, each from where the one before leads. `more`: other transactions that go in circles, apart from these. */
    | {
        readonly kind: 'cycle';
        readonly dependencies: Dependencies;
        readonly edges: readonly number[];
        readonly more?: number;
      }
    | { readonly kind: 'lack'; readonly dependencies: Dependencies; readonly lack: Lack }
    /** The same for registers, of whose writes the order is deduced. */
    | { readonly kind: 'forced'; readonly constraints: Constraints; readonly edges: readonly number[] }
    /** Whichever of two versions was written first, something is wrong. */
    | {
        readonly kind: 'cases';
        readonly versions: Versions;
        readonly one: number;
        readonly other: number;
        /** With `other` first, and with `one` first. */
        readonly proofs: readonly Proof[];
      }
    /** A search tried every order of writes, or every source of a repeated value, for these keys and transactions. */
    | {
        readonly kind: 'exhausted';
        readonly keys: readonly number[];
        readonly transactions: readonly number[];
        readonly isAboutRepeats: boolean;
      }
  );

export interface Judged {
  /** Levels that don't hold, each with what shows it. */
  readonly broken: ReadonlyMap<Level, Proof>;
  readonly undecided: ReadonlySet<Level>;
  /** All anomalies that need no cycle, including those that a proof in `broken` makes redundant. */
  readonly misreads?: readonly Misread[];
  /** The resource that ran out, if that is why the requested level is undecided. */
  readonly exhausted?: Resource | undefined;
}

const DEPENDENCIES = WRITE_WRITE | WRITE_READ;
const ALL = DEPENDENCIES | READ_WRITE | GATE;

/** The weakest level that each kind of misread rules out. */
export const RULED_OUT: { readonly [name in Misread['name']]: Level } = {
  'garbage read': 'read-uncommitted',
  'initial value lost': 'read-uncommitted',
  'duplicate element': 'read-uncommitted',
  'incompatible order': 'read-uncommitted',
  'aborted read': 'read-committed',
  'intermediate read': 'read-committed',
  'future read': 'read-committed',
  internal: 'read-atomic',
  'fractured read': 'read-atomic',
  'lost update': 'parallel-snapshot-isolation',
};

/** Levels that cycles alone decide. */
const BY_CYCLES: { readonly [level in Level]?: Rule } = {
  'read-uncommitted': { kinds: WRITE_WRITE },
  'read-committed': { kinds: DEPENDENCIES },
  'snapshot-isolation': { kinds: ALL, apart: true },
  serializable: { kinds: ALL },
  'session-snapshot-isolation': { kinds: ALL | SESSION, apart: true },
  'session-serializable': { kinds: ALL | SESSION },
  'strong-snapshot-isolation': { kinds: ALL | TIME, apart: true },
  'strict-serializable': { kinds: ALL | TIME },
};

/** Levels that a lack breaks, and a stronger one that spares the search where it holds. */
const BY_LACKS: readonly (readonly [Level, stronger: Level, kinds: number])[] = [
  ['parallel-snapshot-isolation', 'snapshot-isolation', DEPENDENCIES],
  ['causal', 'parallel-snapshot-isolation', WRITE_READ],
  ['session-causal', 'session-snapshot-isolation', WRITE_READ | SESSION],
];

export function judgeLists(recording: Recording): Judged {
  // The common case: what is strictly serializable satisfies every level.
  const level = replayed(recording);
  if (level === 'strict-serializable') return { broken: new Map(), undecided: new Set() };
  return judge(recording, dependenciesOf(recording), level ?? 'strong-snapshot-isolation');
}

/** `likely`: the first level to ask for, as the weaker ones need not be looked at where it holds. */
function judge(recording: Recording, dependencies: Dependencies, likely: Level): Judged {
  const { misreads, lines } = dependencies;
  let sessions: Dependencies | undefined;
  /** Most levels are told without the order of sessions, so it is added where one asks for it. */
  const forKinds = (kinds: number): Dependencies =>
    (kinds & SESSION) === 0 ? dependencies : (sessions ??= withSessions(recording, dependencies));
  const broken = new Map<Level, Proof>();
  const undecided = new Set<Level>();
  const breaks = (level: Level, proof: Proof): void => {
    for (const other of LEVELS) if (implies(other, level) && !broken.has(other)) broken.set(other, proof);
  };
  const circleIn = (of: Dependencies, rule: Rule, found: Components, more?: number): Proof => {
    const keyOf = (place: number): number =>
      of.graph.element(place) < 0 ? -1 : recording.elementKeys.at(of.graph.element(place));
    const edges = shortCycle(of.graph, rule, found, recording.length, keyOf);
    return { kind: 'cycle', dependencies: of, edges, more };
  };
  const holds = (level: Level): boolean => !broken.has(level) && !undecided.has(level);

  const isOpen = lines.some(({ unread }) => unread.length > 1);
  const rule = BY_CYCLES[likely]!;
  const isLikely = misreads.length === 0 && !(isOpen && rule.apart === true);
  const held =
    isLikely && components(forKinds(rule.kinds).graph, rule).cyclic.length === 0 ? likely : undefined;
  // The weakest level first, so that each is told by what rules out most.
  for (const level of LEVELS) {
    const misread = misreads.find(({ name }) => RULED_OUT[name] === level);
    if (misread !== undefined)
      breaks(level, { kind: 'misread', misread, more: othersLike(misread, misreads) });
    const rule = BY_CYCLES[level];
    if (rule === undefined || broken.has(level) || (held !== undefined && implies(held, level))) continue;
    const of = forKinds(rule.kinds);
    const found = components(of.graph, rule);
    if (found.cyclic.length > 0) {
      breaks(level, circleIn(of, rule, found, found.cyclic.length - 1));
    } else if (rule.apart === true && isOpen && !hasSchedule(of.graph, rule, ranksOf(recording), lines)) {
      undecided.add(level);
    }
  }
  for (const [level, stronger, kinds] of BY_LACKS) {
    if (broken.has(level) || holds(stronger)) continue;
    const rule = { kinds: kinds | WRITE_WRITE };
    const of = forKinds(kinds);
    const ordered = components(of.graph, rule);
    if (ordered.cyclic.length > 0) {
      breaks(level, circleIn(of, rule, ordered));
      continue;
    }
    const lack = lackOf(recording, of, kinds);
    if (lack !== undefined) breaks(level, { kind: 'lack', dependencies: of, lack });
    else if (isOpen && (kinds & WRITE_WRITE) !== 0 && !lacksNothingInOrder(recording, of, kinds)) {
      undecided.add(level);
    }
  }
  if (!broken.has('read-atomic') && !holds('causal')) {
    const misread = fracturedRead(recording, dependencies);
    if (misread !== undefined) breaks('read-atomic', { kind: 'misread', misread });
  }
  for (const level of LEVELS) {
    if (broken.has(level) || LEVELS.some((other) => holds(other) && implies(other, level)))
      undecided.delete(level);
  }
  return { broken, undecided, misreads };
}

function withSessions(recording: Recording, dependencies: Dependencies): Dependencies {
  const graph = dependencies.graph.copy();
  addSessions(recording, dependencies.live, graph);
  return { ...dependencies, graph };
}

/** How many are of the same name as this one. */
export function othersLike({ name }: Misread, misreads: readonly Misread[]): number {
  return misreads.filter((other) => other.name === name).length - 1;
}

/** Places of transactions in the order in which they ended, as most stores commit in it; unknown ones last. */
function ranksOf({ ends, length }: Recording): Int32Array {
  const end = (one: number): number => (ends.at(one) < 0 ? Infinity : ends.at(one));
  const order = Array.from({ length }, (_, one) => one).sort((a, b) => end(a) - end(b) || a - b);
  const ranks = new Int32Array(length);
  for (const [rank, one] of order.entries()) ranks[one] = rank;
  return ranks;
}

/** Whether appends that no read returned can stand in some order: tried is the one in which they fit in already. */
function lacksNothingInOrder(recording: Recording, dependencies: Dependencies, kinds: number): boolean {
  const graph = dependencies.graph.copy();
  const { of } = components(graph, { kinds });
  for (const { unread } of dependencies.lines) {
    // A component's number is lower the later it comes.
    const order = [...unread].sort((a, b) => of[b]! - of[a]!);
    for (let at = 1; at < order.length; at++) graph.add(order[at - 1]!, order[at]!, WRITE_WRITE);
  }
  if (components(graph, { kinds }).cyclic.length > 0) return false;
  return lackOf(recording, { ...dependencies, graph }, kinds) === undefined;
}

/** A transaction that sees one append of another and lacks one. */
function fracturedRead(recording: Recording, { lines, outside, places }: Dependencies): Misread | undefined {
  const { writers, firsts, stepKeys, stepValues } = recording;
  for (let from = 0, to = 0; from < outside.length; from = to) {
    const { reader } = outside[from]!;
    const lengths = new Map<number, number>();
    for (to = from; to < outside.length && outside[to]!.reader === reader; to++) {
      lengths.set(outside[to]!.key, outside[to]!.length);
    }
    for (const [key, length] of lengths) {
      if (length <= 0) continue;
      const other = writers.at(lines[key]!.elements[length - 1]!);
      if (other < 0 || other === reader) continue;
      for (let step = firsts.at(other); stepKeys.at(step) >= 0; step++) {
        const element = stepValues.at(step);
        const seen = lengths.get(stepKeys.at(step));
        if (element < 0 || seen === undefined) continue;
        if (places[element]! >= 0 && places[element]! < seen) continue;
        return { name: 'fractured read', reader, key: stepKeys.at(step), element, other };
      }
    }
  }
  return undefined;
}
