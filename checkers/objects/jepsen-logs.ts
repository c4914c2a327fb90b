/**
 * Adapts the Kafka workload of Jepsen and Maelstrom to the `logs` check. Its ops contain lists of steps:
 *
 *     :send  [[:send k v]]  →  [[:send k [offset v]]]
 *     :poll  [[:poll]]      →  [[:poll {k [[offset v] …]}]]
 *     :txn   any mix of both
 *
 * Each step becomes an op of its own with the index of the original. Ops in Faultline's format pass through unchanged.
 */
import { ednMapEntries, formatAsName } from '../../history/edn-json.ts';
import { isList, unwrapTag } from '../../history/json.ts';
import { excerpt } from '../../history/notation.ts';
import { isClientOp, type Json, type Op, type ProcessId } from '../../history/op.ts';
import { MalformedHistoryError } from '../pairing.ts';
import type { Checker, CheckResult } from '../types.ts';

/** The functions that Jepsen has in addition to those of `logs`. */
export const JEPSEN_LOGS_FUNCTIONS = ['txn', 'subscribe', 'crash', 'debug-topic-partitions'] as const;

type MicroOp = readonly Json[];

interface ConsumerState {
  /** The broker may rebalance a subscribed consumer, so its position is unknown between polls. */
  readonly isSubscribed: boolean;
  /** For a consumer that reads every log from the start after the last send: its `assign`, and its latest poll. */
  readonly finalAssign?: Op;
  lastPoll?: Op;
}

export class JepsenLogsChecker implements Checker {
  readonly #logsChecker: Checker;
  readonly #consumers = new Map<ProcessId, ConsumerState>();
  readonly #invocations = new Map<ProcessId, Op>();
  #lastSend = -1;
  #lastCrash = -1;

  constructor(logs: Checker) {
    this.#logsChecker = logs;
  }

  push(op: Op): void {
    if (!isClientOp(op)) return this.#logsChecker.push(op);
    if (op.type === 'invoke') this.#invocations.set(op.process, op);
    const invocation = this.#invocations.get(op.process) ?? op;
    const steps = op.key === undefined ? parseMicroOps(invocation.value) : undefined;
    if (op.f === 'crash') this.#lastCrash = op.index;
    else if (op.f === 'assign' || op.f === 'subscribe') this.#recordAssign(op, invocation);
    else if (steps !== undefined) this.#recordTransaction(op, steps);
    else if (op.f === 'txn') throw malformedError(op, 'a list of [:send key value] and [:poll] steps');
    else if (op.f !== 'debug-topic-partitions') this.#logsChecker.push(op);
  }

  finish(): CheckResult | Promise<CheckResult> {
    // Jepsen's final polls continue until every acknowledged message has appeared, so the logs were read to the end.
    for (const { finalAssign, lastPoll } of this.#consumers.values()) {
      if (finalAssign === undefined || lastPoll === undefined || finalAssign.index < this.#lastSend) continue;
      this.#logsChecker.push({ ...finalAssign, f: 'poll-all', value: parseKeyNames(finalAssign.value) });
      this.#logsChecker.push({ ...lastPoll, f: 'poll-all', value: {} });
    }
    return this.#logsChecker.finish();
  }

  #recordAssign(op: Op, invocation: Op): void {
    // Faultline's own clients return a map of positions; Jepsen's repeat the list of keys.
    if (op.type === 'invoke' || ednMapEntries(op.value) !== undefined)
      return this.#logsChecker.push({ ...op, f: 'assign' });
    if (op.type === 'fail') return;
    // `history.txt` omits `:seek-to-beginning?`. The final phase there is recognized by the crash that starts it.
    const isFinal = invocation.final === true || (this.#lastCrash > this.#lastSend && op.time === 0);
    const consumer = { isSubscribed: op.f === 'subscribe', ...(isFinal && { finalAssign: invocation }) };
    this.#consumers.set(op.process, consumer);
    this.#forgetPositions(op);
  }

  #recordTransaction(op: Op, invokedOps: readonly MicroOp[]): void {
    const sends = invokedOps.filter(isSend);
    if (sends.length > 0) this.#lastSend = op.index;
    const invokeSend = ([, key = null, value = null]: MicroOp): void =>
      this.#logsChecker.push({ ...op, type: 'invoke', f: 'send', key: formatAsName(key), value });
    if (op.type === 'invoke') return sends.forEach(invokeSend);
    const completed = op.type === 'ok' ? parseMicroOps(op.value) : invokedOps;
    const sent = completed?.filter(isSend);
    if (completed === undefined || sent?.length !== sends.length)
      throw malformedError(op, 'the steps of its invocation, with their results');
    for (const [at, send] of sends.entries()) {
      // `logs` pairs a completion with the latest invocation of its process.
      invokeSend(send);
      this.#logsChecker.push({ ...op, f: 'send', value: sent[at]![2] ?? null });
    }
    for (const step of completed) if (!isSend(step)) this.#recordPoll(op, step);
  }

  #recordPoll(op: Op, [, messages = null]: MicroOp): void {
    // A poll that did not succeed may still have advanced the consumer.
    if (op.type !== 'ok') return this.#forgetPositions(op);
    if (messages === null) {
      // Some versions of Maelstrom omit the results of the final polls, which may have returned any message.
      const isSubscribed = this.#consumers.get(op.process)?.isSubscribed === true;
      this.#consumers.set(op.process, { isSubscribed });
      return this.#forgetPositions(op);
    }
    const entries = ednMapEntries(messages);
    if (entries === undefined) throw malformedError(op, '[:poll {key [[offset value] …]}]');
    const value = Object.fromEntries(entries.map(([key, pairs]) => [formatAsName(key), pairs]));
    this.#logsChecker.push({ ...op, f: 'poll', value });
    const consumer = this.#consumers.get(op.process);
    if (consumer !== undefined) consumer.lastPoll = op;
    if (consumer?.isSubscribed) this.#forgetPositions(op);
  }

  #forgetPositions(op: Op): void {
    this.#logsChecker.push({ ...op, f: 'assign', type: 'ok', value: {} });
  }
}

/** Returns undefined unless `value` is a list of send and poll steps. */
function parseMicroOps(value: Json | undefined): readonly MicroOp[] | undefined {
  const isStep = (step: Json): step is MicroOp =>
    isList(step) && ['send', 'poll'].includes(formatAsName(step[0] ?? null));
  return isList(value) && value.length > 0 && value.every(isStep) ? value : undefined;
}

function isSend([f]: MicroOp): boolean {
  return formatAsName(f!) === 'send';
}

function parseKeyNames(value: Json | undefined): readonly string[] {
  const keys = unwrapTag(value, '#set') ?? value;
  return isList(keys) ? keys.map(formatAsName) : [];
}

function malformedError(op: Op, expected: string): MalformedHistoryError {
  return new MalformedHistoryError(op, `expected ${expected}, but found ${excerpt(op.value)}`);
}
