/**
 * Detects key collisions between the fast path, which uses a key's literal text, and `key-names.ts`, which names all
 * other keys. If two keys such as `5` and `"5"` could get the same name, the second is rejected.
 */
import { excerpt } from '../notation.ts';
import type { Json } from '../op.ts';
import { FieldError } from './field-error.ts';

const NUMBER = /^-?\d+(?:\.\d+)?(?:[eE][+-]?\d+)?$/;

type Kind = 'word' | 'digits' | 'number' | 'other';

export class KeyKinds {
  readonly #straight = new Set<Kind>();
  readonly #named = new Set<Kind>();

  /** Whether the fast path can use this number or string key without colliding with earlier keys. */
  takes(key: string, isNumber: boolean): boolean {
    const kind = isNumber ? 'number' : kindOfText(key);
    const isClear = !this.#named.has('other') && !this.#mixes(kind, this.#straight, this.#named);
    if (isClear) this.#straight.add(kind);
    return isClear;
  }

  /** Registers a slow-path key. Throws `FieldError` if the key could collide with a fast-path key. */
  name(key: Json): void {
    const kind = kindOf(key);
    const isOther = kind === 'other' && this.#straight.size > 0;
    if (isOther || this.#mixes(kind, this.#straight)) {
      const before = this.#straight.has('number') ? 'a number' : 'a text';
      throw new FieldError(`expected ${before} as key, as before, but found ${excerpt(key)}`);
    }
    this.#named.add(kind);
  }

  #mixes(kind: Kind, ...others: readonly ReadonlySet<Kind>[]): boolean {
    const like = kind === 'number' ? 'digits' : kind === 'digits' ? 'number' : undefined;
    return like !== undefined && others.some((kinds) => kinds.has(like));
  }
}

function kindOf(key: Json): Kind {
  if (typeof key === 'string') return kindOfText(key);
  const isNumber = typeof key === 'number' || (typeof key === 'object' && key !== null && '#int' in key);
  return isNumber ? 'number' : 'other';
}

function kindOfText(key: string): Kind {
  return NUMBER.test(key) ? 'digits' : 'word';
}
