/**
 * Which levels transactions on registers satisfy. Reads don't show in which order values were written, so a level holds where
 * some order of them fits, and is broken where none does.
 *
 *  - An order is guessed as a store would have made it, and judged like lists, which show theirs: what holds so, holds.
 *  - What reads force of the order is deduced (`constraints.ts`). Where it goes in a circle, the level is broken.
 *  - Where neither decides, pairs of writes are tried both ways, up to a limit. Beyond it the answer is that it is not known.
 */
import type { Dependencies } from '../dependencies.ts';
import { addLines, addMisses, addTime, edgesOf, type OutsideRead } from '../edges.ts';
import { components, Graph, shortCycle, WRITE_READ } from '../graph.ts';
import { judge, type Judged, othersLike, type Proof, RULED_OUT } from '../judge.ts';
import { implies, LEVELS, type Level } from '../levels.ts';
import type { Recording } from '../recording.ts';
import { Constraints, type Isolation, type Order } from './constraints.ts';
import { orderOfWrites, placed } from './order.ts';
import { type Pair, type Versions, versionsOf } from './versions.ts';

/** Before a level is given up: about 10 s. */
const LIMIT = 3e7;

const FORMS: { readonly [level in Level]?: readonly [Isolation, Order] } = {
  'read-atomic': ['atomic', 'none'],
  causal: ['causal', 'none'],
  'parallel-snapshot-isolation': ['parallel', 'none'],
  'snapshot-isolation': ['snapshot', 'none'],
  serializable: ['serial', 'none'],
  'session-causal': ['causal', 'session'],
  'session-snapshot-isolation': ['snapshot', 'session'],
  'session-serializable': ['serial', 'session'],
  'strong-snapshot-isolation': ['snapshot', 'time'],
  'strict-serializable': ['serial', 'time'],
};

/** Nothing more follows, and no order of writes that was guessed holds. */
interface Open {
  readonly kind: 'open';
  readonly constraints: Constraints;
  /** Versions that may have to be in another order than the guess had them. */
  readonly pairs: readonly Pair[];
}

/** `limit`: nodes that may be looked at for one level. */
export function judgeRegisters(recording: Recording, limit = LIMIT): Judged {
  return new RegisterJudge(recording, limit).run();
}

class RegisterJudge {
  readonly #recording: Recording;
  readonly #versions: Versions;
  readonly #limit: number;
  readonly #broken = new Map<Level, Proof>();
  readonly #holds = new Set<Level>();

  constructor(recording: Recording, limit: number) {
    this.#recording = recording;
    this.#limit = limit;
    this.#versions = versionsOf(recording);
  }

  run(): Judged {
    for (const { name } of this.#versions.misreads) this.#misread(RULED_OUT[name]);
    // Most histories hold at the strongest level, and others at some: what does, needs no proof of its own.
    if (this.#versions.misreads.length === 0) this.#guess(this.#constraints('strict-serializable'), true);
    this.#decide('read-uncommitted', () => undefined);
    this.#decide('read-committed', () => this.#circle(this.#constraints('read-atomic'), WRITE_READ));
    for (const level of ['read-atomic', 'causal', 'session-causal'] as const) {
      this.#decide(level, () => {
        const constraints = this.#constraints(level);
        constraints.deduce(placed(this.#recording, this.#versions, constraints, false).order);
        return this.#circle(constraints);
      });
    }
    // The strongest first: where one holds, nothing is to be asked of the weaker ones.
    const open: (readonly [Level, Open])[] = [];
    for (const level of [...LEVELS].reverse()) {
      if (this.#isKnown(level)) continue;
      const found = this.#deduce(level, this.#constraints(level), { left: this.#limit });
      if (found?.kind === 'open') open.push([level, found]);
      else if (found !== undefined) this.#broken.set(level, found);
    }
    // Of circles, those of the weakest levels tell most.
    const circles = new Map(this.#broken);
    this.#broken.clear();
    for (const level of LEVELS) if (circles.has(level)) this.#breaks(level, circles.get(level)!);
    for (const [level, found] of open.reverse()) {
      if (this.#isKnown(level)) continue;
      const proof = this.#try(level, found, { left: this.#limit });
      if (proof !== undefined) this.#breaks(level, proof);
    }
    const undecided = LEVELS.filter((level) => !this.#isKnown(level));
    return { broken: this.#broken, undecided: new Set(undecided), misreads: this.#versions.misreads };
  }

  #isKnown(level: Level): boolean {
    return this.#broken.has(level) || this.#holds.has(level);
  }

  #misread(level: Level): void {
    const misread = this.#versions.misreads.find(({ name }) => RULED_OUT[name] === level)!;
    if (!this.#broken.has(level))
      this.#breaks(level, { kind: 'misread', misread, more: othersLike(misread, this.#versions.misreads) });
  }

  /** Where the answer is always found. */
  #decide(level: Level, proofOf: () => Proof | undefined): void {
    if (this.#isKnown(level)) return;
    const proof = proofOf();
    if (proof === undefined) this.#hold(level);
    else this.#breaks(level, proof);
  }

  #constraints(level: Level): Constraints {
    return new Constraints(this.#recording, this.#versions, ...FORMS[level]!);
  }

  #breaks(level: Level, proof: Proof): void {
    for (const other of LEVELS) {
      if (implies(other, level) && !this.#broken.has(other)) this.#broken.set(other, proof);
    }
  }

  /** All that follows without trying: a circle, or what is left to try. Undefined where the level holds. */
  #deduce(level: Level, constraints: Constraints, work: { left: number }): Proof | Open | undefined {
    for (let isDone = false; ;) {
      const pairs = this.#guess(constraints, true);
      if (this.#holds.has(level)) return undefined;
      work.left -= constraints.graph.nodes;
      if (isDone || work.left < 0) return { kind: 'open', constraints, pairs };
      const { order, isWhole } = placed(this.#recording, this.#versions, constraints, false);
      if (!isWhole) return this.#circle(constraints);
      isDone = !constraints.deduce(order);
    }
  }

  /** Both orders of a pair; undefined where the level holds, as `#holds` then says, or where the work came to its limit. */
  #try(level: Level, { constraints, pairs }: Open, work: { left: number }): Proof | undefined {
    const more = pairs.some((pair) => !constraints.isDecided(pair)) ? [] : this.#guess(constraints, false);
    const pair = [...pairs, ...more].find((pair) => !constraints.isDecided(pair));
    if (pair === undefined || this.#holds.has(level)) return undefined;
    const [one, other] = pair;
    const proofs: Proof[] = [];
    for (const tried of [[other, one] as const, pair]) {
      const found = this.#deduce(level, constraints.with(tried), work);
      if (found === undefined || work.left < 0) return undefined;
      const proof = found.kind === 'open' ? this.#try(level, found, work) : found;
      if (proof === undefined) return undefined;
      proofs.push(proof);
    }
    return { kind: 'cases', versions: this.#versions, one, other, proofs };
  }

  #hold(level: Level): void {
    for (const other of LEVELS) if (implies(level, other)) this.#holds.add(other);
  }

  #circle(constraints: Constraints, kinds = -1): Proof | undefined {
    const { graph, transactions, scale } = constraints;
    const found = components(graph, { kinds });
    if (found.cyclic.length === 0) return undefined;
    const edges = shortCycle(graph, { kinds }, found, transactions * scale);
    return { kind: 'forced', constraints, edges };
  }

  /** Judges an order of writes that fits what is known. Pairs of versions that may have to be the other way round. */
  #guess(constraints: Constraints, isCareful: boolean): readonly Pair[] {
    const found = placed(this.#recording, this.#versions, constraints, isCareful);
    if (!found.isWhole) return found.stuck;
    const writes = orderOfWrites(this.#versions, constraints, found.order);
    const lists = asLists(this.#recording, this.#versions, writes);
    const { broken, undecided } = judge(this.#recording, lists, 'strict-serializable');
    for (const level of LEVELS) if (!broken.has(level) && !undecided.has(level)) this.#hold(level);
    return writes.flatMap((versions) =>
      versions.slice(1).map((version, at): Pair => [versions[at]!, version]),
    );
  }
}

/** With the order of writes known, a read of a version is one of all writes up to it. */
function asLists(
  recording: Recording,
  { all, live, read, written }: Versions,
  writes: readonly (readonly number[])[],
): Dependencies {
  const graph = new Graph(recording.length, edgesOf(recording));
  const lines = writes.map((versions) => ({
    elements: versions.map((version) => all[version]!.element),
    unread: [],
  }));
  const lengths = new Int32Array(all.length);
  for (const versions of writes) versions.forEach((version, place) => (lengths[version] = place + 1));
  const places = new Int32Array(recording.values.length).fill(-1);
  const { firsts, stepKeys, stepValues } = recording;
  for (const [one, mine] of written.entries()) {
    // Values that a transaction replaced itself are where its last one is.
    for (let step = firsts.at(one); mine.length > 0 && stepKeys.at(step) >= 0; step++) {
      const last = mine.find((version) => all[version]!.key === stepKeys.at(step));
      if (stepValues.at(step) >= 0) places[stepValues.at(step)] = lengths[last!]! - 1;
    }
  }
  const outside: OutsideRead[] = [];
  for (const [reader, mine] of read.entries()) {
    for (const version of mine) {
      const { key, element, writer } = all[version]!;
      outside.push({ reader, key, length: lengths[version]! });
      if (writer >= 0) graph.add(writer, reader, WRITE_READ, element);
    }
  }
  addLines(recording, lines, graph);
  addMisses(recording, lines, outside, graph, []);
  addTime(recording, live, graph);
  return { graph, misreads: [], lines, outside, places, live };
}
