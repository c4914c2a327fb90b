/**
 * Finds data that is still unreadable after all faults were healed. A key is unreadable if all of these hold:
 *
 * - A write to it was acknowledged, and no later operation may have deleted it.
 * - Its final read never succeeded, and the last attempts were all answered, some with an error that does not mean
 *   "not now" or "not here".
 * - The node that gave that error completed another read or the final write, and reads of this kind have succeeded in
 *   the run. So the system is up, and the client's request is right. A store that has lost everything completes nothing, so
 *   it is also enough if every attempt was told that the data does not exist.
 *
 * An error is the correct answer for damaged data, and a node that is down may hold the only copy. So nothing is
 * reported after a fault that lets a node halt or that was not undone, or if a node has ended; `recovery` then still
 * reports the unanswered reads.
 *
 * `details`: `UnreadableDetails`.
 */
import { isList, getOwnProperty } from '../../history/json.ts';
import { isClientOp, type Op, type ProcessId } from '../../history/op.ts';
import { valid } from '../conclusion.ts';
import { toTruncatedList, type TruncatedList } from '../listed.ts';
import type { Checker, CheckResult } from '../types.ts';
import { plural } from '../../history/wording.ts';
import { errorKind, reportsAbsence } from './error-kind.ts';
import { FaultLog } from './faults.ts';

/** The number of last attempts that decide, and the least number. */
const RECENT_ATTEMPT_COUNT = 10;
const MIN_ATTEMPTS = 3;
const NON_WRITE_FUNCTIONS = ['get', 'read', 'open', 'poll', 'close'];
const READ_STEP_NAMES = ['r', 'read', 'select'];

export type UnreadableKey = {
  readonly key: string;
  readonly error: string;
  readonly node: string | null;
  /** The op indices of the last acknowledgement of a write, and of the last error. */
  readonly written: number;
  readonly failed: number;
};

export type UnreadableDetails = { readonly unreadable: TruncatedList<UnreadableKey> };

interface FinalRead {
  readonly f: string;
  readonly keys: readonly string[];
  /** The completions of the last attempts, or undefined once one has succeeded. */
  failures: Op[] | undefined;
}

export class UnreadableKeysChecker implements Checker {
  readonly #faults = new FaultLog();
  readonly #pendingInvocations = new Map<ProcessId, Op>();
  /** By key: the invocation and the completion of the last acknowledged write. */
  readonly #lastWriteByKey = new Map<
    string,
    { readonly invocationIndex: number; readonly completionIndex: number }
  >();
  /** By key: the op index until which a deletion may have taken effect. */
  readonly #maybeDeletedUntil = new Map<string, number>();
  readonly #workingFunctions = new Set<string>();
  /** The nodes that have completed an operation since the heal. */
  readonly #answeringNodes = new Set<string | undefined>();
  readonly #reads = new Map<string, FinalRead>();
  #isHealed = false;
  #isInconclusive = false;

  push(op: Op): void {
    if (!isClientOp(op)) return this.#recordRunnerOp(op);
    if (op.type === 'invoke') return void this.#pendingInvocations.set(op.process, op);
    const invocation = this.#pendingInvocations.get(op.process);
    this.#pendingInvocations.delete(op.process);
    if (invocation === undefined) return;
    if (op.type === 'ok') this.#workingFunctions.add(op.f);
    if (this.#isHealed) this.#recordAfterHeal(invocation, op);
    else if (op.type !== 'fail') this.#recordWrite(invocation, op);
  }

  /** Returns the keys that are unreadable. Call after the last op. */
  keys(): readonly UnreadableKey[] {
    const isExcused =
      this.#isInconclusive ||
      this.#faults.faults.some(
        ({ mayHalt, outcome, isUndone }) => mayHalt.length > 0 || (outcome === 'stopped' && !isUndone),
      );
    return isExcused ? [] : [...this.#reads.values()].flatMap((read) => this.#unreadableKeyOf(read) ?? []);
  }

  finish(): CheckResult {
    const found = this.keys();
    const details: UnreadableDetails = { unreadable: toTruncatedList(found, (one) => one) };
    const [first] = found;
    if (first === undefined)
      return {
        checker: 'unreadable',
        ...valid(null),
        summary: 'no final read ended with a definite error',
        details,
      };
    const { key, error, failed } = first;
    const others = found.length > 1 ? ` and ${plural(found.length - 1, 'other key')}` : '';
    const summary = `unreadable data: ${key || 'the object'}${others} had acknowledged writes, but could not be read after the heal although the system answered; op ${failed} got “${error}”`;
    return {
      checker: 'unreadable',
      verdict: 'invalid',
      summary,
      anomalies: [{ kind: 'unreadable data', summary, stopsService: true }],
      details,
    };
  }

  #recordRunnerOp(op: Op): void {
    this.#faults.push(op);
    if (op.process === 'runner' && op.f === 'final-reads') this.#isHealed = true;
    if (op.process === 'runner' && op.f === 'final-write' && getOwnProperty(op.value, 'outcome') === 'ok')
      this.#answeringNodes.add(op.node);
    if (op.process === 'runner' && op.f === 'interrupted') this.#isInconclusive = true;
    if (op.process === 'host' && ['node.exited', 'node.halted', 'lost'].includes(op.f))
      this.#isInconclusive = true;
  }

  #recordWrite(invocation: Op, { type, index }: Op): void {
    const { f, key = '', value = null } = invocation;
    if (NON_WRITE_FUNCTIONS.includes(f)) return;
    if (f === 'delete' || (f === 'put' && value === null))
      this.#maybeDeletedUntil.set(
        key,
        Math.max(type === 'ok' ? index : Infinity, this.#maybeDeletedUntil.get(key) ?? 0),
      );
    else if (type === 'ok')
      for (const written of listAccessedKeys(invocation, true))
        this.#lastWriteByKey.set(written, { invocationIndex: invocation.index, completionIndex: index });
  }

  #recordAfterHeal(invocation: Op, completion: Op): void {
    const { f, node = '' } = invocation;
    if (completion.type === 'ok') this.#answeringNodes.add(completion.node);
    if (!isFinalRead(invocation)) return;
    const keys = listAccessedKeys(invocation, false);
    const name = JSON.stringify([f, keys, node]);
    const read = this.#reads.getOrInsertComputed(name, () => ({ f, keys, failures: [] }));
    read.failures =
      completion.type === 'ok'
        ? undefined
        : read.failures && [...read.failures, completion].slice(-RECENT_ATTEMPT_COUNT);
  }

  #unreadableKeyOf({ f, keys, failures = [] }: FinalRead): UnreadableKey | undefined {
    const key = keys.find(
      (one) =>
        (this.#lastWriteByKey.get(one)?.invocationIndex ?? -1) > (this.#maybeDeletedUntil.get(one) ?? -1),
    );
    if (key === undefined || failures.length < MIN_ATTEMPTS || !this.#workingFunctions.has(f))
      return undefined;
    if (failures.some((op) => errorKind(op) === 'no answer')) return undefined;
    const isAbsent = this.#answeringNodes.size === 0 && failures.every(reportsAbsence);
    const last = failures.findLast(
      (op) => errorKind(op) === 'definite' && (isAbsent || this.#isAnswering(op.node)),
    );
    if (last === undefined) return undefined;
    const written = this.#lastWriteByKey.get(key)!.completionIndex;
    return { key, error: last.error!, node: last.node ?? null, written, failed: last.index };
  }

  #isAnswering(node: string | undefined): boolean {
    return node === undefined
      ? this.#answeringNodes.size > 0
      : this.#answeringNodes.has(node) || this.#answeringNodes.has(undefined);
  }
}

/** A final operation can also be a write, such as the `acquire` of a lock, whose failure says nothing about stored data. */
function isFinalRead(invocation: Op): boolean {
  if (invocation.f === 'txn') return listAccessedKeys(invocation, true).length === 0;
  return ['get', 'read', 'dequeue', 'drain', 'receive'].includes(invocation.f);
}

/** Returns the key of an operation, or the keys of a transaction's steps. */
function listAccessedKeys({ f, key = '', value }: Op, onlyWritten: boolean): readonly string[] {
  if (f !== 'txn' || !isList(value)) return [key];
  const steps = value
    .filter(isList)
    .filter(([name]) => !onlyWritten || !READ_STEP_NAMES.includes(String(name)));
  return steps.map(([, target]) => String(target));
}
