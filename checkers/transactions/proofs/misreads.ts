/** Describes anomalies that need no cycle: a single read, or a pair of reads, is already impossible. */
import { isList, unwrapTag } from '../../../history/json.ts';
import type { Json } from '../../../history/op.ts';
import { formatTimes } from '../../wording.ts';
import type { ReadAnomaly } from '../read-anomaly.ts';
import { FAILED } from '../recording.ts';
import { displayValue } from '../words.ts';
import { LOST_APPEND, type AnomalyText } from './anomaly-text.ts';
import type { ProofLabels, ListRead } from './labels.ts';
import { findLostElements, lossSentences } from './lost.ts';
import { describeInternalAnomaly } from './own.ts';

type UnnamedAnomalyText = Omit<AnomalyText, 'name'>;

const TIMEOUT_HINT = 'If a transaction that timed out was recorded as fail, record it as info.';

export function describeMisread(cast: ProofLabels, misread: ReadAnomaly): AnomalyText {
  return { name: misread.name, ...DESCRIBE_BY_ANOMALY[misread.name](cast, misread) };
}

const DESCRIBE_BY_ANOMALY: {
  readonly [name in ReadAnomaly['name']]: (cast: ProofLabels, misread: ReadAnomaly) => UnnamedAnomalyText;
} = {
  'garbage read'(cast, { reader, key, element }) {
    const found =
      reader >= 0 ? reader : cast.findRead(key, ({ elements }) => elements.includes(element))!.reader;
    const sentence = `${cast.label(found)} read ${cast.value(element)} from ${cast.key(key)}, and no transaction ${writeVerb(cast)} that value to ${cast.key(key)}.`;
    // A zero or empty value may come from the client: a lookup in a Go map or a default dictionary returns one for a
    // missing key.
    const isDefault = cast.recording.isOfRegisters && ['0', '-1', '""', '[]'].includes(cast.value(element));
    const hint = isDefault ? ['A key that was never written reads `null`.'] : [];
    return { sentences: [sentence, ...hint, ...typeHint(cast, key, element)] };
  },

  'initial value lost': (cast, { reader, key }) => ({
    sentences: [
      `${cast.label(reader)} read a list from ${cast.key(key)} that does not start with the initial value ${displayValue(cast.recording.keys[key]!.initialValue)}.`,
    ],
  }),

  'duplicate element'(cast, { key, element }) {
    const countIn = ({ elements }: ListRead): number => elements.filter((other) => other === element).length;
    const read = cast.findRead(key, (one) => countIn(one) > 1)!;
    const seen = `${cast.label(read.reader)} read ${cast.value(element)} from ${cast.key(key)} ${formatTimes(countIn(read))}`;
    const writer = cast.recording.writers.at(element);
    const appended = writer < 0 ? 'no transaction appended it' : `${cast.label(writer)} appended it once`;
    return { sentences: [`${seen}, and ${appended}.`] };
  },

  'incompatible order': (cast, misread) =>
    misread.other < 0 ? reorderedAppends(cast, misread) : divergentReads(cast, misread),

  'aborted read': (cast, { reader, key, element, other }) => ({
    adya: 'G1a',
    sentences: [
      `${cast.label(reader)} read ${cast.value(element)} from ${cast.key(key)}, which ${cast.label(other)} ${writeVerb(cast)}, and ${cast.label(other)} failed.`,
      TIMEOUT_HINT,
    ],
  }),

  'intermediate read'(cast, { reader, key, element, other }) {
    const [who, writer, at] = [cast.label(reader), cast.label(other), cast.key(key)];
    const writes = cast.writes(other, key);
    const next = cast.value(writes[writes.indexOf(element) + 1]!);
    const sentence = cast.recording.isOfRegisters
      ? `${who} read ${cast.value(element)} from ${at}, which ${writer} wrote and then replaced with ${next} before it committed.`
      : `${who} read ${cast.value(element)} from ${at} without ${next} next to it, although ${writer} appended both.`;
    return { adya: 'G1b', sentences: [sentence] };
  },

  'future read': (cast, { reader, key, element }) => ({
    sentences: [
      `${cast.label(reader)} read ${cast.value(element)} from ${cast.key(key)} before it ${writeVerb(cast)} that value itself.`,
    ],
  }),

  internal: describeInternalAnomaly,

  'fractured read'(cast, { reader, key, element, other }) {
    const { writers, elementKeys } = cast.recording;
    const seen = cast
      .accesses(reader)
      .flatMap((access) => (access.isRead ? access.elements : []))
      .find((one) => one !== element && writers.at(one) === other)!;
    const [who, writer] = [cast.label(reader), cast.label(other)];
    return {
      adya: 'G-single',
      sentences: [
        `${who} read ${cast.value(seen)} from ${cast.key(elementKeys.at(seen))}, which ${writer} appended.`,
        `${who} read ${cast.key(key)} without ${cast.value(element)}, which ${writer} appended too.`,
      ],
    };
  },

  'non-monotonic view'(cast, { reader, key, element, other, seen = element }) {
    const { elementKeys, isOfRegisters } = cast.recording;
    const [who, writer, at] = [cast.label(reader), cast.label(other), cast.key(key)];
    const source = `${writer} ${writeVerb(cast)}${seen === element ? '' : ' too'}`;
    return {
      adya: 'OTV',
      sentences: [
        `${who} read ${cast.value(seen)} from ${cast.key(elementKeys.at(seen))}, which ${writer} ${writeVerb(cast)}.`,
        isOfRegisters
          ? `Later, ${who} read a value of ${at} from before ${cast.value(element)}, which ${source}.`
          : `Later, ${who} read ${at} without ${cast.value(element)}, which ${source}.`,
      ],
    };
  },

  'lost update'(cast, { reader, key, element, other }) {
    const [both, at] = [`${cast.label(other)} and ${cast.label(reader)} both read`, cast.key(key)];
    const sentence = cast.recording.isOfRegisters
      ? `${both} ${element < 0 ? 'null' : cast.value(element)} from ${at}, and both wrote to it.`
      : `${both} the same ${at}, and both appended to it.`;
    return { adya: 'P4', sentences: [sentence] };
  },
};

function writeVerb({ recording }: ProofLabels): string {
  return recording.isOfRegisters ? 'wrote' : 'appended';
}

/** One transaction's appends to a key were read in another order, or the later one without the earlier one. */
function reorderedAppends(
  cast: ProofLabels,
  { reader: writer, key, element }: ReadAnomaly,
): UnnamedAnomalyText {
  const writes = cast.writes(writer, key);
  const earlier = writes[writes.indexOf(element) - 1]!;
  const appended = `${cast.label(writer)} appended ${cast.value(earlier)} and then ${cast.value(element)} to ${cast.key(key)}.`;
  const { reader, elements } = cast.findRead(key, (read) => {
    const [first, second] = [read.elements.lastIndexOf(earlier), read.elements.indexOf(element)];
    return second >= 0 && (first < 0 || first > second);
  })!;
  const how = elements.includes(earlier) ? 'before' : 'without';
  const seen = `${cast.label(reader)} read ${cast.key(key)} with ${cast.value(element)} ${how} ${cast.value(earlier)}.`;
  return { sentences: [appended, seen] };
}

/** Two reads of a list, neither of which is a prefix of the other. */
function divergentReads(cast: ProofLabels, { reader, key }: ReadAnomaly): UnnamedAnomalyText {
  const { writers, outcomes } = cast.recording;
  // Elements of failed transactions are a separate anomaly, and do not count towards the order.
  const ordered = ({ elements }: ListRead): readonly number[] =>
    elements.filter((element) => writers.at(element) < 0 || outcomes.at(writers.at(element)) !== FAILED);
  const forkOf = (one: ListRead, other: ListRead): readonly [number, number] | undefined => {
    const [a, b] = [ordered(one), ordered(other)];
    const at = a.findIndex((element, place) => place < b.length && element !== b[place]);
    return at < 0 ? undefined : [a[at]!, b[at]!];
  };
  const fork = (one: ListRead, other: ListRead): string => {
    const [a, b] = forkOf(one, other)!;
    return `${cast.label(one.reader)} read ${cast.value(a)} at the position in ${cast.key(key)} where ${cast.label(other.reader)} read ${cast.value(b)}. Appends never change earlier elements, so both reads cannot be right.`;
  };
  const loss = findLostElements(cast, key);
  if (loss !== undefined) {
    const lost = new Set(loss.elements);
    const lostIn = (read: ListRead): number | undefined => read.elements.find((element) => lost.has(element));
    const earlier = cast.findRead(
      key,
      (read) => lostIn(read) !== undefined && forkOf(read, loss.last) !== undefined,
    );
    if (earlier !== undefined) {
      const sentences = lossSentences(cast, loss, lostIn(earlier)!, earlier);
      return { title: LOST_APPEND, sentences: [...sentences, fork(earlier, loss.last)] };
    }
  }
  for (const read of cast.reads(reader, key)) {
    const other = cast.findRead(key, (candidate) => forkOf(read, candidate) !== undefined);
    if (other !== undefined) return { sentences: [fork(read, other)] };
  }
  throw new Error(`no read of ${cast.key(key)} contradicts the read that was reported as incompatible`);
}

/** Points out a written value that differs from the one read only in type, such as `1` and `"1"`. */
function typeHint(cast: ProofLabels, key: number, element: number): readonly string[] {
  const { values, elementKeys, writers } = cast.recording;
  const read = values[element]!;
  const twin = values.findIndex(
    (value, other) =>
      elementKeys.at(other) === key && writers.at(other) >= 0 && untaggedText(value) === untaggedText(read),
  );
  if (twin < 0) return [];
  return [
    `${cast.label(writers.at(twin))} ${writeVerb(cast)} ${cast.value(twin)}, which is ${typeOf(values[twin]!)} and not ${typeOf(read)}. If they are meant to be equal, the client must return the type that it wrote.`,
  ];
}

function untaggedText(value: Json): string {
  const word = unwrapTag(value, '#keyword') ?? value;
  return typeof word === 'object' ? JSON.stringify(word) : String(word).trim();
}

function typeOf(value: Json): string {
  if (unwrapTag(value, '#keyword') !== undefined) return 'a keyword';
  if (typeof value === 'object') return isList(value) ? 'a list' : 'an object';
  return `a ${typeof value}`;
}
