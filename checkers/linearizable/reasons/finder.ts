/**
 * Completes a confirmed counterexample with its reason. A minimal counterexample cannot tell a lost write from a stale read, or a
 * value that nobody wrote from that of a failed write, so this takes the other operations of the object, and the faults.
 */
import { getOwnProperty, isList, tryParseJson } from '../../../history/json.ts';
import { isClientOp, type Json, type Op, type ProcessId } from '../../../history/op.ts';
import { isSameValue } from '../../identity.ts';
import { observedOperationOf, type ObservedOperation } from '../../observed.ts';
import { firstStopBetween } from '../../run/fault-sentences.ts';
import { FaultLog, isFaultlineFault } from '../../run/faults.ts';
import type { CounterexampleDetails, KeyDetails, LinearizableDetails } from '../details.ts';
import { Excerpt } from './excerpt.ts';
import { argumentFor, familyOf } from './families.ts';
import type { Claim, Reason } from './reason.ts';
import { valueWrittenBy } from './versions.ts';

/** Takes the ops of the history in order. */
export class ReasonFinder {
  readonly #details: LinearizableDetails;
  readonly #key: KeyDetails;
  readonly #object: string | undefined;
  readonly #observed: Json;
  readonly #excerpt: Excerpt | undefined;
  /** Calls after this index cannot matter. */
  readonly #lastIndex: number;
  readonly #operations: ObservedOperation[] = [];
  readonly #open = new Map<ProcessId, { readonly invocation: Op; readonly position: number }>();
  readonly #faults = new FaultLog();
  #finalReads = Infinity;
  #isFaultlineRun = false;
  #otherKey: string | undefined;

  /** `key` must have a counterexample. Of a long history, `contextSize` operations on each side of the violation are examined. */
  constructor(details: LinearizableDetails, key: KeyDetails, contextSize?: number) {
    const proof = key.counterexample!;
    const { excerpt } = familyOf(details.model) ?? {};
    const { complete } = proof.operations.find(({ invoke }) => invoke === proof.blocked)!;
    this.#details = details;
    this.#key = key;
    this.#object = objectKeyOf(key, details);
    this.#observed = blockedValueOf(proof);
    this.#lastIndex = excerpt === 'effects' ? (complete ?? Infinity) : Infinity;
    if (excerpt === 'values' || excerpt === 'elements')
      this.#excerpt = new Excerpt(proof, excerpt === 'elements', contextSize);
  }

  push(op: Op): void {
    if (!isClientOp(op)) {
      // A run without faults that stops at its violation has only the nemesis's last op.
      this.#isFaultlineRun ||=
        isFaultlineFault(op) || (op.f === 'heal' && getOwnProperty(op.value, 'settled') === true);
      if (op.process === 'runner' && op.f === 'final-reads') this.#finalReads = op.index;
      else this.#faults.push(op);
    } else if (op.type === 'invoke' && this.#object !== undefined && (op.key ?? '') !== this.#object) {
      if (this.#observed !== null && isSameValue(valueWrittenBy(op) ?? null, this.#observed))
        this.#otherKey ??= op.key ?? '';
    } else if (this.#excerpt) this.#excerpt.push(op, op.index > this.#finalReads);
    else this.#record(op);
  }

  /** Stores the reason in the counterexample, so that it is found only once, for the signature and for the explanation. */
  finish(): Reason {
    const proof = this.#key.counterexample!;
    for (const op of this.#excerpt?.ops() ?? []) this.#record(op);
    const table = new Map(proof.operations.map(({ invoke, needed }) => [invoke, needed]));
    const setAside = new Set(this.#key.setAside);
    const operations = this.#operations
      .filter(({ op }) => !setAside.has(op))
      .map((one) => (table.has(one.op) ? { ...one, isInProof: true, isNeeded: table.get(one.op)! } : one));
    const failing = operations.find(({ op }) => op === proof.blocked)!;

    const found = argumentFor(this.#details.model, {
      failing,
      operations,
      initialValue: parseInitialState(this.#details.initial),
      part: proof.part,
      isFaultlineRun: this.#isFaultlineRun,
      finalReads: this.#finalReads,
      otherKey: this.#otherKey,
      crashAfter: ({ node, end }) => firstStopBetween(this.#faults.faults, node, end, failing.end)?.index,
    });
    const cited = new Set([failing.op, ...found.claims.flatMap(operationsCitedBy)]);
    proof.related = [...cited].filter((index) => !table.has(index));
    const reason = { ...found, operations: this.#operations.filter(({ op }) => cited.has(op)) };
    // The details of a check are JSON, which has neither undefined nor Infinity.
    return (proof.reason = JSON.parse(JSON.stringify(reason)) as Reason);
  }

  #record(op: Op): void {
    if (op.type !== 'invoke') {
      const open = this.#open.get(op.process);
      this.#open.delete(op.process);
      if (open) this.#operations[open.position] = observedOperationOf(open.invocation, op);
    } else if (op.index <= this.#lastIndex) {
      this.#open.set(op.process, { invocation: op, position: this.#operations.length });
      this.#operations.push(observedOperationOf(op, undefined));
    }
  }
}

function operationsCitedBy(claim: Claim): readonly number[] {
  const { by, other, among = [] } = claim as { by?: number; other?: number; among?: readonly number[] };
  return [by, other, ...among].filter((index) => index !== undefined);
}

/** Returns the value of a register that the blocked operation claims to have found. */
export function blockedValueOf({ operations, blocked }: CounterexampleDetails): Json {
  const { f, value, result } = operations.find(({ invoke }) => invoke === blocked)!;
  return f === 'cas' && isList(value) ? value[0]! : result;
}

/**
 * Returns the key as operations name it, or undefined if all keys form one object. The checker may treat elements or ids
 * under one key as separate objects.
 */
export function objectKeyOf(
  { key, counterexample }: KeyDetails,
  { model, key: store }: LinearizableDetails & { readonly key?: string },
): string | undefined {
  if (model === 'multi-register') return store;
  const last = counterexample?.operations.find(({ invoke }) => invoke === counterexample.blocked);
  return last?.key === undefined ? key : (last.key ?? '');
}

/** Parses an initial state as models print it: `null`, `"a"`, `1 left`, `{x:0}`. */
function parseInitialState(state: string | undefined): Json | undefined {
  if (state === undefined) return undefined;
  const jsonState = state.replace(/^(-?\d+) left$/, '$1').replaceAll(/([{,])([^"{},:[\]]+):/g, '$1"$2":');
  return tryParseJson(jsonState);
}
