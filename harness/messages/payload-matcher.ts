/**
 * Finds the set elements that a message carries, without knowing the nodes' protocol. An element counts anywhere in the
 * message, except in fields that sometimes hold non-elements, such as a round number or message id.
 */
import { isList } from '../../history/json.ts';
import { identity } from '../../checkers/identity.ts';
import type { Json } from '../../history/op.ts';

type Id = number | string;

/** Fields that hold message ids in every protocol. */
const MESSAGE_ID_FIELDS = ['msg_id', 'in_reply_to'];

export class PayloadMatcher {
  readonly #elements: ReadonlySet<Id>;
  /** The fields that sometimes hold a value that is not an element of the set. */
  readonly #nonElementFields = new Set<string>(MESSAGE_ID_FIELDS);

  constructor(elements: ReadonlySet<Id>) {
    this.#elements = elements;
  }

  /** Learns which fields hold non-elements. Call this for every message before calling `in`. */
  learn(body: Json): void {
    for (const [member, value] of leaves(body, '')) {
      if (typeof value === 'number' && !this.#elements.has(value)) this.#nonElementFields.add(member);
    }
  }

  /** Returns the elements that `body` carries. */
  in(body: Json): ReadonlySet<Id> {
    const found = new Set<Id>();
    for (const [member, value] of leaves(body, '')) {
      if (!this.#nonElementFields.has(member) && this.#elements.has(identity(value)))
        found.add(identity(value));
    }
    return found;
  }
}

/** Yields each primitive value with the name of its nearest enclosing field. Numeric keys count as values too. */
export function* leaves(value: Json, member: string): Generator<readonly [string, Json]> {
  if (isList(value)) for (const inner of value) yield* leaves(inner, member);
  else if (typeof value === 'object' && value !== null) {
    for (const [name, inner] of Object.entries(value)) {
      if (/^\d+$/.test(name)) yield [`${member}{}`, Number(name)];
      yield* leaves(inner, name);
    }
  } else yield [member, value];
}
