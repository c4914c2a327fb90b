/** Describes a read that contradicts an earlier step of its own transaction (Elle's `internal`). */
import type { ReadAnomaly } from '../read-anomaly.ts';
import type { AnomalyText } from './anomaly-text.ts';
import type { ProofLabels } from './labels.ts';

type UnnamedAnomalyText = Omit<AnomalyText, 'name'>;

const OWN_WRITE_NOT_SEEN = 'own write not seen';
const NON_REPEATABLE_READ_TITLE = 'non-repeatable read';

export function describeInternalAnomaly(
  labels: ProofLabels,
  { reader, key, isOwnWrite = false }: ReadAnomaly,
): UnnamedAnomalyText {
  const words = (labels.recording.isRegisterHistory ? describeRegisterAnomaly : describeListAnomaly)(
    labels,
    reader,
    key,
    isOwnWrite,
  );
  if (words === undefined)
    throw new Error(`the reads of ${labels.keyName(key)} agree with their own transaction`);
  return words;
}

function describeRegisterAnomaly(
  labels: ProofLabels,
  reader: number,
  key: number,
  isOwnWrite: boolean,
): UnnamedAnomalyText | undefined {
  const readerLabel = labels.label(reader);
  const at = labels.keyName(key);
  const text = (element: number | undefined): string =>
    element === undefined ? 'null' : labels.mentionElement(element);
  let lastAccess: { readonly isRead: boolean; readonly element: number | undefined } | undefined;
  for (const access of labels.accesses(reader, key)) {
    const element = access.isRead ? access.elements[0] : labels.recording.canonicalElement(access.element);
    if (!access.isRead || lastAccess === undefined) lastAccess = { isRead: access.isRead, element };
    if (lastAccess.element === element || (isOwnWrite && lastAccess.isRead)) continue;
    const sentence = lastAccess.isRead
      ? `${readerLabel} read ${text(lastAccess.element)} from ${at} and then ${text(element)}, without writing to ${at} in between.`
      : `${readerLabel} wrote ${text(lastAccess.element)} to ${at} and then read ${text(element)} from it.`;
    return {
      title: lastAccess.isRead ? NON_REPEATABLE_READ_TITLE : OWN_WRITE_NOT_SEEN,
      sentences: [sentence, ...(element === undefined ? [] : writerSentence(labels, reader, element))],
    };
  }
  return undefined;
}

function describeListAnomaly(
  labels: ProofLabels,
  reader: number,
  key: number,
  isOwnWrite: boolean,
): UnnamedAnomalyText | undefined {
  const readerLabel = labels.label(reader);
  const at = labels.keyName(key);
  const ownElements: number[] = [];
  /** The previous read, plus the transaction's appends since then. */
  let expected: number[] | undefined;
  for (const access of labels.accesses(reader, key)) {
    if (!access.isRead) {
      ownElements.push(access.element);
      expected?.push(access.element);
      continue;
    }
    const list = access.elements;
    const missing = ownElements.find((element) => !list.includes(element));
    if (missing !== undefined) {
      const sentence = `${readerLabel} appended ${labels.mentionElement(missing)} to ${at} and then read ${at} without it.`;
      return { title: OWN_WRITE_NOT_SEEN, sentences: [sentence] };
    }
    const changed = isOwnWrite
      ? undefined
      : expected && describeChangeBetweenReads(labels, reader, key, expected, list);
    if (changed !== undefined) return { title: NON_REPEATABLE_READ_TITLE, sentences: changed };
    const tail = list.slice(-ownElements.length || list.length);
    if (ownElements.some((element, place) => tail[place] !== element)) {
      const sentence = `${readerLabel} appended ${ownElements.map((element) => labels.mentionElement(element)).join(' and then ')} to ${at}, and then read a list that does not end that way.`;
      return { title: 'own write out of order', sentences: [sentence] };
    }
    expected = [...list];
  }
  return undefined;
}

function describeChangeBetweenReads(
  labels: ProofLabels,
  reader: number,
  key: number,
  expected: readonly number[],
  list: readonly number[],
): readonly string[] | undefined {
  if (expected.length === list.length && expected.every((element, at) => element === list[at]))
    return undefined;
  const readTwiceText = `${labels.label(reader)} read ${labels.keyName(key)} twice, and`;
  const before = new Set(expected);
  const after = new Set(list);
  const appeared = list.find((element) => !before.has(element));
  const element = appeared ?? expected.find((one) => !after.has(one));
  if (element === undefined)
    return [`${readTwiceText} the second read has the elements in a different order.`];
  const verb = appeared === undefined ? 'disappeared' : 'appeared';
  return [
    `${readTwiceText} ${labels.mentionElement(element)} ${verb} between the two reads.`,
    ...writerSentence(labels, reader, element),
  ];
}

function writerSentence(labels: ProofLabels, reader: number, element: number): readonly string[] {
  const { writers, elementKeys, isRegisterHistory, repeatedWrites, keys } = labels.recording;
  const writer = writers.at(element);
  const isAmbiguous = repeatedWrites.has(element) || keys[elementKeys.at(element)]!.initial === element;
  if (writer < 0 || writer === reader || isAmbiguous) return [];
  const verb = isRegisterHistory ? 'wrote' : 'appended';
  return [
    `${labels.label(writer)} ${verb} ${labels.mentionElement(element)} to ${labels.keyName(elementKeys.at(element))}.`,
  ];
}
