/**
 * Checks Kafka-style logs: `send` returns the offset of a message, and polls return messages with their offsets. Reports:
 *
 *  - *moved*: an offset that held two messages, or a message at two offsets;
 *  - *lost*: an acknowledged message that no poll returned, although a poll that began at or before its offset returned a
 *    later message or read the log to its end;
 *  - *refused*: a polled message whose `send` failed;
 *  - *phantom*: a polled message that was never sent;
 *  - *disorder*: offsets that fall, repeat or skip a known message, within a poll or between two polls of one client
 *    that kept its position; or a `send` that got a lower offset than the same client's previous one;
 *  - *uncommitted*: a transaction that polled its own message;
 *  - *cycle*: see `log-cycles.ts`.
 *
 * Offsets may be sparse and of any width. A transaction of unknown outcome has committed if one of its messages was polled.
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
import { describeLogCycle, findLogCycle, type LogTransaction } from './log-cycles.ts';

export const LOGS_FUNCTIONS = ['send', 'poll', 'poll-all', 'assign', 'commit'] as const;

const LOG_ANOMALY_KINDS = [
  'moved',
  'lost',
  'refused',
  'phantom',
  'disorder',
  'uncommitted',
  'cycle',
] as const;
type LogAnomalyKind = (typeof LOG_ANOMALY_KINDS)[number];

const ANOMALY_NAME_BY_KIND: { readonly [kind in LogAnomalyKind]: string } = {
  moved: 'moved message',
  lost: 'lost message',
  refused: 'dirty read',
  phantom: 'phantom message',
  disorder: 'wrong order',
  uncommitted: 'uncommitted read',
  cycle: 'cycle of reads',
};

export type LogsDetails = {
  readonly sent: number;
  readonly polled: number;
  /** Set if the result is invalid. */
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
  /** Set if a poll whose result is unknown may have moved the client further. */
  readonly mayHaveAdvanced?: boolean;
  /** Set if the client has kept this position through an `assign`. */
  readonly isKept?: boolean;
}

/** A step of a transaction. `polled` maps keys to lists of `[offset, message]`, and is undefined if it is not known. */
export type LogStep =
  | { readonly key: string; readonly value: Json; readonly offset?: bigint | undefined }
  | { readonly polled: Json | undefined };

interface SentMessage {
  readonly key: string;
  readonly message: LogMessage;
  /** The offset that the sender was told. It counts only if the transaction has committed. */
  offset?: bigint | undefined;
}

interface Transaction extends LogTransaction {
  readonly sent: readonly SentMessage[];
  readonly polled: { readonly key: string; readonly message: LogMessage }[];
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
  readonly #transactions: Transaction[] = [];
  readonly #pending = new Map<ProcessId, Transaction>();
  #hasTimes = false;
  readonly #anomalies: { readonly [kind in LogAnomalyKind]: LogAnomaly[] } = {
    moved: [],
    lost: [],
    refused: [],
    phantom: [],
    disorder: [],
    uncommitted: [],
    cycle: [],
  };
  /** Why the history cannot be checked. */
  #malformedReason: string | undefined;
  #malformedResult: number | undefined;

  push(op: Op): void {
    if (!isClientOp(op) || this.#malformedReason !== undefined) return;
    if (!LOGS_FUNCTIONS.some((f) => f === op.f))
      return this.#recordMalformedOp(op, LOGS_FUNCTIONS.join(', '));
    if (op.f === 'assign' && op.type === 'ok') this.#recordAssign(op);
    if (op.f === 'assign' || op.f === 'commit') return;

    const { key = '', value = null, type } = op;
    if (type === 'invoke') return this.begin(op, op.f === 'send' ? [{ key, value }] : []);
    const invocation = this.#pending.get(op.process)?.invocation ?? op;
    if (type !== 'ok') return this.complete(op, []);
    if (op.f === 'send')
      return this.complete(op, [{ key, value, offset: isList(value) ? parseInteger(value[0]) : undefined }]);
    if (op.f === 'poll-all')
      this.recordFullRead(
        invocation,
        op,
        isList(invocation.value) ? invocation.value.map(String) : undefined,
      );
    this.complete(op, [{ polled: value ?? {} }]);
  }

  /** Begins a transaction. A single send or poll is one too. */
  begin(invocation: Op, steps: readonly LogStep[]): void {
    this.#hasTimes ||= invocation.time > 0;
    const sent = steps.flatMap((step) =>
      'key' in step
        ? [{ key: step.key, message: this.#getOrCreateLog(step.key).getOrCreateMessage(step.value) }]
        : [],
    );
    const transaction: Transaction = {
      invocation,
      completion: undefined,
      hasCommitted: false,
      sources: new Map(),
      sent,
      polled: [],
    };
    for (const { message } of sent) message.senders.push(transaction);
    this.#transactions.push(transaction);
    this.#pending.set(invocation.process, transaction);
  }

  /**
   * Takes the results of the steps, as far as they are known. Polls count whatever the outcome, but only a commit moves the client's
   * positions. Without `keepsPositions`, the broker may move the client between any two polls.
   */
  complete(completion: Op, steps: readonly LogStep[], keepsPositions = true): void {
    const { process, type, f } = completion;
    const transaction = this.#pending.get(process);
    if (transaction === undefined) return;
    this.#pending.delete(process);
    transaction.completion = completion;
    transaction.hasCommitted = type === 'ok';
    for (const [at, { offset }] of steps.filter((step) => 'key' in step).entries()) {
      const sent = transaction.sent[at]!;
      sent.offset = offset;
      if (type === 'ok' && offset !== undefined)
        this.#recordOffset(sent.key, sent.message, offset, completion);
    }

    const polls = steps.filter((step) => 'polled' in step);
    if (polls.length === 0) return;
    const own = this.#positions.getOrInsertComputed(process, () => new Map());
    const positions =
      f === 'poll-all' ? new Map<string, ConsumerPosition>() : type === 'ok' ? own : new Map(own);
    for (const { polled } of polls) {
      if (!keepsPositions) positions.clear();
      if (polled !== undefined) this.#recordPoll(transaction, completion, polled, positions);
      else if (type !== 'fail')
        for (const [key, position] of own) own.set(key, { ...position, mayHaveAdvanced: true });
    }
  }

  /** Forgets the client's position in every log but those of `keys`. */
  keepPositions(process: ProcessId, keys: readonly string[]): void {
    const positions = [...(this.#positions.get(process) ?? [])];
    const kept = positions.filter(([key]) => keys.includes(key));
    this.#positions.set(
      process,
      new Map(kept.map(([key, position]) => [key, { ...position, isKept: true }])),
    );
  }

  /** Records that the logs of `keys`, by default all, were read from offset 0 to the end. */
  recordFullRead(began: Op, { index }: Op, keys: readonly string[] = [...this.#logs.keys()]): void {
    for (const key of keys) {
      const log = this.#logs.get(key);
      if (log !== undefined) log.fullRead = { began, index };
    }
  }

  finish(): CheckResult {
    this.#inferCommits();
    this.#checkSendOrder();
    this.#checkVisibility();
    for (const poll of this.#polls) this.#checkOrder(poll);
    let sent = 0;
    let polled = 0;
    let unpolled = 0;
    for (const [key, log] of this.#logs) {
      for (const message of log.messages) {
        const isAcknowledged = message.senders.some(({ completion }) => completion?.type === 'ok');
        if (isAcknowledged) sent++;
        if (message.polledBy !== undefined) polled++;
        else if (isAcknowledged) unpolled++;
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
    const log = this.#logs.getOrInsertComputed(key, () => new KnownLog());
    return log;
  }

  /** Applies the offsets of the transactions of unknown outcome that a poll shows to have committed. */
  #inferCommits(): void {
    for (const transaction of this.#transactions) {
      const { sent, completion, hasCommitted } = transaction;
      if (hasCommitted || completion?.type === 'fail') continue;
      transaction.hasCommitted = sent.some(
        ({ message }) => message.polledBy !== undefined && message.senders.length === 1,
      );
      for (const { key, message, offset } of transaction.hasCommitted ? sent : [])
        if (offset !== undefined) this.#recordOffset(key, message, offset, completion!);
    }
  }

  #checkSendOrder(): void {
    const lastSends = new Map<string, { readonly offset: bigint; readonly index: number }>();
    for (const { invocation, completion = invocation, hasCommitted, sent } of this.#transactions) {
      const { process, index } = completion;
      for (const { key, message, offset: told } of hasCommitted ? sent : []) {
        const offset = told ?? (message.senders.length === 1 ? message.offset : undefined);
        if (offset === undefined) continue;
        const last = lastSends.get(`${process} ${key}`);
        if (last !== undefined && offset < last.offset)
          this.#anomalies.disorder.push({
            text: `a send to ${key} got offset ${offset} (op ${index}) after the same client's send had got ${last.offset} (op ${last.index})`,
            ops: [last.index, index],
          });
        lastSends.set(`${process} ${key}`, { offset, index });
      }
    }
  }

  /** Checks that no message was polled before its transaction had committed. */
  #checkVisibility(): void {
    for (const reader of this.#transactions) {
      for (const { key, message } of reader.polled) {
        if (message.senders.length !== 1) continue;
        const sender = message.senders[0]!;
        if (reader.sources.has(sender)) continue;
        const text = `${jsonText(message.value)} of ${key}`;
        if (sender !== reader) reader.sources.set(sender, text);
        else
          this.#anomalies.uncommitted.push({
            text: `op ${reader.invocation.index} polled its own message ${text}, which no poll may return before the transaction has committed`,
            ops: [reader.completion!.index],
          });
      }
    }

    const cycle = findLogCycle(this.#transactions, (completion, invocation) =>
      this.#precedes(completion, invocation),
    );
    if (cycle === undefined) return;
    const ops = cycle.transactions.map(({ invocation, completion = invocation }) => completion.index);
    this.#anomalies.cycle.push({ text: describeLogCycle(cycle), ops: ops.toReversed() });
  }

  /** Calls of different clients that meet in one clock tick are concurrent. */
  #precedes(completion: Op, invocation: Op): boolean {
    const isKnown =
      !this.#hasTimes || completion.time < invocation.time || completion.process === invocation.process;
    return isKnown && completion.index < invocation.index;
  }

  /** The result of an `assign` maps each key to the offset at which the next poll begins. */
  #recordAssign({ process, value }: Op): void {
    const starts = isObject(value) ? Object.entries(value) : [];
    this.#positions.set(
      process,
      new Map(starts.map(([key, from]) => [key, { from: parseInteger(from) ?? 0n }])),
    );
  }

  #recordPoll(
    transaction: Transaction,
    op: Op,
    response: Json,
    positions: Map<string, ConsumerPosition>,
  ): void {
    if (!isObject(response)) return this.#recordMalformedOp(op, EXPECTED_POLL_FORMAT_TEXT);
    for (const [key, value] of Object.entries(response)) {
      const pairs = parsePolledPairs(value);
      if (pairs === undefined) return this.#recordMalformedOp(op, EXPECTED_POLL_FORMAT_TEXT);
      if (pairs.length === 0) continue;
      for (const [offset, content] of pairs) {
        const message = this.#getOrCreateLog(key).getOrCreateMessage(content);
        message.polledBy ??= op.index;
        transaction.polled.push({ key, message });
        this.#recordOffset(key, message, offset, op);
      }
      const offsets = pairs.map(([offset]) => offset);
      const lastOffset = offsets.at(-1)!;
      this.#polls.push({ key, op, offsets, from: 0n, ...positions.get(key) });
      positions.set(key, { from: lastOffset + 1n, lastOffset });
    }
  }

  #recordOffset(key: string, message: LogMessage, offset: bigint, { index }: Op): void {
    const existing = this.#getOrCreateLog(key).recordMessageAtOffset(message, offset, index);
    const messageText = (): string => jsonText(message.value);
    if (existing !== message)
      this.#anomalies.moved.push({
        text: `offset ${offset} of key ${key} held both ${jsonText(existing.value)} and ${messageText()} (op ${index})`,
        ops: [...new Set([existing.seenBy!, index])],
      });
    if (message.offset !== offset)
      this.#anomalies.moved.push({
        text: `message ${messageText()} of key ${key} was at both offset ${message.offset} and offset ${offset} (op ${index})`,
        ops: [...new Set([message.seenBy!, index])],
      });
  }

  /** Runs at the end, when all offsets that a poll could have skipped are known. */
  #checkOrder({ key, op, from, lastOffset: before, mayHaveAdvanced, isKept, offsets }: PolledKey): void {
    const log = this.#getOrCreateLog(key);
    const subject = `${op.node ?? 'a node'} answered a poll of key ${key}`;
    let last = before;
    for (const [at, offset] of offsets.entries()) {
      const isUnsure = at === 0 && mayHaveAdvanced === true;
      const skipped = isUnsure
        ? undefined
        : log.recordSkippedOffsets(last === undefined ? from : last + 1n, offset, op.index);
      if (last !== undefined && (offset <= last || skipped !== undefined)) {
        const skippedSuffix = skipped === undefined ? '' : `, without ${skipped}`;
        const advice = isKept && at === 0 && offset <= last ? REWIND_ADVICE : '';
        this.#anomalies.disorder.push({
          text: `${subject} with offset ${offset} after ${last}${skippedSuffix} (op ${op.index})${advice}`,
          ops: [op.index],
        });
      }
      last = offset;
    }
  }

  #checkMessage(
    key: string,
    log: KnownLog,
    { value, offset, senders, polledBy, skippedBy }: LogMessage,
  ): void {
    const sender =
      senders.find(({ hasCommitted }) => hasCommitted) ??
      senders.find(({ completion }) => completion?.type !== 'fail') ??
      senders[0];
    const send = sender && (sender.completion ?? sender.invocation);
    const isPolled = polledBy !== undefined;
    const messageText = (): string => `message ${jsonText(value)} of key ${key}`;
    if (isPolled && send === undefined)
      this.#anomalies.phantom.push({ text: `${messageText()}, which was never sent`, ops: [polledBy] });
    if (isPolled && send?.type === 'fail')
      this.#anomalies.refused.push({
        text: `${messageText()}, whose send failed (op ${send.index})`,
        ops: [send.index, polledBy],
      });
    if (isPolled || send === undefined || !sender!.hasCommitted || offset === undefined) return;
    const nodeSuffix = send.node === undefined ? '' : ` by ${send.node}`;
    const sent =
      send.type === 'ok'
        ? `${messageText()}, acknowledged${nodeSuffix} at offset ${offset} (op ${send.index})`
        : `${messageText()}, sent to offset ${offset} by a transaction that must have committed, because another of its messages was polled (op ${send.index})`;
    const { fullRead } = log;
    if (skippedBy !== undefined)
      this.#anomalies.lost.push({
        text: `${sent}: no poll returned it, and op ${skippedBy} skipped its offset`,
        ops: [send.index, skippedBy],
      });
    else if (send.type === 'ok' && fullRead !== undefined && fullRead.began.index > send.index)
      this.#anomalies.lost.push({
        text: `${sent}: no poll returned it, and op ${fullRead.index} read the whole log`,
        ops: [send.index, fullRead.index],
      });
  }
}

const REWIND_ADVICE = '; if the consumer rewinds at an assign, add `:seek-to-beginning? true` to that op';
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
