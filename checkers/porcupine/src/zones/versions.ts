/**
 * A *version* is a possible state of the object together with the operation that produced it: the state after a write
 * or a successful cas, or the string after an append. The version of a cas or an append has a parent, which is the
 * version that the operation found.
 */
import type { Budget } from '../budget.ts';
import type { Model } from '../model.ts';
import { createUndecidedResult, type History, type UndecidedResult } from './history.ts';
import { UNKNOWN_CAS, CAS, NONE, UPDATE, WRITE } from '../structures/kinds.ts';
import { NO_PRODUCER, SEVERAL_PRODUCERS, StringProducerIndex, type Producer } from './texts.ts';

/** The version before any operation. */
export const INITIAL_VERSION = 0;

/**
 * The `zones` algorithm gives up if states have more than this many possible producers on average. Below the limit,
 * some states may still have a single producer, and those states can reveal a violation.
 */
const MAX_AVERAGE_PRODUCERS = 4;
const REPEATED_VALUES_REASON = 'a few values are written repeatedly';

export interface Versions {
  /** The operation that produces each version, or `NONE` for the initial version. */
  readonly producer: Int32Array;
  /**
   * For each version, the version that its cas or append found (`NO_PRODUCER` if impossible, `SEVERAL_PRODUCERS` if ambiguous), or
   * `NONE` if the version does not depend on the previous state.
   */
  readonly parent: Int32Array;
  /** The state of each version, or `NONE` for an append result that is never observed. */
  readonly state: Int32Array;
  /** For each observed state, its version if unique. Otherwise `NO_PRODUCER` or `SEVERAL_PRODUCERS`. */
  readonly versionByState: Int32Array;
  /** The version of the object that each operation creates. An append uses this entry only if nothing reads its result. */
  readonly versionByOperation: Int32Array;
}

export function buildVersions<S, I, O>(
  model: Model<S, I, O>,
  history: History<S, I, O>,
  budget: Budget,
): Versions | UndecidedResult {
  const { kindOf, from, to, states, initialState, appends, scratch } = history;
  const maxVersions = kindOf.length + 1;
  const versionByOperation = scratch.int32(kindOf.length, NONE);
  const makers = scratch.int32(maxVersions, NONE);
  const leads = scratch.int32(maxVersions, NONE);
  const made = scratch.int32(states.size, NO_PRODUCER);
  leads[INITIAL_VERSION] = initialState;
  made[initialState] = INITIAL_VERSION;
  let count = 1;
  for (let i = 0; i < kindOf.length; i++) {
    const kind = kindOf[i]!;
    if (kind < WRITE) continue;
    const version = count++;
    versionByOperation[i] = version;
    makers[version] = i;
    if (kind === UPDATE) continue;
    const leadsTo = to[i]!;
    leads[version] = leadsTo;
    made[leadsTo] = made[leadsTo] === NO_PRODUCER ? version : SEVERAL_PRODUCERS;
  }
  if (count > MAX_AVERAGE_PRODUCERS * states.size && appends.size === 0)
    return createUndecidedResult(REPEATED_VALUES_REASON);
  const maker = makers.subarray(0, count);
  const state = leads.subarray(0, count);
  const parent = scratch.int32(count, NONE);
  const versions = { producer: maker, parent, state, versionByState: made, versionByOperation };
  const all = appends.size === 0 ? versions : addAppendVersions(model, history, versions, budget);
  if ('why' in all) return all;
  for (let v = 1; v < count; v++) {
    const producingOperation = maker[v]!;
    if (kindOf[producingOperation] === CAS || kindOf[producingOperation] === UNKNOWN_CAS)
      all.parent[v] = made[from[producingOperation]!]!;
  }
  return all;
}

/** Returns the versions, followed by the append versions that the observed strings imply. */
function addAppendVersions<S, I, O>(
  model: Model<S, I, O>,
  history: History<S, I, O>,
  { producer, parent, state, versionByState, versionByOperation }: Versions,
  budget: Budget,
): Versions | UndecidedResult {
  const { from, states, appends } = history;
  const bases = baseStrings(model, history, versionByState);
  if ('why' in bases) return bases;
  const makers = [...producer];
  const parents = [...parent];
  const all = [...state];
  const newVersion = (append: number, before: number): number => {
    makers.push(append);
    all.push(NONE);
    return parents.push(before) - 1;
  };
  const texts = new StringProducerIndex(bases, appends, newVersion, budget);
  for (const observed of new Set(from)) {
    if (observed === NONE) continue;
    const version = texts.producerOf(model.text!(states.get(observed))!);
    versionByState[observed] = version;
    if (version >= 0) all[version] = observed;
  }
  return {
    producer: Int32Array.from(makers),
    parent: Int32Array.from(parents),
    state: Int32Array.from(all),
    versionByState,
    versionByOperation,
  };
}

/** Returns the strings that exist without any append, with their versions. */
function baseStrings<S, I, O>(
  model: Model<S, I, O>,
  { states, initialState }: History<S, I, O>,
  made: Int32Array,
): ReadonlyMap<string, Producer> | UndecidedResult {
  const bases = new Map<string, Producer>();
  for (let state = 0; state < states.size; state++) {
    const text = model.text?.(states.get(state));
    if (text === undefined) return createUndecidedResult('some states do not support append');
    if (text === '' && state !== initialState)
      return createUndecidedResult('two states are the empty string');
    if (made[state] !== NO_PRODUCER) bases.set(text, made[state]!);
  }
  return bases;
}
