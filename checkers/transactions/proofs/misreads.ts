/** Describes anomalies that need no cycle: a single read, or a pair of reads, is already impossible. */
import { saysOutcomeIsOpen } from '../../../history/error-words.ts';
import { isList, unwrapTag } from '../../../history/json.ts';
import type { Json } from '../../../history/op.ts';
import { formatOccurrenceCount } from '../../wording.ts';
import type { ReadAnomaly } from '../read-anomaly.ts';
import { FAILED, UNKNOWN } from '../recording.ts';
import { displayValue } from '../words.ts';
import { LOST_APPEND, type AnomalyText } from './anomaly-text.ts';
import type { ProofLabels, ListRead } from './labels.ts';
import { findLostElements, lossSentences } from './lost.ts';
import { describeInternalAnomaly } from './own.ts';

type UnnamedAnomalyText = Omit<AnomalyText, 'name'>;

export function describeMisread(labels: ProofLabels, misread: ReadAnomaly): AnomalyText {
  const { name, reader, other } = misread;
  // An incompatible order cites reads that are found only while it is described.
  if (name !== 'incompatible order' && reader >= 0) labels.noteReader(reader);
  if (name === 'lost update') labels.noteReader(other);
  return { name, ...DESCRIBE_BY_ANOMALY[name](labels, misread) };
}

const DESCRIBE_BY_ANOMALY: {
  readonly [name in ReadAnomaly['name']]: (labels: ProofLabels, misread: ReadAnomaly) => UnnamedAnomalyText;
} = {
  'garbage read'(labels, { reader, key, element }) {
    const found =
      reader >= 0 ? reader : labels.findRead(key, ({ elements }) => elements.includes(element))!.reader;
    const sentence = `${labels.label(found)} read ${labels.mentionElement(element)} from ${labels.keyName(key)}, and no transaction ${chooseVerbForWrite(labels)} that value to ${labels.keyName(key)}.`;
    // A zero or empty value may come from the client: a lookup in a Go map or a default dictionary returns one for a
    // missing key.
    const isDefault =
      labels.recording.isRegisterHistory && ['0', '-1', '""', '[]'].includes(labels.mentionElement(element));
    const hint = isDefault ? ['A key that was never written reads `null`.'] : [];
    return { sentences: [sentence, ...hint, ...typeHint(labels, key, element)] };
  },

  'initial value lost': (labels, { reader, key }) => ({
    sentences: [
      `${labels.label(reader)} read a list from ${labels.keyName(key)} that does not start with the initial value ${displayValue(labels.recording.keys[key]!.initialValue)}.`,
    ],
  }),

  'duplicate element'(labels, { key, element }) {
    const countIn = ({ elements }: ListRead): number => elements.filter((other) => other === element).length;
    const read = labels.findRead(key, (one) => countIn(one) > 1)!;
    const seen = `${labels.label(read.reader)} read ${labels.mentionElement(element)} from ${labels.keyName(key)} ${formatOccurrenceCount(countIn(read))}`;
    const writer = labels.recording.writers.at(element);
    const appended = writer < 0 ? 'no transaction appended it' : `${labels.label(writer)} appended it once`;
    return { sentences: [`${seen}, and ${appended}.`] };
  },

  'incompatible order': (labels, misread) =>
    misread.other < 0 ? describeReorderedAppends(labels, misread) : describeDivergentReads(labels, misread),

  'aborted read': (labels, { reader, key, element, other }) => ({
    adya: 'G1a',
    sentences: [
      `${labels.label(reader)} read ${labels.mentionElement(element)} from ${labels.keyName(key)}, which ${labels.label(other)} ${chooseVerbForWrite(labels)}, and ${labels.label(other)} failed.`,
      ...hintForAbortedRead(labels, reader, other),
    ],
  }),

  'intermediate read'(labels, { reader, key, element, other }) {
    const readerLabel = labels.label(reader);
    const writer = labels.label(other);
    const at = labels.keyName(key);
    const writes = labels.writtenElements(other, key);
    const next = labels.mentionElement(writes[writes.indexOf(element) + 1]!);
    const sentence = labels.recording.isRegisterHistory
      ? `${readerLabel} read ${labels.mentionElement(element)} from ${at}, which ${writer} wrote and then replaced with ${next} before it committed.`
      : `${readerLabel} read ${labels.mentionElement(element)} from ${at} without ${next} next to it, although ${writer} appended both.`;
    return { adya: 'G1b', sentences: [sentence] };
  },

  'future read': (labels, { reader, key, element }) => ({
    sentences: [
      `${labels.label(reader)} read ${labels.mentionElement(element)} from ${labels.keyName(key)} before it ${chooseVerbForWrite(labels)} that value itself.`,
    ],
  }),

  internal: describeInternalAnomaly,

  'fractured read'(labels, { reader, key, element, other }) {
    const { writers, elementKeys } = labels.recording;
    const seen = labels
      .accesses(reader)
      .flatMap((access) => (access.isRead ? access.elements : []))
      .find((one) => one !== element && writers.at(one) === other)!;
    const readerLabel = labels.label(reader);
    const writer = labels.label(other);
    return {
      adya: 'G-single',
      sentences: [
        `${readerLabel} read ${labels.mentionElement(seen)} from ${labels.keyName(elementKeys.at(seen))}, which ${writer} appended.`,
        `${readerLabel} read ${labels.keyName(key)} without ${labels.mentionElement(element)}, which ${writer} appended too.`,
      ],
      circle: partialViewCycle(labels, { reader, key, element, other }, seen),
    };
  },

  'non-monotonic view'(labels, { reader, key, element, other, seen = element }) {
    const { elementKeys, isRegisterHistory } = labels.recording;
    const readerLabel = labels.label(reader);
    const writer = labels.label(other);
    const at = labels.keyName(key);
    const source = `${writer} ${chooseVerbForWrite(labels)}${seen === element ? '' : ' too'}`;
    return {
      adya: 'OTV',
      sentences: [
        `${readerLabel} read ${labels.mentionElement(seen)} from ${labels.keyName(elementKeys.at(seen))}, which ${writer} ${chooseVerbForWrite(labels)}.`,
        isRegisterHistory
          ? `Later, ${readerLabel} read a value of ${at} from before ${labels.mentionElement(element)}, which ${source}.`
          : `Later, ${readerLabel} read ${at} without ${labels.mentionElement(element)}, which ${source}.`,
      ],
      circle: partialViewCycle(labels, { reader, key, element, other }, seen),
    };
  },

  'lost update'(labels, { reader, key, element, other }) {
    const bothReadText = `${labels.label(other)} and ${labels.label(reader)} both read`;
    const at = labels.keyName(key);
    const sentence = labels.recording.isRegisterHistory
      ? `${bothReadText} ${element < 0 ? 'null' : labels.mentionElement(element)} from ${at}, and both wrote to it.`
      : `${bothReadText} the same ${at}, and both appended to it.`;
    const before = `read ${at} without the ${labels.recording.isRegisterHistory ? 'write' : 'append'} of`;
    const circle = [other, reader].map((one) => ({ transaction: labels.tableRowIndex(one), before }));
    return { adya: 'P4', sentences: [sentence], circle };
  },
};

/** The reader saw the element `seen` of the transaction `other`, and missed another. */
function partialViewCycle(
  labels: ProofLabels,
  { reader, key, element, other }: Pick<ReadAnomaly, 'reader' | 'key' | 'element' | 'other'>,
  seen: number,
): NonNullable<AnomalyText['circle']> {
  const seenKey = labels.keyName(labels.recording.elementKeys.at(seen));
  return [
    {
      transaction: labels.tableRowIndex(reader),
      before: `read ${labels.keyName(key)} without ${labels.mentionElement(element)} of`,
    },
    {
      transaction: labels.tableRowIndex(other),
      before: `its ${labels.mentionElement(seen)} in ${seenKey} was read by`,
    },
  ];
}

/** A writer that began after the read cannot be its source, whatever its outcome. */
function hintForAbortedRead(labels: ProofLabels, reader: number, writer: number): readonly string[] {
  const { begins, ends, errors } = labels.recording;
  if (ends.at(reader) >= 0 && ends.at(reader) < begins.at(writer))
    return [
      `${labels.label(writer)} began only after ${labels.label(reader)} had ended, so the value may be left from an earlier run.`,
    ];
  const error = errors.get(writer);
  const mayHaveTimedOut = error === undefined || saysOutcomeIsOpen(error);
  return mayHaveTimedOut ? ['If a transaction that timed out was recorded as fail, record it as info.'] : [];
}

function chooseVerbForWrite({ recording }: ProofLabels): string {
  return recording.isRegisterHistory ? 'wrote' : 'appended';
}

/** One transaction's appends to a key were read in another order, or the later one without the earlier one. */
function describeReorderedAppends(
  labels: ProofLabels,
  { reader: writer, key, element }: ReadAnomaly,
): UnnamedAnomalyText {
  const writes = labels.writtenElements(writer, key);
  const earlier = writes[writes.indexOf(element) - 1]!;
  const appended = `${labels.label(writer)} appended ${labels.mentionElement(earlier)} and then ${labels.mentionElement(element)} to ${labels.keyName(key)}.`;
  const { reader, elements } = labels.findRead(key, (read) => {
    const first = read.elements.lastIndexOf(earlier);
    const second = read.elements.indexOf(element);
    return second >= 0 && (first < 0 || first > second);
  })!;
  labels.noteReader(reader);
  const preposition = elements.includes(earlier) ? 'before' : 'without';
  const seen = `${labels.label(reader)} read ${labels.keyName(key)} with ${labels.mentionElement(element)} ${preposition} ${labels.mentionElement(earlier)}.`;
  return { sentences: [appended, seen] };
}

/** An element that vanishes is an aborted read if its transaction failed, which an unknown outcome leaves open. */
function unknownWriterSentences(labels: ProofLabels, elements: readonly number[]): readonly string[] {
  const { writers, outcomes } = labels.recording;
  return elements
    .filter((element) => writers.at(element) >= 0 && outcomes.at(writers.at(element)) === UNKNOWN)
    .map(
      (element) =>
        `${labels.label(writers.at(element))} appended ${labels.mentionElement(element)}, and its outcome is unknown. If it failed, the read of that element is an aborted read.`,
    );
}

/** Two reads of a list, neither of which is a prefix of the other. */
function describeDivergentReads(labels: ProofLabels, { reader, key }: ReadAnomaly): UnnamedAnomalyText {
  const { writers, outcomes } = labels.recording;
  // Elements of failed transactions are a separate anomaly, and do not count towards the order.
  const ordered = ({ elements }: ListRead): readonly number[] =>
    elements.filter((element) => writers.at(element) < 0 || outcomes.at(writers.at(element)) !== FAILED);
  const forkOf = (one: ListRead, other: ListRead): readonly [number, number] | undefined => {
    const a = ordered(one);
    const b = ordered(other);
    const at = a.findIndex((element, place) => place < b.length && element !== b[place]);
    return at < 0 ? undefined : [a[at]!, b[at]!];
  };
  const fork = (one: ListRead, other: ListRead): string => {
    const [a, b] = forkOf(one, other)!;
    for (const read of [one, other]) labels.noteReader(read.reader);
    return `${labels.label(one.reader)} read ${labels.mentionElement(a)} at the position in ${labels.keyName(key)} where ${labels.label(other.reader)} read ${labels.mentionElement(b)}. Appends never change earlier elements, so both reads cannot be right.`;
  };
  const loss = findLostElements(labels, key);
  if (loss !== undefined) {
    const lost = new Set(loss.elements);
    const lostIn = (read: ListRead): number | undefined => read.elements.find((element) => lost.has(element));
    const earlier = labels.findRead(
      key,
      (read) => lostIn(read) !== undefined && forkOf(read, loss.lastRead) !== undefined,
    );
    if (earlier !== undefined) {
      const sentences = lossSentences(labels, loss, lostIn(earlier)!, earlier);
      return { title: LOST_APPEND, sentences: [...sentences, fork(earlier, loss.lastRead)] };
    }
  }
  for (const read of labels.reads(reader, key)) {
    const other = labels.findRead(key, (candidate) => forkOf(read, candidate) !== undefined);
    if (other !== undefined)
      return { sentences: [fork(read, other), ...unknownWriterSentences(labels, forkOf(read, other)!)] };
  }
  throw new Error(`no read of ${labels.keyName(key)} contradicts the read that was reported as incompatible`);
}

/** Points out a written value that differs from the one read only in type, such as `1` and `"1"`. */
function typeHint(labels: ProofLabels, key: number, element: number): readonly string[] {
  const { values, elementKeys, writers } = labels.recording;
  const read = values[element]!;
  const twin = values.findIndex(
    (value, other) =>
      elementKeys.at(other) === key && writers.at(other) >= 0 && untaggedText(value) === untaggedText(read),
  );
  if (twin < 0) return [];
  return [
    `${labels.label(writers.at(twin))} ${chooseVerbForWrite(labels)} ${labels.mentionElement(twin)}, which is ${describeValueType(values[twin]!)} and not ${describeValueType(read)}. If they are meant to be equal, the client must return the type that it wrote.`,
  ];
}

function untaggedText(value: Json): string {
  const word = unwrapTag(value, '#keyword') ?? value;
  return typeof word === 'object' ? JSON.stringify(word) : String(word).trim();
}

function describeValueType(value: Json): string {
  if (unwrapTag(value, '#keyword') !== undefined) return 'a keyword';
  if (typeof value === 'object') return isList(value) ? 'a list' : 'an object';
  return `a ${typeof value}`;
}
