/** Recognizes the `[version, value]` pairs of Jepsen's etcd test. */
import { isList } from '../../../history/json.ts';
import type { Json, Op } from '../../../history/op.ts';
import { matchingFunction, nameOrSynonymNeedsArgument } from './operations/function-names.ts';
import { asKeyValuePair } from './operations/shapes.ts';

/** Whether the pair is an op's whole value, or follows a key. */
export type VersionPlace = 'alone' | 'after keys';

const PLACES: readonly VersionPlace[] = ['alone', 'after keys'];

export class VersionFinder {
  /** The places in which every op so far can have a pair. */
  #possible = PLACES;
  /** Those in which an update was invoked with `[null, value]` and completed with `[version, value]`. */
  readonly #shown = new Set<VersionPlace>();

  /** `argument` is the value of the op's invocation. */
  push({ type, f, value }: Op, argument: Json | undefined): void {
    if (this.#possible.length === 0 || (type !== 'invoke' && type !== 'ok')) return;
    const isUpdate = nameOrSynonymNeedsArgument(f);
    if (type === 'invoke' && !isUpdate) return;

    const isCas = matchingFunction(f, ['cas']) !== undefined;
    this.#possible = this.#possible.filter((place) => {
      const pair = valueAt(place, value) ?? null;
      if (pair === null || (isUpdate && type === 'ok' && typeof pair === 'boolean')) return true;
      if (!isPair(pair) || !(pair[0] === null || Number.isInteger(pair[0]))) return false;
      if (isUpdate && addsVersion(valueAt(place, argument), pair)) this.#shown.add(place);
      return !isCas || isPair(pair[1]);
    });
  }

  /** Undefined unless an update shows a version, and all ops fit that. */
  get place(): VersionPlace | undefined {
    return this.#possible.find((place) => this.#shown.has(place));
  }
}

function valueAt(place: VersionPlace, value: Json | undefined): Json | undefined {
  const keyed = place === 'after keys' ? asKeyValuePair(value) : undefined;
  return keyed === undefined ? value : keyed[1];
}

const isPair = (value: Json | undefined): value is readonly [Json, Json] =>
  isList(value) && value.length === 2;

function addsVersion(before: Json | undefined, [version, value]: readonly [Json, Json]): boolean {
  if (!isPair(before) || before[0] !== null || before[1] === null) return false;
  return version !== null && JSON.stringify(before[1]) === JSON.stringify(value);
}
