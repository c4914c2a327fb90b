/** Describes a read that contradicts an earlier step of its own transaction (Elle's `internal`). */
import type { ReadAnomaly } from '../read-anomaly.ts';
import type { AnomalyText } from './anomaly-text.ts';
import type { ProofLabels } from './labels.ts';

type UnnamedAnomalyText = Omit<AnomalyText, 'name'>;

const OWN_WRITE_NOT_SEEN = 'own write not seen';
const NON_REPEATABLE = 'non-repeatable read';

export function describeInternalAnomaly(
  cast: ProofLabels,
  { reader, key, isOwnWrite = false }: ReadAnomaly,
): UnnamedAnomalyText {
  const words = (cast.recording.isOfRegisters ? describeRegisterAnomaly : describeListAnomaly)(
    cast,
    reader,
    key,
    isOwnWrite,
  );
  if (words === undefined) throw new Error(`the reads of ${cast.key(key)} agree with their own transaction`);
  return words;
}

function describeRegisterAnomaly(
  cast: ProofLabels,
  reader: number,
  key: number,
  isOwnWrite: boolean,
): UnnamedAnomalyText | undefined {
  const [who, at] = [cast.label(reader), cast.key(key)];
  const text = (element: number | undefined): string =>
    element === undefined ? 'null' : cast.value(element);
  let known: { readonly isRead: boolean; readonly element: number | undefined } | undefined;
  for (const access of cast.accesses(reader, key)) {
    const element = access.isRead ? access.elements[0] : cast.recording.canonicalElement(access.element);
    if (!access.isRead || known === undefined) known = { isRead: access.isRead, element };
    if (known.element === element || (isOwnWrite && known.isRead)) continue;
    const sentence = known.isRead
      ? `${who} read ${text(known.element)} from ${at} and then ${text(element)}, without writing to ${at} in between.`
      : `${who} wrote ${text(known.element)} to ${at} and then read ${text(element)} from it.`;
    return {
      title: known.isRead ? NON_REPEATABLE : OWN_WRITE_NOT_SEEN,
      sentences: [sentence, ...(element === undefined ? [] : writerSentence(cast, reader, element))],
    };
  }
  return undefined;
}

function describeListAnomaly(
  cast: ProofLabels,
  reader: number,
  key: number,
  isOwnWrite: boolean,
): UnnamedAnomalyText | undefined {
  const [who, at] = [cast.label(reader), cast.key(key)];
  const own: number[] = [];
  /** The previous read, plus the transaction's appends since then. */
  let expected: number[] | undefined;
  for (const access of cast.accesses(reader, key)) {
    if (!access.isRead) {
      own.push(access.element);
      expected?.push(access.element);
      continue;
    }
    const list = access.elements;
    const missing = own.find((element) => !list.includes(element));
    if (missing !== undefined) {
      const sentence = `${who} appended ${cast.value(missing)} to ${at} and then read ${at} without it.`;
      return { title: OWN_WRITE_NOT_SEEN, sentences: [sentence] };
    }
    const changed = isOwnWrite
      ? undefined
      : expected && describeChangeBetweenReads(cast, reader, key, expected, list);
    if (changed !== undefined) return { title: NON_REPEATABLE, sentences: changed };
    const tail = list.slice(-own.length || list.length);
    if (own.some((element, place) => tail[place] !== element)) {
      const sentence = `${who} appended ${own.map((element) => cast.value(element)).join(' and then ')} to ${at}, and then read a list that does not end that way.`;
      return { title: 'own write out of order', sentences: [sentence] };
    }
    expected = [...list];
  }
  return undefined;
}

function describeChangeBetweenReads(
  cast: ProofLabels,
  reader: number,
  key: number,
  expected: readonly number[],
  list: readonly number[],
): readonly string[] | undefined {
  if (expected.length === list.length && expected.every((element, at) => element === list[at]))
    return undefined;
  const twice = `${cast.label(reader)} read ${cast.key(key)} twice, and`;
  const [before, after] = [new Set(expected), new Set(list)];
  const appeared = list.find((element) => !before.has(element));
  const element = appeared ?? expected.find((one) => !after.has(one));
  if (element === undefined) return [`${twice} the second read has the elements in a different order.`];
  const how = appeared === undefined ? 'disappeared' : 'appeared';
  return [
    `${twice} ${cast.value(element)} ${how} between the two reads.`,
    ...writerSentence(cast, reader, element),
  ];
}

function writerSentence(cast: ProofLabels, reader: number, element: number): readonly string[] {
  const { writers, elementKeys, isOfRegisters, repeats, keys } = cast.recording;
  const writer = writers.at(element);
  const isAmbiguous = repeats.has(element) || keys[elementKeys.at(element)]!.initial === element;
  if (writer < 0 || writer === reader || isAmbiguous) return [];
  const verb = isOfRegisters ? 'wrote' : 'appended';
  return [`${cast.label(writer)} ${verb} ${cast.value(element)} to ${cast.key(elementKeys.at(element))}.`];
}
