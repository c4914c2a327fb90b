/**
 * Describes a proof on registers. Reads do not show the order of writes, so each deduced step is stated after its
 * premises.
 */
import { CYCLE_SENTENCE, displayValue } from '../words.ts';
import {
  AUXILIARY_EDGE,
  READ_WRITE,
  SESSION_EDGE,
  findEdgeSource,
  TIME_EDGE,
  WRITE_READ,
  WRITE_WRITE,
} from '../graph.ts';
import type { Proof } from '../judge.ts';
import type { AnomalyText } from '../proofs/anomaly-text.ts';
import { cycleName } from '../proofs/cycle-names.ts';
import type { Recording } from '../recording.ts';
import { joinWithAnd } from '../../../history/wording.ts';
import { type Constraints, type Isolation, BEGIN_COMMIT_EDGE } from './constraints.ts';
import { findPathToTargets, findOrderingReason } from './reasons.ts';

type TransactionNamer = (transaction: number) => string;

/** Why the transaction `from` precedes the next one of a cycle, and whose read shows that. */
interface CycleEdge {
  readonly from: number;
  readonly before: string;
  readonly reader?: number | undefined;
}

/** `cycle` is the one with which the sentences end. */
interface Argument {
  readonly sentences: readonly string[];
  readonly cycle?: readonly CycleEdge[] | undefined;
}

/** The maximum number of deductions to print. A reader cannot follow more. */
const MAX_DEDUCTIONS = 14;
/** A shortened proof keeps this many of its last deductions, because they state the contradiction. */
const LAST_DEDUCTIONS = 4;

export function explainRegisterProof(
  recording: Recording,
  proof: Extract<Proof, { kind: 'forced' | 'cases' | 'exhausted' }>,
  transactionNamer: TransactionNamer,
): AnomalyText & Argument {
  if (proof.kind === 'exhausted') return describeExhaustedSearch(recording, proof, transactionNamer);
  const { sentences, cycle } = buildArgument(recording, proof, transactionNamer);
  const left = sentences.length - MAX_DEDUCTIONS;
  // A proof by cases is cut at its end, because its last deductions would otherwise appear under the wrong assumption.
  const cutAt = MAX_DEDUCTIONS - (proof.kind === 'forced' ? LAST_DEDUCTIONS : 0);
  return {
    ...getAnomalyName(proof),
    sentences: left > 1 ? sentences.toSpliced(cutAt, left, `… and ${left} more steps.`) : sentences,
    ...((left <= 1 || proof.kind === 'forced') && { cycle }),
  };
}

function describeExhaustedSearch(
  recording: Recording,
  { keys, transactions, isAboutRepeats }: Extract<Proof, { kind: 'exhausted' }>,
  transactionNamer: TransactionNamer,
): AnomalyText {
  const keysText = joinWithAnd(
    keys.slice(0, MAX_DEDUCTIONS).map((key) => recording.keys[key]!.name),
    MAX_DEDUCTIONS,
    keys.length,
  );
  const transactionsText = joinWithAnd(
    transactions.slice(0, MAX_DEDUCTIONS).map(transactionNamer),
    MAX_DEDUCTIONS,
    transactions.length,
  );
  const searchText = isAboutRepeats
    ? 'way to match reads with the writes of repeated values in'
    : 'order of the writes to';
  return {
    name: 'no valid order',
    sentences: [
      `Every ${searchText} ${keysText} leads to a contradiction. This involves ${transactionsText}.`,
    ],
  };
}

/** The anomaly name for a cycle at each level, given that all weaker levels hold. */
const CYCLE_NAME_BY_LEVEL: { readonly [isolation in Isolation]: Pick<AnomalyText, 'name' | 'adya'> } = {
  committed: { name: 'circular information flow', adya: 'G1c' },
  atomic: { name: 'fractured read' },
  causal: { name: 'causality violation' },
  parallel: { name: 'read skew', adya: 'G-single' },
  snapshot: { name: 'long fork', adya: 'G2-item' },
  serial: { name: 'write skew', adya: 'G2-item' },
};

function getAnomalyName(
  proof: Proof,
  mayBreakWeaker = proof.mayBreakWeaker,
): Pick<AnomalyText, 'name' | 'adya'> {
  if (proof.kind === 'cases') return getAnomalyName(proof.proofs[0]!, mayBreakWeaker);
  if (proof.kind !== 'forced') return { name: '' };
  const { constraints, edges } = proof;
  const kinds = edges.map((place) => constraints.graph.edgeKindAt(place));
  // A cycle without anti-dependencies or deduced write orders shows a read of a future value, so do not call it a stale
  // read.
  if (kinds.includes(WRITE_READ) && kinds.every((kind) => (kind & (READ_WRITE | WRITE_WRITE)) === 0))
    return cycleName(kinds.map((kind) => ({ kind, key: -1 })));
  // Name the anomaly after the isolation level only if all weaker levels hold. Otherwise name it after the cycle's edge
  // kinds.
  const steps = kinds
    .filter((kind) => kind !== AUXILIARY_EDGE && kind !== BEGIN_COMMIT_EDGE)
    .map((kind) => ({ kind, key: -1 }));
  if (mayBreakWeaker && !kinds.includes(READ_WRITE)) return { name: 'dependency cycle' };
  if (mayBreakWeaker && !kinds.includes(TIME_EDGE))
    return cycleName(steps.map((step, key) => ({ ...step, key })));
  const { order, isolation } = constraints;
  if (order === 'none') return CYCLE_NAME_BY_LEVEL[isolation];
  return { name: order === 'time' ? 'stale read, in real time' : 'stale read, within sessions' };
}

function buildArgument(recording: Recording, proof: Proof, transactionNamer: TransactionNamer): Argument {
  if (proof.kind === 'forced')
    return new CycleExplainer(recording, proof.constraints, transactionNamer).explain(proof.edges);
  if (proof.kind !== 'cases') return { sentences: [] };
  const { versions, one, other, proofs } = proof;
  const first = versions.allVersions[one]!;
  const second = versions.allVersions[other]!;
  const a = transactionNamer(first.writer);
  const b = transactionNamer(second.writer);
  const key = recording.keys[first.key]!.name;
  const [firstCase, secondCase] = proofs.map((each) => buildArgument(recording, each, transactionNamer));
  return {
    sentences: [
      `Suppose ${b} wrote to ${key} before ${a}.`,
      ...firstCase!.sentences,
      `Suppose ${a} wrote to ${key} before ${b}.`,
      ...secondCase!.sentences,
    ],
    cycle: secondCase!.cycle,
  };
}

/** One sentence of a proof: the reason why the transaction `from` came before the transaction `to`. */
interface Step {
  readonly from: number;
  readonly to: number;
  readonly kind: number;
  /** The position of the step's last edge in the graph. */
  readonly place: number;
  /** If `from` read a version that `to` overwrote, that version. Otherwise -1. */
  readonly read: number;
}

function isTransitive(one: Step, next: Step): boolean {
  return one.kind === next.kind && (one.kind === SESSION_EDGE || one.kind === TIME_EDGE);
}

class CycleExplainer {
  readonly #recording: Recording;
  readonly #constraints: Constraints;
  readonly #transactionNamer: TransactionNamer;
  readonly #printedDeductions = new Set<string>();
  /** Steps already explained. A proof can use one deduction many times. */
  readonly #explainedSteps = new Set<string>();

  constructor(recording: Recording, constraints: Constraints, naming: TransactionNamer) {
    this.#recording = recording;
    this.#constraints = constraints;
    this.#transactionNamer = naming;
  }

  explain(edges: readonly number[]): Argument {
    const rows = this.#constraints.graph.edgeOffsets();
    // Start at a transaction, so that no step is split.
    const start = Math.max(
      0,
      edges.findIndex((place) => this.#constraints.transactionOf(findEdgeSource(rows, place)) >= 0),
    );
    const steps = this.#stepsOf([...edges.slice(start), ...edges.slice(0, start)]);
    const wraps = steps.length > 2 && isTransitive(steps.at(-1)!, steps[0]!);
    const cycle = wraps ? [{ ...steps[0]!, from: steps.at(-1)!.from }, ...steps.slice(1, -1)] : steps;
    this.#explainSteps(cycle);
    return {
      sentences: [...this.#printedDeductions, CYCLE_SENTENCE],
      cycle: cycle.map((step) => this.#edgeOf(step)),
    };
  }

  #edgeOf({ from, to, kind, place }: Step): CycleEdge {
    if (kind === SESSION_EDGE) return { from, before: 'earlier in the same session' };
    if (kind === TIME_EDGE) return { from, before: 'ended before the start of' };

    const version = this.#constraints.graph.edgeElementAt(place);
    const key = this.#keyNameOf(version);
    if (kind === WRITE_READ)
      return { from, before: `its ${this.#formatVersion(version)} in ${key} was read by`, reader: to };
    if (kind === WRITE_WRITE) return { from, before: `wrote to ${key} before` };
    return { from, before: `read ${key} without the write of`, reader: from };
  }

  #explainPath(edges: readonly number[]): void {
    this.#explainSteps(this.#stepsOf(edges));
  }

  /** Omits the transactions that only pass on the order of a session or of real time. */
  #stepsOf(edges: readonly number[]): readonly Step[] {
    const { graph } = this.#constraints;
    const rows = graph.edgeOffsets();
    const steps: Step[] = [];
    let first: number | undefined;
    for (const place of edges) {
      first ??= place;
      const to = this.#constraints.transactionOf(graph.edgeTargetAt(place));
      if (to < 0) continue;
      const from = this.#constraints.transactionOf(findEdgeSource(rows, first));
      const kind = graph.edgeKindAt(first);
      const step = { from, to, kind, place, read: kind === READ_WRITE ? graph.edgeElementAt(first) : -1 };
      first = undefined;
      if (from === to) continue;
      const isMerged = steps.length > 0 && isTransitive(steps.at(-1)!, step);
      steps.push(isMerged ? { ...step, from: steps.pop()!.from } : step);
    }
    return steps;
  }

  /** Describes each step after its premises. */
  #explainSteps(steps: readonly Step[]): void {
    for (const step of steps) {
      const name = `${step.from} ${step.place}`;
      if (this.#explainedSteps.has(name)) continue;
      this.#explainedSteps.add(name);
      this.#explainStep(step);
    }
  }

  #explainStep({ from, to, kind, place, read }: Step): void {
    const { begins, ends } = this.#recording;
    const { graph, versions } = this.#constraints;
    const version = graph.edgeElementAt(place);
    const one = this.#transactionNamer(from);
    const other = this.#transactionNamer(to);
    if (kind === WRITE_READ)
      this.#addSentence(
        `${other} read ${this.#describeVersion(version)}, which ${one} wrote, so ${other} came after ${one}.`,
      );
    else if (kind === SESSION_EDGE) this.#addSentence(`${other} came after ${one} in the same session.`);
    else if (kind === TIME_EDGE)
      this.#addSentence(`${one} ended (op ${ends.at(from)}) before ${other} began (op ${begins.at(to)}).`);
    else if (kind === WRITE_WRITE) this.#explainWriteOrder(from, version, place);
    else
      this.#explainMissedWrite(
        from,
        to,
        read < 0 ? versions.allVersions[version]!.key : read,
        version,
        place,
      );
  }

  /** Explains why the version `later` follows the version of the same register that `from` wrote. */
  #explainWriteOrder(from: number, later: number, place: number): void {
    const { allVersions, writtenVersions } = this.#constraints.versions;
    const { key, writer } = allVersions[later]!;
    const earlier = writtenVersions[from]!.find((version) => allVersions[version]!.key === key)!;
    const reason = findOrderingReason(this.#constraints, place, earlier, later);
    if (reason.kind !== 'assumed') this.#explainPath(reason.path);
    const one = this.#transactionNamer(from);
    const other = this.#transactionNamer(writer);
    const orderText = `${one} wrote to ${this.#keyNameOf(later)} before ${other}`;
    if (reason.kind === 'seen') {
      const readerLabel = this.#transactionNamer(reason.reader);
      this.#addSentence(
        `${readerLabel} came after ${one} and read ${this.#describeVersion(later)}, which ${other} wrote, so ${orderText}.`,
      );
    } else if (reason.kind === 'next') {
      this.#addSentence(
        `${one} replaced ${this.#describeVersion(reason.version)}, which it had read, so ${orderText}.`,
      );
    } else if (reason.kind === 'overlap') {
      this.#addSentence(
        `${one} began before ${other} ended, and two transactions that write to one register must not overlap, so ${orderText}.`,
      );
    }
  }

  #explainMissedWrite(from: number, to: number, read: number, later: number, place: number): void {
    const { allVersions } = this.#constraints.versions;
    const { writer } = allVersions[read]!;
    const one = this.#transactionNamer(from);
    const other = this.#transactionNamer(to);
    if (writer < 0) {
      this.#addSentence(
        `${one} read ${this.#describeVersion(read)}, to which ${other} wrote, so ${one} came before ${other}.`,
      );
      return;
    }
    const path = findPathToTargets(
      this.#constraints,
      this.#constraints.transactionCommitNode(writer),
      [this.#constraints.transactionBeginNode(to)],
      this.#constraints.graph.edgeInsertionIndexAt(place),
    );
    this.#explainPath(path ?? []);
    this.#addSentence(
      `${one} read ${this.#describeVersion(read)}, and ${other} wrote ${this.#formatVersion(later)} there later, so ${one} came before ${other}.`,
    );
  }

  #addSentence(sentence: string): void {
    this.#printedDeductions.add(sentence);
  }

  #describeVersion(version: number): string {
    return `${this.#formatVersion(version)} from ${this.#keyNameOf(version)}`;
  }

  #formatVersion(version: number): string {
    const { element } = this.#constraints.versions.allVersions[version]!;
    return element < 0 ? 'null' : displayValue(this.#recording.values[element]!);
  }

  #keyNameOf(version: number): string {
    return this.#recording.keys[this.#constraints.versions.allVersions[version]!.key]!.name;
  }
}
