/**
 * A key that is read straight from its line is called what stands there, any other gets a name (`key-names.ts`). So `5`
 * and `"5"` could become one, and of those that could, the second is refused.
 */
import { excerpt } from '../notation.ts';
import type { Json } from '../op.ts';
import { FieldError } from './field-error.ts';

const NUMBER = /^-?\d+(?:\.\d+)?(?:[eE][+-]?\d+)?$/;

type Kind = 'word' | 'digits' | 'number' | 'other';

export class KeyKinds {
  readonly #straight = new Set<Kind>();
  readonly #named = new Set<Kind>();

  /** Whether this key, a number or a text, can be read straight from its line, with those that came before. */
  takes(key: string, isNumber: boolean): boolean {
    const kind = isNumber ? 'number' : kindOfText(key);
    const isClear = !this.#named.has('other') && !this.#mixes(kind, this.#straight, this.#named);
    if (isClear) this.#straight.add(kind);
    return isClear;
  }

  /** One that gets a name. Throws `FieldError` where it could be taken for one that was read straight. */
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
