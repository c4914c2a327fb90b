/** Puts the proofs of the checkers of sets and queues into words. */
import { traitsOfCheck } from '../../../../checkers/catalogue.ts';
import type { DuplicateProof, LossProof, SourceProof } from '../../../../checkers/objects/element-proofs.ts';
import { firstElementProofOf } from '../../../../checkers/proofs.ts';
import type { CheckResult } from '../../../../checkers/types.ts';
import { formatOccurrenceCount } from '../../../../checkers/wording.ts';
import { isList } from '../../../../history/json.ts';
import type { Json } from '../../../../history/op.ts';
import { mayTakeEffect, type ObservedOperation } from '../../../../checkers/observed.ts';
import { formatInvocationTime, describeFailedWithEffect, typeHint, describeOperation } from '../phrases.ts';
import { differsOnlyInType, isSameValue } from '../../../../checkers/identity.ts';
import { displayValue } from '../value.ts';
import { acknowledgementSentence, describeResponse, lossSentence } from './loss.ts';
import { capitalize, finderOf, type CheckExplanation, type ViolationExplainer } from './topic.ts';

/** Suggest a broken read only after this many lost elements and empty reads. A single crash can explain fewer. */
const MANY = 5;

type Find = (index: number) => ObservedOperation;

export function elementsExplainer(check: CheckResult): ViolationExplainer {
  const { key, proof } = firstElementProofOf(check);
  if (proof === undefined) return { explain: () => undefined };

  const [write, verb] =
    traitsOfCheck(check.checker).object === 'queue' ? ['enqueue', 'enqueued'] : ['add', 'added'];
  /** Signs of a mistake in the client: a written value that differs only in type, and reads that are all empty. */
  let twin: Json | undefined;
  let emptyReads = 0;
  /** The acknowledged adds that overlap the first lost one. */
  const rivals: ObservedOperation[] = [];
  const firstLost = 'acknowledged' in proof ? proof.writes[0]?.first : undefined;
  let firstLostEnd = Infinity;
  return {
    notice(operation) {
      const { key: own = '', op, end, f, value, outcome, result } = operation;
      if (own !== key) return;
      if (op === firstLost) firstLostEnd = end;
      else if (f === 'add' && outcome === 'ok' && end > (firstLost ?? Infinity) && op < firstLostEnd)
        rivals.push(operation);
      if (f === write && differsOnlyInType(value, proof.element)) twin ??= value;
      if (f === 'read' && outcome === 'ok')
        emptyReads += isList(result) && result.length === 0 ? 1 : -Infinity;
    },
    explain(operations) {
      const find = finderOf(operations);
      switch (proof.class) {
        case 'lost':
          return {
            ...explainLoss(proof, find, key, emptyReads),
            wasContended: hasAny(find(proof.read), rivals),
          };
        case 'stale':
          return explainStaleRead(proof, find);
        case 'duplicated':
          return explainDuplicate(proof, find);
        default:
          return explainMissingSource(proof, find, verb, twin);
      }
    },
  };
}

/** Returns whether `read` has the element of one of the adds. */
function hasAny({ result }: ObservedOperation, adds: readonly ObservedOperation[]): boolean {
  return isList(result) && adds.some(({ value }) => result.some((element) => isSameValue(element, value)));
}

function explainLoss(proof: LossProof, find: Find, key: string, emptyReads: number): CheckExplanation {
  const { count, element, elements, acknowledged, writes, copies } = proof;
  const read = find(proof.read);
  const witness = proof.witness === null ? undefined : find(proof.witness.read);
  // An element whose add was not acknowledged is known from an earlier read.
  const sightings = witness !== undefined && acknowledged < count ? [witness] : [];

  const hint =
    count >= MANY && emptyReads >= MANY
      ? ` All ${emptyReads} reads of this set were empty; check that the read returns its result.`
      : '';
  const closing =
    copies === undefined
      ? `The last read${key && ` of key ${displayValue(key)}`} lacks ${count === 1 ? displayValue(element) : 'all of them'}: ${describeResponse(read)}.${hint}`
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

function explainMissingSource(
  proof: SourceProof,
  find: Find,
  verb: string,
  twin: Json | undefined,
): CheckExplanation {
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
    sentences: [
      seen,
      `${displayValue(element)} was never ${verb}.`,
      ...(twin === undefined ? [] : [typeHint(element, twin)]),
    ],
    citedOperations: [read],
  };
}

const returnSentence = (element: Json, read: ObservedOperation): string =>
  `${displayValue(element)} was returned to ${describeResponse(read)}.`;
