/** Describes a cycle of dependencies between transactions on lists, one sentence per step. */
import { firstStopBetween } from '../../run/fault-sentences.ts';
import type { Dependencies } from '../dependencies.ts';
import { READ_WRITE, SESSION_EDGE, TIME_EDGE, WRITE_READ, WRITE_WRITE } from '../graph.ts';
import type { Proof } from '../judge.ts';
import { CYCLE_SENTENCE } from '../words.ts';
import { LOST_APPEND, type AnomalyText } from './anomaly-text.ts';
import type { ProofLabels } from './labels.ts';
import { cycleName } from './cycle-names.ts';
import { isAntiDependency, mergeSteps, stepsOf, type CycleStep } from './cycle-steps.ts';
import { findLostElements, lossSentences, type LostElements } from './lost.ts';

type CycleProof = Extract<Proof, { kind: 'cycle' | 'lack' }>;

/** Returns the steps of the cycle, and labels its transactions. */
export function cycleSteps(cast: ProofLabels, proof: CycleProof): readonly CycleStep[] {
  const { recording } = cast;
  const { dependencies } = proof;
  const path = stepsOf(recording, dependencies, proof.kind === 'cycle' ? proof.edges : proof.lack.path);
  if (proof.kind === 'lack') {
    const { reader, key, element } = proof.lack;
    path.push({ from: reader, to: path[0]!.from, kind: READ_WRITE, element, key });
  }
  const steps = mergeSteps(recording, dependencies, path).map((step) =>
    isAntiDependency(step) ? withMissedElement(cast, dependencies, step) : step,
  );
  // Label the cycle first, so that the reads which show the order of appends come last in the table.
  for (const { from } of steps) cast.label(from);
  return steps;
}

export function describeCycle(cast: ProofLabels, proof: CycleProof): AnomalyText {
  const steps = cycleSteps(cast, proof);
  const described = steps.map((step) => describeStep(cast, proof.dependencies, step));
  const lost = underlyingLoss(cast, steps);
  return {
    ...cycleName(steps),
    ...(lost && { title: LOST_APPEND }),
    sentences: [
      ...described.map(({ sentence }) => sentence),
      CYCLE_SENTENCE,
      ...(lost ? lossSentences(cast, lost.loss, lost.element) : []),
    ],
    circle: steps.map(({ from }, at) => ({ transaction: cast.row(from), before: described[at]!.caption })),
  };
}

/** Fills in the element that a read missed. The dependency graph does not store it if no read returned that append. */
function withMissedElement(
  cast: ProofLabels,
  { versionOrders, externalReads }: Dependencies,
  step: CycleStep,
): CycleStep {
  const { from, to } = step;
  const key =
    step.key >= 0
      ? step.key
      : externalReads.find((read) => read.reader === from && versionOrders[read.key]!.unread.includes(to))!
          .key;
  const reads = cast.reads(from, key);
  const candidates = [...(step.element < 0 ? [] : [step.element]), ...cast.writes(to, key)];
  const element = candidates.find((one) => reads.some(({ elements }) => !elements.includes(one)));
  return { ...step, key, element: element ?? candidates[0]! };
}

export interface StepDescription {
  readonly sentence: string;
  /** The label of the step's arrow in the drawing. */
  readonly caption: string;
}

export function describeStep(
  cast: ProofLabels,
  dependencies: Dependencies,
  step: CycleStep,
): StepDescription {
  const { from, to, kind, element, key } = step;
  const { begins, ends } = cast.recording;
  const [one, other] = [cast.label(from), cast.label(to)];
  switch (kind) {
    case WRITE_WRITE:
      return {
        sentence: appendOrder(cast, dependencies, step),
        caption: `appended to ${cast.key(key)} before`,
      };
    case WRITE_READ:
      return {
        sentence: `${other} read ${cast.value(element)} from ${cast.key(key)}, which ${one} appended, so ${other} came after ${one}.`,
        caption: `its ${cast.value(element)} in ${cast.key(key)} was read by`,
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
      return {
        sentence: `${one} read ${cast.key(key)} without ${cast.value(element)}, which ${other} appended, so ${one} came before ${other}.`,
        caption: `read ${cast.key(key)} without ${cast.value(element)} of`,
      };
  }
}

/** Cites the read that shows the order of two appends. */
function appendOrder(
  cast: ProofLabels,
  { appendPositions }: Dependencies,
  { from, to, key }: CycleStep,
): string {
  const position = (element: number): number =>
    appendPositions[element]! < 0 ? Infinity : appendPositions[element]!;
  const earlier = cast.writes(from, key).reduce((a, b) => (position(b) < position(a) ? b : a));
  const later = cast.writes(to, key).find((element) => position(element) > position(earlier))!;
  const isRead = position(later) < Infinity;
  const { reader } = cast.findRead(key, ({ elements }) => {
    const [first, second] = [elements.indexOf(earlier), elements.lastIndexOf(later)];
    return first >= 0 && (isRead ? second > first : second < 0);
  })!;
  const [one, other, at] = [cast.label(from), cast.label(to), cast.key(key)];
  return `${cast.label(reader)} read ${at} with ${one}'s ${cast.value(earlier)} ${isRead ? 'before' : 'and without'} ${other}'s ${cast.value(later)}, so ${one} appended to ${at} before ${other}.`;
}

/**
 * Distinguishes a lost append from a stale read. Returns the loss if the key's last read also lacks the append, and that
 * read is a final read or follows a crash of the acknowledging node.
 */
function underlyingLoss(
  cast: ProofLabels,
  steps: readonly CycleStep[],
): { loss: LostElements; element: number } | undefined {
  const [miss, ...others] = steps.filter(isAntiDependency);
  if (miss === undefined || others.length > 0) return undefined;
  const { begins, ends } = cast.recording;
  const loss = findLostElements(cast, miss.key);
  if (!loss?.elements.includes(miss.element) || ends.at(miss.to) > begins.at(miss.from)) return undefined;
  const { faults, finalReads = Infinity } = cast.evidence;
  const node = cast.timing(miss.to).node ?? undefined;
  const crash = firstStopBetween(faults, node, ends.at(miss.to), ends.at(miss.from));
  const isLost = crash !== undefined || begins.at(loss.last.reader) > finalReads;
  const seenLater = (): boolean =>
    cast.findRead(
      miss.key,
      ({ reader, elements }) => begins.at(reader) > begins.at(miss.from) && elements.includes(miss.element),
    ) !== undefined;
  return isLost && !seenLater() ? { loss, element: miss.element } : undefined;
}
