/** Describes acknowledged appends that disappeared from a list. */
import { formatCount } from '../../listed.ts';
import { joinWithAnd, seconds } from '../../wording.ts';
import { OK } from '../recording.ts';
import type { ProofLabels, ListRead } from './labels.ts';

export interface LostElements {
  readonly key: number;
  /** The read of the key that began last. */
  readonly last: ListRead;
  /** Elements that were acknowledged before `last` began and that `last` lacks. */
  readonly elements: readonly number[];
}

/** The writers of at most this many lost elements are listed. */
const MAX_LISTED_WRITERS = 4;

export function findLostElements(cast: ProofLabels, key: number): LostElements | undefined {
  const { recording } = cast;
  let last: ListRead | undefined;
  // Transactions are numbered in the order in which they began.
  for (let reader = recording.length - 1; reader >= 0 && last === undefined; reader--)
    last = cast.reads(reader, key).at(-1);
  if (last === undefined) return undefined;
  const [present, began] = [new Set(last.elements), recording.begins.at(last.reader)];
  const elements: number[] = [];
  for (let element = 0; element < recording.values.length; element++) {
    const writer = recording.writers.at(element);
    if (recording.elementKeys.at(element) !== key || writer < 0 || present.has(element)) continue;
    if (recording.outcomes.at(writer) === OK && recording.ends.at(writer) < began) elements.push(element);
  }
  return elements.length === 0 ? undefined : { key, last, elements };
}

/** `first` is listed before the other lost elements. `earlier` is a read that returned it. */
export function lossSentences(
  cast: ProofLabels,
  loss: LostElements,
  first: number,
  earlier?: ListRead,
): readonly string[] {
  const { key, last, elements } = loss;
  const listed = [first, ...elements.filter((element) => element !== first)].slice(0, MAX_LISTED_WRITERS);
  const values = (some: readonly number[], total = some.length): string =>
    joinWithAnd(
      some.map((element) => cast.value(element)),
      MAX_LISTED_WRITERS,
      total,
    );
  const from = (reader: number): string => {
    const { node } = cast.timing(reader);
    return node === null ? '' : ` from ${node}`;
  };
  const acknowledgements = listed.map((element) => {
    const writer = cast.recording.writers.at(element);
    const { node, completed } = cast.timing(writer);
    const how = `${node === null ? '' : ` by ${node}`}${completed ? ` at ${seconds(completed)}` : ''}`;
    return `${cast.label(writer)}'s append of ${cast.value(element)} was acknowledged${how}.`;
  });
  const seen = listed.filter((element) => earlier?.elements.includes(element));
  const isOne = elements.length === 1;
  return [
    `${formatCount(elements.length, 'acknowledged append')} to ${cast.key(key)} ${isOne ? 'is' : 'are'} lost: ${values(listed, elements.length)}.`,
    ...acknowledgements,
    ...(earlier === undefined || seen.length === 0
      ? []
      : [`${cast.label(earlier.reader)} read ${values(seen)}${from(earlier.reader)}.`]),
    `${cast.label(last.reader)}, the last read of ${cast.key(key)}${from(last.reader) && `, answered by ${cast.timing(last.reader).node}`}, began after ${isOne ? `that acknowledgement and lacks ${cast.value(first)}` : 'every acknowledgement and lacks all of these elements'}.`,
  ];
}
