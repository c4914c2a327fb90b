/** Puts the proofs of the checkers of sets and queues into words. */
import { traitsOfCheck } from '../../../../checkers/catalogue.ts';
import type { DuplicateProof, LossProof, SourceProof } from '../../../../checkers/objects/element-proofs.ts';
import { firstElementProofOf } from '../../../../checkers/proofs.ts';
import { formatOccurrenceCount } from '../../../../checkers/wording.ts';
import type { Json } from '../../../../history/op.ts';
import { mayTakeEffect, type ObservedOperation } from '../../../../checkers/observed.ts';
import { formatInvocationTime, describeFailedWithEffect, describeOperation } from '../phrases.ts';
import { displayValue } from '../value.ts';
import { acknowledgementSentence, describeResponse, lossSentence } from './loss.ts';
import { capitalize, finderOf, type CheckExplanation, type ViolationExplainer } from './topic.ts';

type Find = (index: number) => ObservedOperation;

export const elementsExplainer: ViolationExplainer = (check, operations) => {
  const { key, proof } = firstElementProofOf(check);
  const find = finderOf(operations);
  if (proof === undefined) return undefined;
  switch (proof.class) {
    case 'lost':
      return explainLoss(proof, find, key);
    case 'stale':
      return explainStaleRead(proof, find);
    case 'duplicated':
      return explainDuplicate(proof, find);
    default:
      return explainMissingSource(
        proof,
        find,
        traitsOfCheck(check.checker).object === 'queue' ? 'enqueued' : 'added',
      );
  }
};

function explainLoss(proof: LossProof, find: Find, key: string): CheckExplanation {
  const { count, element, elements, acknowledged, writes, copies } = proof;
  const read = find(proof.read);
  const witness = proof.witness === null ? undefined : find(proof.witness.read);
  // An element whose add was not acknowledged is known from an earlier read.
  const sightings = witness !== undefined && acknowledged < count ? [witness] : [];

  const closing =
    copies === undefined
      ? `The last read${key && ` of key ${displayValue(key)}`} lacks ${count === 1 ? displayValue(element) : 'all of them'}: ${describeResponse(read)}.`
      : `The queue was empty after ${describeResponse(read)}.` +
        (copies.missing > count ? ` With their repetitions, ${copies.missing} are missing.` : '') +
        (copies.excused > 0
          ? ` Dequeues of unknown outcome can account for at most ${copies.excused} of them.`
          : '');

  return {
    pattern: 'lost element',
    sentences: [
      lossSentence(
        acknowledged === count ? 'acknowledged element' : 'element',
        elements.map((one) => displayValue(one)),
        count,
      ),
      ...writes.map((group) => acknowledgementSentence(group, find, count)),
      ...sightings.map((sighting) => returnSentence(proof.witness!.element, sighting)),
      closing,
    ],
    citedOperations: [...writes.flatMap(({ first, last }) => [find(first), find(last)]), ...sightings, read],
    isLoss: true,
    wasPresent: witness !== undefined,
  };
}

function explainStaleRead(
  { element, writes: [write], witness, read }: LossProof,
  find: Find,
): CheckExplanation {
  const known = find(write?.first ?? witness!.read);
  return {
    pattern: 'stale read',
    sentences: [
      write ? acknowledgementSentence(write, find, 1) : returnSentence(element, known),
      `A read that began later lacks ${displayValue(element)}: ${describeResponse(find(read))}.`,
    ],
    citedOperations: [known, find(read)],
  };
}

function explainDuplicate({ element, times, reads, writes }: DuplicateProof, find: Find): CheckExplanation {
  const takes = reads.map(find);
  const sentences =
    writes === undefined
      ? [
          `${capitalize(describeResponse(takes[0]!))}, contains ${displayValue(element)} ${formatOccurrenceCount(times)}, but a set cannot contain duplicates.`,
        ]
      : [
          `${displayValue(element)} was dequeued ${formatOccurrenceCount(times)}, but by then enqueued at most ${formatOccurrenceCount(writes.count)}.`,
          ...takes.map((take) => `It was returned to ${describeResponse(take)}.`),
        ];
  return {
    pattern: 'duplicate element',
    sentences,
    citedOperations: [...(writes?.first.map(find) ?? []), ...takes],
  };
}

function explainMissingSource(proof: SourceProof, find: Find, verb: string): CheckExplanation {
  const { element, failures } = proof;
  const read = find(proof.read);
  const write = proof.write === null ? undefined : find(proof.write);
  const seen = returnSentence(element, read);

  if (write !== undefined && failures > 0) {
    const lead =
      failures === 1 ? 'The only attempt until then' : 'Every attempt until then failed. The first';
    return {
      pattern: 'dirty read',
      sentences: [seen, ...describeFailedWithEffect(write, lead)],
      citedOperations: [write, read],
    };
  }
  if (write !== undefined && (mayTakeEffect(write) || proof.class === 'early')) {
    const what = mayTakeEffect(write) ? verb : 'sent';
    const late = `${displayValue(element)} was ${what} only after this operation had completed, by ${describeOperation(write)}${formatInvocationTime(write)}.`;
    return { pattern: 'early element', sentences: [seen, late], citedOperations: [read] };
  }
  return {
    pattern: 'phantom element',
    sentences: [seen, `${displayValue(element)} was never ${verb}.`],
    citedOperations: [read],
  };
}

const returnSentence = (element: Json, read: ObservedOperation): string =>
  `${displayValue(element)} was returned to ${describeResponse(read)}.`;
