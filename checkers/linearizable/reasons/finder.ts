/**
 * Completes the check's counterexamples with their reasons. A search sees neither failed operations, nor later reads, nor faults, so it
 * cannot tell a lost write from a stale read, or a value that nobody wrote from that of a failed write.
 */
import { ProcessMap } from '../../../history/by-process.ts';
import { getOwnProperty, isList, tryParseJson } from '../../../history/json.ts';
import { isClientOp, type Json, type Op, type ProcessId } from '../../../history/op.ts';
import { identityKey } from '../../identity.ts';
import { observedOperationOf, type ObservedOperation } from '../../observed.ts';
import { firstStopBetween } from '../../run/fault-sentences.ts';
import { FaultLog, isFaultlineFault } from '../../run/faults.ts';
import {
  objectKeyOf,
  type CounterexampleDetails,
  type KeyDetails,
  type LinearizableDetails,
} from '../details.ts';
import type { Selection } from '../recorded-operations.ts';
import { Excerpt } from './excerpt.ts';
import { argumentFor, familyOf } from './families.ts';
import type { Claim, Reason } from './reason.ts';
import { valueWrittenBy } from './versions.ts';

/** Takes the ops of the history in order. */
export class ReasonFinder {
  /** The ops that are neither a client's nor a status. */
  readonly events: Op[] = [];
  isFaultlineRun = false;
  readonly #details: LinearizableDetails;
  /** The violated objects, by `objectKeyOf`. */
  readonly #objects = new Map<string | undefined, ObjectOperations[]>();
  /** For each value that a blocked operation has observed, by its identity: the first two keys to which it was written. */
  readonly #keysByValue = new Map<string | number, Set<string>>();
  readonly #open = new ProcessMap<readonly ObjectOperations[]>();
  readonly #faults = new FaultLog();
  #finalReads = Infinity;

  /** Of a long history, `contextSize` operations on each side of a violation are examined. */
  constructor(details: LinearizableDetails, contextSize?: number) {
    this.#details = details;
    for (const key of details.keys) {
      if (key.counterexample === undefined) continue;
      const operations = new ObjectOperations(details.model, key, contextSize);
      this.#objects.getOrInsert(objectKeyOf(key, details), []).push(operations);
      const observed = blockedValueOf(key.counterexample);
      if (observed !== null) this.#keysByValue.set(identityKey(observed), new Set());
    }
  }

  /** The operations that it needs, or undefined if there is no counterexample. */
  get selection(): Selection | undefined {
    if (this.#objects.size === 0) return undefined;
    return {
      hasKey: (key) => this.#objects.has(undefined) || this.#objects.has(key),
      hasValue: (value) => typeof value === 'object' || this.#keysByValue.has(identityKey(value)),
    };
  }

  push(op: Op): void {
    if (!isClientOp(op)) return this.#recordEvent(op);
    if (op.type === 'invoke') {
      const { key = '', process } = op;
      this.#open.set(process, this.#objects.get(undefined) ?? this.#objects.get(key));
      const keys = this.#keysByValue.get(identityKey(valueWrittenBy(op) ?? null));
      if (keys !== undefined && keys.size < 2) keys.add(key);
    }
    for (const one of this.#open.get(op.process) ?? []) one.push(op, op.index > this.#finalReads);
  }

  /** Sets `reason` and `related` of each counterexample. */
  finish(): void {
    for (const [object, all] of this.#objects)
      for (const one of all) this.#complete(object, one.key, one.finish());
  }

  #recordEvent(op: Op): void {
    if (op.f === 'node.status') return;
    this.events.push(op);
    // A run without faults that stops at its violation has only the nemesis's last op.
    this.isFaultlineRun ||=
      isFaultlineFault(op) || (op.f === 'heal' && getOwnProperty(op.value, 'settled') === true);
    if (op.process === 'runner' && op.f === 'final-reads') this.#finalReads = op.index;
    else this.#faults.push(op);
  }

  #complete(object: string | undefined, key: KeyDetails, all: readonly ObservedOperation[]): void {
    const proof = key.counterexample!;
    const table = new Map(proof.operations.map(({ invoke, needed }) => [invoke, needed]));
    const setAside = new Set(key.setAside);
    const operations = all
      .filter(({ op }) => !setAside.has(op))
      .map((one) => (table.has(one.op) ? { ...one, isInProof: true, isNeeded: table.get(one.op)! } : one));
    const failing = operations.find(({ op }) => op === proof.blocked)!;
    const keys = object === undefined ? undefined : this.#keysByValue.get(identityKey(blockedValueOf(proof)));

    const found = argumentFor(this.#details.model, {
      failing,
      operations,
      initialValue: parseInitialState(this.#details.initial),
      part: proof.part,
      isFaultlineRun: this.isFaultlineRun,
      finalReads: this.#finalReads,
      otherKey: keys?.values().find((other) => other !== object),
      crashAfter: ({ node, end }) => firstStopBetween(this.#faults.faults, node, end, failing.end)?.index,
    });
    const cited = new Set([failing.op, ...found.claims.flatMap(operationsCitedBy)]);
    proof.related = [...cited].filter((index) => !table.has(index));
    const reason = { ...found, operations: all.filter(({ op }) => cited.has(op)) };
    // The details of a check are JSON, which has neither undefined nor Infinity.
    proof.reason = JSON.parse(JSON.stringify(reason)) as Reason;
  }
}

/** Collects the operations of a violated object that can bear on its reason. */
class ObjectOperations {
  readonly key: KeyDetails;
  readonly #excerpt: Excerpt | undefined;
  /** Calls after this index cannot matter. */
  readonly #lastIndex: number;
  readonly #operations: ObservedOperation[] = [];
  readonly #open = new Map<ProcessId, { readonly invocation: Op; readonly position: number }>();

  constructor(model: string, key: KeyDetails, contextSize: number | undefined) {
    const proof = key.counterexample!;
    // Without arguments, a reason needs only the blocked operation.
    const { excerpt } = familyOf(model) ?? { excerpt: 'effects' };
    const { complete } = proof.operations.find(({ invoke }) => invoke === proof.blocked)!;
    this.key = key;
    this.#lastIndex = excerpt === 'effects' ? (complete ?? Infinity) : Infinity;
    if (excerpt === 'values' || excerpt === 'elements')
      this.#excerpt = new Excerpt(proof, excerpt === 'elements', contextSize);
  }

  push(op: Op, isFinal: boolean): void {
    if (this.#excerpt) this.#excerpt.push(op, isFinal);
    else this.#record(op);
  }

  finish(): readonly ObservedOperation[] {
    for (const op of this.#excerpt?.ops() ?? []) this.#record(op);
    return this.#operations;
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
function blockedValueOf({ operations, blocked }: CounterexampleDetails): Json {
  const { f, value, result } = operations.find(({ invoke }) => invoke === blocked)!;
  return f === 'cas' && isList(value) ? value[0]! : result;
}

/** Parses an initial state as models print it: `null`, `"a"`, `1 left`, `{x:0}`. */
function parseInitialState(state: string | undefined): Json | undefined {
  if (state === undefined) return undefined;
  const jsonState = state.replace(/^(-?\d+) left$/, '$1').replaceAll(/([{,])([^"{},:[\]]+):/g, '$1"$2":');
  return tryParseJson(jsonState);
}
