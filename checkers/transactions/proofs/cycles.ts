/** Describes a cycle of dependencies between transactions on lists, one sentence per step. */
import { firstStopBetween } from '../../run/fault-sentences.ts';
import type { Dependencies } from '../lists/dependencies.ts';
import { READ_WRITE, SESSION_EDGE, TIME_EDGE, WRITE_READ, WRITE_WRITE } from '../graph.ts';
import type { Proof } from '../judge.ts';
import { CYCLE_SENTENCE } from '../words.ts';
import { LOST_APPEND, type AnomalyText } from './anomaly-text.ts';
import type { ProofLabels } from './labels.ts';
import { cycleName } from './cycle-names.ts';
import { isAntiDependency, mergeSteps, edgesToCycleSteps, type CycleStep } from './cycle-steps.ts';
import { findLostElements, lossSentences, type LostElements } from './lost.ts';

type CycleProof = Extract<Proof, { kind: 'cycle' | 'lack' }>;

/** Returns the steps of the cycle, and labels its transactions. */
export function cycleSteps(labels: ProofLabels, proof: CycleProof): readonly CycleStep[] {
  const { recording } = labels;
  const { dependencies } = proof;
  const path = edgesToCycleSteps(
    recording,
    dependencies,
    proof.kind === 'cycle' ? proof.edges : proof.missedAppend.path,
  );
  if (proof.kind === 'lack') {
    const { reader, key, element } = proof.missedAppend;
    path.push({ from: reader, to: path[0]!.from, kind: READ_WRITE, element, key });
  }
  const steps = mergeSteps(recording, dependencies, path).map((step) =>
    isAntiDependency(step) ? fillInMissedElement(labels, dependencies, step) : step,
  );
  // Label the cycle first, so that the reads which show the order of appends come last in the table.
  for (const { from } of steps) labels.label(from);
  return steps;
}

export function describeCycle(labels: ProofLabels, proof: CycleProof): AnomalyText {
  const steps = cycleSteps(labels, proof);
  const described = steps.map((step) => describeStep(labels, proof.dependencies, step));
  const lost = findUnderlyingLostAppend(labels, steps);
  if (lost) labels.noteReader(lost.loss.lastRead.reader);
  return {
    ...cycleName(steps),
    ...(lost && { title: LOST_APPEND }),
    sentences: [
      ...described.map(({ sentence }) => sentence),
      CYCLE_SENTENCE,
      ...(lost ? lossSentences(labels, lost.loss, lost.element) : []),
    ],
    circle: steps.map(({ from }, at) => ({
      transaction: labels.tableRowIndex(from),
      before: described[at]!.caption,
    })),
  };
}

/** Fills in the element that a read missed. The dependency graph does not store it if no read returned that append. */
function fillInMissedElement(
  labels: ProofLabels,
  { versionOrders, externalReads }: Dependencies,
  step: CycleStep,
): CycleStep {
  const { from, to } = step;
  const key =
    step.key >= 0
      ? step.key
      : externalReads.find(
          (read) => read.reader === from && versionOrders[read.key]!.unreadWriters.includes(to),
        )!.key;
  const reads = labels.reads(from, key);
  const candidates = [...(step.element < 0 ? [] : [step.element]), ...labels.writtenElements(to, key)];
  const element = candidates.find((one) => reads.some(({ elements }) => !elements.includes(one)));
  return { ...step, key, element: element ?? candidates[0]! };
}

export interface StepDescription {
  readonly sentence: string;
  /** The label of the step's arrow in the drawing. */
  readonly caption: string;
}

export function describeStep(
  labels: ProofLabels,
  dependencies: Dependencies,
  step: CycleStep,
): StepDescription {
  const { from, to, kind, element, key } = step;
  const { begins, ends } = labels.recording;
  const one = labels.label(from);
  const other = labels.label(to);
  switch (kind) {
    case WRITE_WRITE:
      return {
        sentence: describeAppendOrder(labels, dependencies, step),
        caption: `appended to ${labels.keyName(key)} before`,
      };
    case WRITE_READ:
      labels.noteReader(to);
      return {
        sentence: `${other} read ${labels.mentionElement(element)} from ${labels.keyName(key)}, which ${one} appended, so ${other} came after ${one}.`,
        caption: `its ${labels.mentionElement(element)} in ${labels.keyName(key)} was read by`,
      };
    case SESSION_EDGE:
      return {
        sentence: `${other} came after ${one} in the same session.`,
        caption: 'earlier in the same session',
      };
    case TIME_EDGE:
      return {
        sentence: `${one} ended (op ${ends.at(from)}) before ${other} began (op ${begins.at(to)}).`,
        caption: 'ended before the start of',
      };
    default:
      labels.noteReader(from);
      return {
        sentence: `${one} read ${labels.keyName(key)} without ${labels.mentionElement(element)}, which ${other} appended, so ${one} came before ${other}.`,
        caption: `read ${labels.keyName(key)} without ${labels.mentionElement(element)} of`,
      };
  }
}

/** Cites the read that shows the order of two appends. */
function describeAppendOrder(
  labels: ProofLabels,
  { appendPositions }: Dependencies,
  { from, to, key }: CycleStep,
): string {
  const position = (element: number): number =>
    appendPositions[element]! < 0 ? Infinity : appendPositions[element]!;
  const earlier = labels.writtenElements(from, key).reduce((a, b) => (position(b) < position(a) ? b : a));
  const later = labels.writtenElements(to, key).find((element) => position(element) > position(earlier))!;
  const isRead = position(later) < Infinity;
  const { reader } = labels.findRead(key, ({ elements }) => {
    const first = elements.indexOf(earlier);
    const second = elements.lastIndexOf(later);
    return first >= 0 && (isRead ? second > first : second < 0);
  })!;
  labels.noteReader(reader);
  const one = labels.label(from);
  const other = labels.label(to);
  const at = labels.keyName(key);
  return `${labels.label(reader)} read ${at} with ${one}'s ${labels.mentionElement(earlier)} ${isRead ? 'before' : 'and without'} ${other}'s ${labels.mentionElement(later)}, so ${one} appended to ${at} before ${other}.`;
}

/**
 * Distinguishes a lost append from a stale read. Returns the loss if the key's last read also lacks the append, and that
 * read is a final read or follows a crash of the acknowledging node.
 */
function findUnderlyingLostAppend(
  labels: ProofLabels,
  steps: readonly CycleStep[],
): { loss: LostElements; element: number } | undefined {
  const [miss, ...others] = steps.filter(isAntiDependency);
  if (miss === undefined || others.length > 0) return undefined;
  const { begins, ends } = labels.recording;
  const loss = findLostElements(labels, miss.key);
  if (!loss?.elements.includes(miss.element) || ends.at(miss.to) > begins.at(miss.from)) return undefined;
  const { faults, finalReads = Infinity } = labels.evidence;
  const node = labels.timing(miss.to).node ?? undefined;
  const crash = firstStopBetween(faults, node, ends.at(miss.to), ends.at(miss.from));
  const isLost = crash !== undefined || begins.at(loss.lastRead.reader) > finalReads;
  const seenLater = (): boolean =>
    labels.findRead(
      miss.key,
      ({ reader, elements }) => begins.at(reader) > begins.at(miss.from) && elements.includes(miss.element),
    ) !== undefined;
  return isLost && !seenLater() ? { loss, element: miss.element } : undefined;
}
