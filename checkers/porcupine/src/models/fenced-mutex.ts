/**
 * A lock whose every acquire returns a fencing token, an integer greater than all earlier tokens, so that a resource
 * can reject a holder that lost the lock without noticing.
 *
 * An acquire with an unknown result, or a result without a token, took some token above the last one. The state records
 * the smallest possibility. A token only forbids later tokens that are not greater, so any sequence that is legal after
 * a larger token is also legal after the smallest. One deterministic state therefore represents all possibilities
 * exactly.
 */
import { ILLEGAL, type Illegal, type Model } from '../model.ts';
import { holderOf, type Holder, type LockInput } from './holder.ts';
import { describeLocking } from './mutex.ts';
import { partitionByKey, conditionalStep, keyOf, type Answer } from './observe.ts';
import { proven } from './proven.ts';

export interface FencedState {
  readonly holder: Holder | null;
  /** The greatest token so far or, if that token is unknown, its smallest possible value. */
  readonly last: number;
}

export interface FencedMutexOptions {
  /** Exclusive lower bound for tokens. Defaults to -1. */
  readonly below?: number;
  /** The value that an acquire returns if it was given no token (0 in Hazelcast). Such an acquire uses up no token. */
  readonly noToken?: number;
}

/** Creates the model of a lock whose `acquire` returns a token greater than all earlier ones. */
export function fencedMutex(options: FencedMutexOptions = {}): Model<FencedState, LockInput, Answer> {
  const { below = -1, noToken } = options;
  return proven({
    name: 'fenced-mutex',
    init: () => ({ holder: null, last: below }),
    step(state, input, output) {
      const holder = holderOf(input);
      switch (input.f) {
        case 'acquire': {
          const last = lastTokenAfter(state.last, tokenOf(output), noToken);
          if (last === ILLEGAL) return ILLEGAL;
          return conditionalStep(state, { holder, last }, state.holder === null, output);
        }
        case 'release':
          return conditionalStep(state, { ...state, holder: null }, state.holder === holder, output);
        default:
          throw new TypeError(`a fenced mutex has no operation ${JSON.stringify(input)}`);
      }
    },
    equal: (a, b) => a.holder === b.holder && a.last === b.last,
    subsumes: (a, b) => a.holder === b.holder && a.last <= b.last,
    hash: ({ holder, last }) => `${last} ${holder}`,
    partition: partitionByKey,
    keyOf,
    describeOperation: describeLocking,
    describeState: ({ holder, last }) =>
      `${holder === null ? 'free' : `held by ${holder}`}, last token ${last}`,
  });
}

function lastTokenAfter(
  last: number,
  token: number | undefined,
  noToken: number | undefined,
): number | Illegal {
  if (token === undefined) return noToken === undefined ? last + 1 : last;
  if (token === noToken) return last;
  return token > last ? token : ILLEGAL;
}

function tokenOf(answer: Answer | undefined): number | undefined {
  if (answer === undefined || answer.ok === false) return undefined;
  const { value } = answer;
  if (value === undefined || value === null) return undefined;
  if (typeof value === 'number' && Number.isSafeInteger(value)) return value;
  throw new TypeError(`a fencing token must be an integer, not ${JSON.stringify(value)}`);
}
