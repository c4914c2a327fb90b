/** Describes anomalies of transactions with predicates in terms of inserts and selects. */
import { SESSION_EDGE, TIME_EDGE, WRITE_READ } from '../graph.ts';
import type { Proof } from '../judge.ts';
import type { ReadAnomaly } from '../read-anomaly.ts';
import { parseRowKey } from '../predicates.ts';
import { CYCLE_SENTENCE } from '../words.ts';
import type { AnomalyText } from './anomaly-text.ts';
import type { ProofLabels } from './labels.ts';
import { cycleName } from './cycle-names.ts';
import { cycleSteps, describeStep } from './cycles.ts';
import { formatOccurrenceCount } from '../../wording.ts';

export function describePredicateProof(labels: ProofLabels, proof: Proof): AnomalyText {
  if (proof.kind === 'misread')
    return { name: proof.misread.name, ...describePredicateMisread(labels, proof.misread) };
  if (proof.kind !== 'cycle' && proof.kind !== 'lack')
    throw new Error(`predicates have no proof of kind ${proof.kind}`);
  const steps = cycleSteps(labels, proof);
  const described = steps.map((step) => {
    if (step.kind === SESSION_EDGE || step.kind === TIME_EDGE)
      return describeStep(labels, proof.dependencies, step);
    const one = labels.label(step.from);
    const other = labels.label(step.to);
    const [group, row] = parseRowKey(labels.keyName(step.key));
    return step.kind === WRITE_READ
      ? {
          sentence: `${describeSelect(labels, step.to, step.key, 'with')}, which ${one} inserted, so ${other} came after ${one}.`,
          caption: `its row ${row} of ${group} was selected by`,
        }
      : {
          sentence: `${describeSelect(labels, step.from, step.key, 'without')}, which ${other} inserted (phantom), so ${one} came before ${other}.`,
          caption: `selected ${group} without row ${row} of`,
        };
  });
  const { name, adya } = cycleName(steps);
  return {
    name,
    adya: adya!.replace('G2-item', 'G2'),
    sentences: [...described.map(({ sentence }) => sentence), CYCLE_SENTENCE],
    circle: steps.map(({ from }, at) => ({
      transaction: labels.tableRowIndex(from),
      before: described[at]!.caption,
    })),
  };
}

/** Describes whether a select returned a row, such as `T1 selected k3 without row 2`. */
function describeSelect(
  labels: ProofLabels,
  reader: number,
  key: number,
  preposition: 'with' | 'without',
): string {
  const [group, row] = parseRowKey(labels.keyName(key));
  return `${labels.label(reader)} selected ${group} ${preposition} row ${row}`;
}

function describePredicateMisread(
  labels: ProofLabels,
  { name, key, element, other, ...misread }: ReadAnomaly,
): Omit<AnomalyText, 'name'> {
  const { writers, elementKeys } = labels.recording;
  const minOccurrences = name === 'duplicate element' ? 2 : 1;
  const reader =
    misread.reader >= 0
      ? misread.reader
      : labels.findRead(key, ({ elements }) => elements.length >= minOccurrences)!.reader;
  const withRow = describeSelect(labels, reader, key, 'with');
  const withoutRow = describeSelect(labels, reader, key, 'without');
  switch (name) {
    case 'aborted read':
      return {
        adya: 'G1a',
        sentences: [`${withRow}, which ${labels.label(other)} inserted, and ${labels.label(other)} failed.`],
      };
    case 'future read':
      return { sentences: [`${withRow} before it inserted that row itself.`] };
    case 'fractured read':
    case 'non-monotonic view': {
      const elements = labels.accesses(reader).flatMap((access) => (access.isRead ? access.elements : []));
      const seen = misread.seen ?? elements.find((one) => one !== element && writers.at(one) === other)!;
      const isLater = name === 'non-monotonic view';
      return {
        adya: isLater ? 'OTV' : 'G-single',
        sentences: [
          `${describeSelect(labels, reader, elementKeys.at(seen), 'with')}, which ${labels.label(other)} inserted.`,
          `${isLater ? 'Later, ' : ''}${withoutRow}, which ${labels.label(other)} inserted${seen === element ? '' : ' too'}.`,
        ],
      };
    }
    case 'internal': {
      const accesses = labels.accesses(reader, key);
      const sizes = accesses.map((access) => (access.isRead ? access.elements.length : 1));
      const change = sizes.findIndex((size, at) => at > 0 && accesses[at]!.isRead && size !== sizes[at - 1]);
      if (change < 0 || sizes.some((size) => size > 1))
        return { title: 'duplicate row', sentences: [describeDuplicateRow(labels, key)] };
      if (!accesses[change - 1]!.isRead)
        return {
          title: 'own write not seen',
          sentences: [`${withoutRow} after it had inserted that row itself.`],
        };
      return sizes[change] === 1
        ? { title: 'phantom', adya: 'PMP', sentences: [`${withoutRow}, and later with that row.`] }
        : { title: 'vanished row', sentences: [`${withRow}, and later without that row.`] };
    }
    case 'duplicate element':
      return { title: 'duplicate row', sentences: [describeDuplicateRow(labels, key)] };
    default: {
      const [, , isOutside] = parseRowKey(labels.keyName(key));
      return {
        sentences: [
          `${withRow}, which ${isOutside ? 'is outside the selected range' : 'no transaction inserted'}.`,
        ],
      };
    }
  }
}

function describeDuplicateRow(labels: ProofLabels, key: number): string {
  const { reader, elements } =
    labels.findRead(key, (read) => read.elements.length > 1) ?? labels.findRead(key, () => true)!;
  return `${describeSelect(labels, reader, key, 'with')} ${formatOccurrenceCount(elements.length)}.`;
}
