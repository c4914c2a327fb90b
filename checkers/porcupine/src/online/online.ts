/**
 * An incremental linearizability check that consumes events during a run and reports a violation as soon as one occurs.
 * It gives the same verdicts as the whole-history checks, without storing the history. See `KeyChecker`.
 */
import { MalformedHistory, refuseMisplacedOutput, type Event } from '../events.ts';
import { labelOfKey } from '../custom/members.ts';
import { KeyInterner } from '../structures/key.ts';
import type { Model, Verdict } from '../model.ts';
import { KeyChecker } from './key-checker.ts';
import type { OnlineOperation } from './operation.ts';
import type { OnlineOptions, OnlineVerdict, OnlineViolation } from './result.ts';

export type OnlineEvent<I = unknown, O = unknown> =
  | Event<I, O>
  /** The outcome will never be known. The operation may take effect at any time after its call, or never. */
  | { readonly kind: 'unknown'; readonly id: number }
  /** The operation failed: it did not and will not take effect. */
  | { readonly kind: 'fail'; readonly id: number };

export interface OnlineChecker<I = unknown, O = unknown> {
  /**
   * Processes the next event in real-time order. Returns the violation that the event completes, if any. Other keys
   * continue to be checked. Throws `MalformedHistory` if the event cannot come next.
   */
  push(event: OnlineEvent<I, O>): OnlineViolation | undefined;
  /** Returns the verdict for the events so far. Pending operations count as having an unknown outcome. */
  verdict(): OnlineVerdict;
  /**
   * Returns counts of retained objects. They depend on the pending operations and those of unknown outcome, not on the
   * history's length.
   */
  held(): { readonly configurations: number; readonly states: number; readonly events: number };
}

interface PendingOperation<S, I, O> {
  readonly checker: KeyChecker<S, I, O>;
  readonly operation: OnlineOperation<S, I>;
}

/** Creates an online checker. Throws `TypeError` if the model has `partition` but no `keyOf`. */
export function online<S, I, O>(model: Model<S, I, O>, options: OnlineOptions = {}): OnlineChecker<I, O> {
  if (model.partition && !model.keyOf)
    throw new TypeError(
      `an online check of ${model.name} requires keyOf, because the model defines partition`,
    );
  const checkers = new Map<string, KeyChecker<S, I, O>>();
  const pending = new Map<number, PendingOperation<S, I, O>>();
  const keys = new KeyInterner();

  const checkerOf = (key: string): KeyChecker<S, I, O> => {
    const existing = checkers.get(key);
    if (existing) return existing;
    const keyChecker = new KeyChecker(key, model, keys, options);
    checkers.set(key, keyChecker);
    return keyChecker;
  };

  const call = (id: number, input: I): void => {
    if (pending.has(id)) throw new MalformedHistory(id, `operation ${id} is called twice`);
    const checker = checkerOf(labelOfKey(model.keyOf?.(input)));
    pending.set(id, { checker, operation: checker.call(id, input) });
  };

  const resolve = (event: Exclude<OnlineEvent<I, O>, { kind: 'call' }>): OnlineViolation | undefined => {
    const { id, kind } = event;
    const open = pending.get(id);
    if (!open) throw new MalformedHistory(id, `operation ${id} completes but is not pending`);
    pending.delete(id);
    const { checker, operation } = open;
    if (checker.hasFinalVerdict) return undefined;
    if (kind === 'return') checker.return(operation, event.output);
    else if (kind === 'unknown') checker.markOutcomeUnknown(operation);
    else checker.fail(operation);
    const { key, blocked } = checker.verdict();
    return blocked === undefined ? undefined : { key, operation: blocked };
  };

  return {
    push(event) {
      if (event.kind === 'return') refuseMisplacedOutput(event);
      if (event.kind !== 'call') return resolve(event);
      call(event.id, event.input);
      return undefined;
    },
    verdict() {
      const verdicts = [...checkers.values()].map((checker) => checker.verdict());
      return { verdict: worstVerdict(verdicts.map(({ verdict }) => verdict)), keys: verdicts };
    },
    held() {
      const sum = { configurations: 0, states: 0, events: 0 };
      for (const { retainedCounts } of checkers.values()) {
        sum.configurations += retainedCounts.configurations;
        sum.states += retainedCounts.states;
        sum.events += retainedCounts.events;
      }
      return sum;
    },
  };
}

function worstVerdict(verdicts: readonly Verdict[]): Verdict {
  if (verdicts.includes('invalid')) return 'invalid';
  return verdicts.includes('unknown') ? 'unknown' : 'valid';
}
