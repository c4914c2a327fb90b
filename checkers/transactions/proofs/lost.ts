/** Describes acknowledged appends that disappeared from a list. */
import { formatNsAsSeconds } from '../../wording.ts';
import { OK } from '../recording.ts';
import { plural, joinWithAnd } from '../../../history/wording.ts';
import type { ProofLabels, ListRead } from './labels.ts';

export interface LostElements {
  readonly key: number;
  /** The read of the key that began last. */
  readonly lastRead: ListRead;
  /** Elements that were acknowledged before `lastRead` began and that `lastRead` lacks. */
  readonly elements: readonly number[];
}

/** The writers of at most this many lost elements are listed. */
const MAX_LISTED_WRITERS = 4;

export function findLostElements(labels: ProofLabels, key: number): LostElements | undefined {
  const { recording } = labels;
  let lastRead: ListRead | undefined;
  // Transactions are numbered in the order in which they began.
  for (let reader = recording.length - 1; reader >= 0 && lastRead === undefined; reader--)
    lastRead = labels.reads(reader, key).at(-1);
  if (lastRead === undefined) return undefined;
  const present = new Set(lastRead.elements);
  const readStart = recording.begins.at(lastRead.reader);
  const elements: number[] = [];
  for (let element = 0; element < recording.values.length; element++) {
    const writer = recording.writers.at(element);
    if (recording.elementKeys.at(element) !== key || writer < 0 || present.has(element)) continue;
    if (recording.outcomes.at(writer) === OK && recording.ends.at(writer) < readStart) elements.push(element);
  }
  return elements.length === 0 ? undefined : { key, lastRead, elements };
}

/** `first` is listed before the other lost elements. `earlier` is a read that returned it. */
export function lossSentences(
  labels: ProofLabels,
  loss: LostElements,
  first: number,
  earlier?: ListRead,
): readonly string[] {
  const { key, lastRead, elements } = loss;
  const listed = [first, ...elements.filter((element) => element !== first)].slice(0, MAX_LISTED_WRITERS);
  const values = (listedElements: readonly number[], total = listedElements.length): string =>
    joinWithAnd(
      listedElements.map((element) => labels.mentionElement(element)),
      MAX_LISTED_WRITERS,
      total,
    );
  const from = (reader: number): string => {
    const { node } = labels.timing(reader);
    return node === null ? '' : ` from ${node}`;
  };
  const acknowledgements = listed.map((element) => {
    const writer = labels.recording.writers.at(element);
    const { node, completed } = labels.timing(writer);
    const nodeAndTime = `${node === null ? '' : ` by ${node}`}${completed ? ` at ${formatNsAsSeconds(completed)}` : ''}`;
    return `${labels.label(writer)}'s append of ${labels.mentionElement(element)} was acknowledged${nodeAndTime}.`;
  });
  const seen = listed.filter((element) => earlier?.elements.includes(element));
  const isOne = elements.length === 1;
  return [
    `${plural(elements.length, 'acknowledged append')} to ${labels.keyName(key)} ${isOne ? 'is' : 'are'} lost: ${values(listed, elements.length)}.`,
    ...acknowledgements,
    ...(earlier === undefined || seen.length === 0
      ? []
      : [`${labels.label(earlier.reader)} read ${values(seen)}${from(earlier.reader)}.`]),
    `${labels.label(lastRead.reader)}, the last read of ${labels.keyName(key)}${from(lastRead.reader) && `, answered by ${labels.timing(lastRead.reader).node}`}, began after ${isOne ? `that acknowledgement and lacks ${labels.mentionElement(first)}` : 'every acknowledgement and lacks all of these elements'}.`,
  ];
}
