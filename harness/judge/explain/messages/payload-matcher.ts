/**
 * Finds the set elements that a message carries, without knowing the nodes' protocol. An element counts anywhere in the
 * message, except in fields that sometimes hold non-elements, such as a round number or message id.
 */
import { isList } from '../../../../history/json.ts';
import { identityKey } from '../../../../checkers/identity.ts';
import type { Json } from '../../../../history/op.ts';

type MessageId = number | string;

/** Fields that hold message ids in every protocol. */
const MESSAGE_ID_FIELDS = ['msg_id', 'in_reply_to'];

export class PayloadMatcher {
  readonly #elements: ReadonlySet<MessageId>;
  /** The fields that sometimes hold a value that is not an element of the set. */
  readonly #nonElementFields = new Set<string>(MESSAGE_ID_FIELDS);
  readonly #unlistedCount: number;
  readonly #unlisted = new Map<string, Set<number>>();

  /** `unlistedCount` further elements were added whose values are not known, such as that of the final write. */
  constructor(elements: ReadonlySet<MessageId>, unlistedCount = 0) {
    this.#elements = elements;
    this.#unlistedCount = unlistedCount;
  }

  /** Learns which fields hold non-elements. Call this for every message before calling `findCarriedElements`. */
  learnFields(body: Json): void {
    for (const [member, value] of leafValues(body, '')) {
      if (typeof value !== 'number' || this.#elements.has(value) || this.#nonElementFields.has(member))
        continue;

      const others = (this.#unlisted.get(member) ?? new Set()).add(value);
      this.#unlisted.set(member, others);
      if (others.size > this.#unlistedCount) this.#nonElementFields.add(member);
    }
  }

  /** Returns the elements that `body` carries. */
  findCarriedElements(body: Json): ReadonlySet<MessageId> {
    const found = new Set<MessageId>();
    for (const [member, value] of leafValues(body, '')) {
      if (!this.#nonElementFields.has(member) && this.#elements.has(identityKey(value)))
        found.add(identityKey(value));
    }
    return found;
  }
}

/** Yields each primitive value with the name of its nearest enclosing field. Numeric keys count as values too. */
export function* leafValues(value: Json, member: string): Generator<readonly [string, Json]> {
  if (isList(value)) for (const inner of value) yield* leafValues(inner, member);
  else if (typeof value === 'object' && value !== null) {
    for (const [name, inner] of Object.entries(value)) {
      if (/^\d+$/.test(name)) yield [`${member}{}`, Number(name)];
      yield* leafValues(inner, name);
    }
  } else yield [member, value];
}
