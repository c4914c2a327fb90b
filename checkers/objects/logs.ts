/**
 * Checks Kafka-style logs: `send` returns the offset of a message, and polls return messages with their offsets. Reports:
 *
 *  - *moved*: an offset that held two messages, or a message at two offsets;
 *  - *lost*: an acknowledged message that no poll returned, although a poll that began at or before its offset returned a
 *    later message or read the log to its end;
 *  - *refused*: a polled message whose `send` failed;
 *  - *phantom*: a polled message that was never sent;
 *  - *disorder*: offsets that fall, repeat or skip a known message, within a poll or between two polls of one client
 *    without an `assign` in between; or a `send` that got a lower offset than the same client's previous one.
 *
 * Offsets may be sparse and of any width. Cycles between several keys are not checked.
 *
 * Functions: `send`, `poll`, `poll-all`, `assign`, `commit`. `details`: `LogsDetails`.
 */
import { isList, isObject } from '../../history/json.ts';
import { parseInteger, jsonText } from '../../history/numbers.ts';
import { isClientOp, type Json, type Op, type ProcessId } from '../../history/op.ts';
import { invalidResultFields } from '../anomalies.ts';
import { DEFECT, TOO_FEW_OPERATIONS, valid, type Conclusion } from '../conclusion.ts';
import { toTruncatedList, type TruncatedList } from '../listed.ts';
import type { CitedOperations } from '../traits.ts';
import type { Checker, CheckResult } from '../types.ts';
import { plural } from '../../history/wording.ts';
import { KnownLog, type LogMessage } from './known-log.ts';

export const LOGS_FUNCTIONS = ['send', 'poll', 'poll-all', 'assign', 'commit'] as const;

const LOG_ANOMALY_KINDS = ['moved', 'lost', 'refused', 'phantom', 'disorder'] as const;
type LogAnomalyKind = (typeof LOG_ANOMALY_KINDS)[number];

const ANOMALY_NAME_BY_KIND: { readonly [kind in LogAnomalyKind]: string } = {
  moved: 'moved message',
  lost: 'lost message',
  refused: 'dirty read',
  phantom: 'phantom message',
  disorder: 'wrong order',
};

export type LogsDetails = {
  readonly sent: number;
  readonly polled: number;
  /** Set if the result is invalid. Earlier releases did not store it. */
  readonly cited?: CitedOperations;
} & { readonly [kind in LogAnomalyKind]: TruncatedList<string> };

interface LogAnomaly {
  readonly text: string;
  /** The last is the operation whose result is wrong. */
  readonly ops: readonly number[];
}

/** A client's position in one log. */
interface ConsumerPosition {
  /** The offset at which the client's next poll starts. */
  readonly from: bigint;
  /** The last offset that the client received since its `assign`. */
  readonly lastOffset?: bigint;
}

/** The part of a poll's response that concerns one key. */
interface PolledKey extends ConsumerPosition {
  readonly key: string;
  readonly op: Op;
  readonly offsets: readonly bigint[];
}

export class MessageLogChecker implements Checker {
  readonly #logs = new Map<string, KnownLog>();
  readonly #polls: PolledKey[] = [];
  readonly #positions = new Map<ProcessId, Map<string, ConsumerPosition>>();
  readonly #invocations = new Map<ProcessId, Op>();
  /** The latest acknowledged send, by process and key. */
  readonly #lastSends = new Map<string, { readonly offset: bigint; readonly index: number }>();
  readonly #anomalies: { readonly [kind in LogAnomalyKind]: LogAnomaly[] } = {
    moved: [],
    lost: [],
    refused: [],
    phantom: [],
    disorder: [],
  };
  /** Why the history cannot be checked. */
  #malformedReason: string | undefined;
  #malformedResult: number | undefined;

  push(op: Op): void {
    if (!isClientOp(op) || this.#malformedReason !== undefined) return;
    if (!LOGS_FUNCTIONS.some((f) => f === op.f))
      return this.#recordMalformedOp(op, LOGS_FUNCTIONS.join(', '));
    if (op.type === 'invoke') this.#invocations.set(op.process, op);
    if (op.f === 'send') this.#recordSend(op);
    else if (op.type === 'ok' && op.f === 'assign') this.#recordAssign(op);
    else if (op.type === 'ok' && op.f !== 'commit') this.#recordPoll(op);
  }

  finish(): CheckResult {
    for (const poll of this.#polls) this.#checkOrder(poll);
    let sent = 0;
    let polled = 0;
    let unpolled = 0;
    for (const [key, log] of this.#logs) {
      for (const message of log.messages) {
        if (message.send?.type === 'ok') sent++;
        if (message.polledBy !== undefined) polled++;
        else if (message.send?.type === 'ok') unpolled++;
        this.#checkMessage(key, log, message);
      }
    }
    const lists = Object.fromEntries(
      LOG_ANOMALY_KINDS.map((kind) => [kind, toTruncatedList(this.#anomalies[kind], ({ text }) => text)]),
    );
    const details: LogsDetails = {
      sent,
      polled,
      ...(lists as { [kind in LogAnomalyKind]: TruncatedList<string> }),
    };
    const result = (conclusion: Conclusion, summary: string): CheckResult => ({
      checker: 'logs',
      ...conclusion,
      summary,
      details,
    });
    if (this.#malformedReason !== undefined)
      return result({ ...DEFECT, malformedResult: this.#malformedResult }, this.#malformedReason);
    const problems = LOG_ANOMALY_KINDS.flatMap((kind) => {
      const found = this.#anomalies[kind];
      return found.length === 0
        ? []
        : [{ kind: ANOMALY_NAME_BY_KIND[kind], summary: `${found.length} ${kind}: ${found[0]!.text}` }];
    });
    if (problems.length > 0) {
      const { ops } = LOG_ANOMALY_KINDS.flatMap((kind) => this.#anomalies[kind][0] ?? [])[0]!;
      const cited = { failing: ops.slice(-1), involved: ops };
      return { checker: 'logs', ...invalidResultFields(problems, '; '), details: { ...details, cited } };
    }
    if (polled === 0) return result(TOO_FEW_OPERATIONS, 'no message was polled');
    const rest = unpolled === 0 ? '' : `; no poll reached ${unpolled} more`;
    return result(
      valid(polled),
      `${plural(sent - unpolled, 'message')} in ${plural(this.#logs.size, 'log')}, each at its acknowledged offset${rest}`,
    );
  }

  #recordMalformedOp({ index, f, type }: Op, expected: string): void {
    if (type === 'ok') this.#malformedResult ??= index;
    this.#malformedReason ??= `op ${index}, ${f}: expected ${expected}`;
  }

  #getOrCreateLog(key: string): KnownLog {
    let log = this.#logs.get(key);
    if (log === undefined) this.#logs.set(key, (log = new KnownLog()));
    return log;
  }

  #recordSend(op: Op): void {
    const invocation = this.#invocations.get(op.process);
    if (invocation === undefined) return;
    const { key = '', value = null } = invocation;
    const message = this.#getOrCreateLog(key).getOrCreateMessage(value);
    message.send = op;
    const offset = op.type === 'ok' && isList(op.value) ? parseInteger(op.value[0]) : undefined;
    if (offset === undefined) return;
    this.#recordOffset(key, message, offset, op);
    const sender = `${op.process} ${key}`;
    const last = this.#lastSends.get(sender);
    if (last !== undefined && offset < last.offset)
      this.#anomalies.disorder.push({
        text: `a send to ${key} got offset ${offset} (op ${op.index}) after the same client's send had got ${last.offset} (op ${last.index})`,
        ops: [last.index, op.index],
      });
    this.#lastSends.set(sender, { offset, index: op.index });
  }

  /** The result of an `assign` maps each key to the offset at which the next poll begins. */
  #recordAssign({ process, value }: Op): void {
    const starts = isObject(value) ? Object.entries(value) : [];
    this.#positions.set(
      process,
      new Map(starts.map(([key, from]) => [key, { from: parseInteger(from) ?? 0n }])),
    );
  }

  #recordPoll(op: Op): void {
    const positions =
      (op.f === 'poll' && this.#positions.get(op.process)) || new Map<string, ConsumerPosition>();
    if (op.f === 'poll') this.#positions.set(op.process, positions);
    else this.#readToEnd(op);
    const response = op.value ?? {};
    if (!isObject(response)) return this.#recordMalformedOp(op, EXPECTED_POLL_FORMAT_TEXT);
    for (const [key, value] of Object.entries(response)) {
      const pairs = parsePolledPairs(value);
      if (pairs === undefined) return this.#recordMalformedOp(op, EXPECTED_POLL_FORMAT_TEXT);
      if (pairs.length === 0) continue;
      for (const [offset, content] of pairs) {
        const message = this.#getOrCreateLog(key).getOrCreateMessage(content);
        message.polledBy ??= op.index;
        this.#recordOffset(key, message, offset, op);
      }
      const offsets = pairs.map(([offset]) => offset);
      const lastOffset = offsets.at(-1)!;
      this.#polls.push({ key, op, offsets, from: 0n, ...positions.get(key) });
      positions.set(key, { from: lastOffset + 1n, lastOffset });
    }
  }

  /** A `poll-all` reads the keys that its invocation lists from offset 0 to the end. */
  #readToEnd(op: Op): void {
    const invocation = this.#invocations.get(op.process) ?? op;
    const keys = isList(invocation.value) ? invocation.value.map(String) : [...this.#logs.keys()];
    for (const key of keys) {
      const log = this.#logs.get(key);
      if (log !== undefined) log.fullRead = { began: invocation.index, index: op.index };
    }
  }

  #recordOffset(key: string, message: LogMessage, offset: bigint, { index }: Op): void {
    const existing = this.#getOrCreateLog(key).recordMessageAtOffset(message, offset);
    const messageText = (): string => jsonText(message.value);
    if (existing !== message)
      this.#anomalies.moved.push({
        text: `offset ${offset} of ${key} held both ${jsonText(existing.value)} and ${messageText()} (op ${index})`,
        ops: [index],
      });
    if (message.offset !== offset)
      this.#anomalies.moved.push({
        text: `${messageText()} of ${key} was at both offset ${message.offset} and offset ${offset} (op ${index})`,
        ops: [index],
      });
  }

  /** Runs at the end, when all offsets that a poll could have skipped are known. */
  #checkOrder({ key, op, from, lastOffset: before, offsets }: PolledKey): void {
    const log = this.#getOrCreateLog(key);
    const subject = `${op.node ?? 'a node'} answered a poll of ${key}`;
    let last = before;
    for (const offset of offsets) {
      const skipped = log.recordSkippedOffsets(last === undefined ? from : last + 1n, offset, op.index);
      if (last !== undefined && (offset <= last || skipped !== undefined)) {
        const skippedSuffix = skipped === undefined ? '' : `, without ${skipped}`;
        this.#anomalies.disorder.push({
          text: `${subject} with offset ${offset} after ${last}${skippedSuffix} (op ${op.index})`,
          ops: [op.index],
        });
      }
      last = offset;
    }
  }

  #checkMessage(key: string, log: KnownLog, { value, offset, send, polledBy, skippedBy }: LogMessage): void {
    const isPolled = polledBy !== undefined;
    const messageText = (): string => `${jsonText(value)} of ${key}`;
    if (isPolled && send === undefined)
      this.#anomalies.phantom.push({ text: `${messageText()}, which was never sent`, ops: [polledBy] });
    if (isPolled && send?.type === 'fail')
      this.#anomalies.refused.push({
        text: `${messageText()}, whose send failed (op ${send.index})`,
        ops: [send.index, polledBy],
      });
    if (isPolled || send?.type !== 'ok' || offset === undefined) return;
    const nodeSuffix = send.node === undefined ? '' : ` by ${send.node}`;
    const sent = `${messageText()}, acknowledged${nodeSuffix} at offset ${offset} (op ${send.index})`;
    const { fullRead } = log;
    if (skippedBy !== undefined)
      this.#anomalies.lost.push({
        text: `${sent}: no poll returned it, and op ${skippedBy} skipped its offset`,
        ops: [send.index, skippedBy],
      });
    else if (fullRead !== undefined && fullRead.began > send.index)
      this.#anomalies.lost.push({
        text: `${sent}: no poll returned it, and op ${fullRead.index} read the whole log`,
        ops: [send.index, fullRead.index],
      });
  }
}

const EXPECTED_POLL_FORMAT_TEXT = '{ "KEY": [[OFFSET, MESSAGE], …] }';

/** Returns undefined if `value` is not a list of `[offset, message]` pairs. `null` is an empty list. */
export function parsePolledPairs(
  value: Json,
): readonly (readonly [offset: bigint, message: Json])[] | undefined {
  if (value === null) return [];
  if (!isList(value)) return undefined;
  const pairs: [bigint, Json][] = [];
  for (const pair of value) {
    const offset = isList(pair) && pair.length === 2 ? parseInteger(pair[0]) : undefined;
    if (offset === undefined) return undefined;
    pairs.push([offset, (pair as readonly Json[])[1]!]);
  }
  return pairs;
}
