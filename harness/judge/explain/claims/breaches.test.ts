/**
 * Verifies every sentence about the violations of `watch` and `lease`, against random broken histories.
 *
 * @module-tag deep
 */
import { expect, test } from 'vitest';
import { randomWorkloadHistory } from '../testing/streams-and-locks.ts';
import { checkersByName } from '../../../../checkers/catalogue.ts';
import { GUARD_KINDS } from '../../../../checkers/leases/guard.ts';
import type { ChangeEvent } from '../../../../checkers/streams/items.ts';
import { DELIVERY_GUARANTEES } from '../../../../checkers/streams/stream.ts';
import type { Json } from '../../../../history/op.ts';
import { caseCount } from '../../../../testing/same-draws.ts';
import { CheckExplainer } from '../checks/index.ts';
import { FAULT_CLAIMS, type FaultContext } from '../testing/faults.ts';
import { recordsOf, unverifiedSentences, type SentenceCheck, type Record } from '../testing/records.ts';

interface ClaimContext extends FaultContext {
  readonly records: readonly Record[];
}

const recordAt = (op: string | number | undefined, { records }: ClaimContext): Record =>
  records.find((one) => one.op === Number(op))!;
const polledItems = ({ f, type, result }: Record): readonly Json[] =>
  f === 'poll' && type === 'ok' ? (result as Json[]) : [];
const eventsOf = (poll: Record): ChangeEvent[] =>
  polledItems(poll).filter(Array.isArray).flat() as ChangeEvent[];
const describeChange = (key: Json | undefined, value: Json): string =>
  value === null ? `the deletion of ${String(key)}` : `${String(key)}=${JSON.stringify(value)}`;
const writesOf = ({ f, key, value }: Record): string[] =>
  f === 'batch'
    ? (value as [string, Json][]).map((pair) => describeChange(...pair))
    : ['put', 'delete'].includes(f)
      ? [describeChange(key, value)]
      : [];

/** Returns the changes that a write or a poll shows at a position. */
function changesAt(record: Record, position: string | undefined): string[] {
  if (record.f !== 'poll')
    return record.type === 'ok' && record.result === Number(position) ? writesOf(record) : [];
  return eventsOf(record).flatMap((event) =>
    event.position === Number(position) ? describeChange(event.key, event.value) : [],
  );
}

/** Returns whether the operation shows any change of the write that makes `change`, at this position. */
function showsChange(
  record: Record,
  change: string,
  position: string | undefined,
  { records }: ClaimContext,
): boolean {
  const siblings = records.map(writesOf).find((changes) => changes.includes(change)) ?? [];
  return changesAt(record, position).some((one) => siblings.includes(one));
}

function matchesStreamAction(record: Record, actionText: string): boolean {
  const number = Number(/\d+$/.exec(actionText)![0]);
  if (actionText.startsWith('was opened')) return (record.value as { from?: number }).from === number;
  if (actionText.startsWith('received position')) return changesAt(record, String(number)).length > 0;
  const item = actionText.startsWith('received progress')
    ? { progress: number }
    : { ended: true, oldest: number };
  return polledItems(record).some((one) => JSON.stringify(one) === JSON.stringify(item));
}

const CHANGE_PATTERN = String.raw`((?:the deletion of \w+)|\w+="\w+")`;
const RECEIVED_PATTERN = String.raw`^Op (\d+) received ${CHANGE_PATTERN} at position (\d+), `;
const joinPatterns = (...parts: readonly string[]): RegExp => new RegExp(parts.join(''));

const WATCH_CLAIMS: readonly SentenceCheck<ClaimContext>[] = [
  [
    /^Op (\d+) got (?:position|token) (\d+), although op (\d+) had already got (\d+)\.$/,
    ([late, low, early, high], context) =>
      recordAt(late, context).result === Number(low) &&
      recordAt(early, context).result === Number(high) &&
      recordAt(early, context).end < Number(late) &&
      Number(low) <= Number(high),
  ],
  [
    /^Op (\d+) and op (\d+) both got (?:position|token) (\d+)\.$/,
    ([one, other, got], context) =>
      one !== other && [one, other].every((op) => recordAt(op, context).result === Number(got)),
  ],
  [
    joinPatterns(RECEIVED_PATTERN),
    ([poll, change, position], context) => changesAt(recordAt(poll, context), position).includes(change!),
  ],
  [
    joinPatterns(RECEIVED_PATTERN, String.raw`where op (\d+) has ${CHANGE_PATTERN}\.$`),
    ([, change, position, op, other], context) =>
      change !== other && showsChange(recordAt(op, context), other!, position, context),
  ],
  [
    joinPatterns(RECEIVED_PATTERN, String.raw`which op (\d+) has at position (\d+)\.$`),
    ([, change, position, op, other], context) =>
      position !== other && showsChange(recordAt(op, context), change!, other, context),
  ],
  [
    joinPatterns(RECEIVED_PATTERN, 'which no operation can have written there'),
    ([poll, change, position], context) => {
      const writes = context.records.filter((one) => writesOf(one).includes(change!));
      // Each deletion of unknown outcome can account for one further position.
      const writtenPositions = new Set(writes.map(({ result }) => result));
      const events = context.records
        .filter(({ end }) => end <= recordAt(poll, context).end)
        .flatMap(eventsOf);
      const unplaced = events.filter(
        (one) => describeChange(one.key, one.value) === change && !writtenPositions.has(one.position),
      );
      return (
        !writtenPositions.has(Number(position)) &&
        writes.filter(({ type }) => type === 'info').length <
          new Set(unplaced.map((one) => one.position)).size
      );
    },
  ],
  [
    joinPatterns(RECEIVED_PATTERN, String.raw`(although|before) op (\d+) (?:failed|was invoked)\.$`),
    ([poll, change, , word, op], context) =>
      writesOf(recordAt(op, context)).includes(change!) &&
      (word === 'although'
        ? recordAt(op, context).type === 'fail'
        : recordAt(poll, context).end < Number(op)),
  ],
  [
    /^Stream (\w+) (.*?\d) in op (\d+), and then (.*?\d) in op (\d+)/,
    ([stream, before, first, after, second], context) =>
      Number(first) <= Number(second) &&
      [first, second].every((op) => recordAt(op, context).key === stream) &&
      matchesStreamAction(recordAt(first, context), before!) &&
      matchesStreamAction(recordAt(second, context), after!),
  ],
  [
    /^Stream \w+ (was opened|received) .*?(\d+) in op \d+, and then received position (\d+) in op \d+\.$/,
    ([phrase, before, after]) => Number(after) < Number(before) + (phrase === 'received' ? 1 : 0),
  ],
  [
    joinPatterns(
      String.raw`(\d+) in op \d+, and then .*?(\d+) in op \d+, skipping ${CHANGE_PATTERN} at position (\d+) \(op (\d+)\)\.$`,
    ),
    ([low, high, change, position, op], context) =>
      Number(low) <= Number(position) &&
      Number(position) <= Number(high) &&
      showsChange(recordAt(op, context), change!, position, context),
  ],
  [
    /(\d+) in op \d+, and then was told that the oldest position is (\d+) in op \d+, although it needs nothing older/,
    ([reached, oldest]) => Number(oldest) <= Number(reached) + 1,
  ],
  [
    /oldest position is (\d+) in op (\d+), although nothing had trimmed that far/,
    ([oldest, poll], context) =>
      !context.records.some(
        ({ f, type, op, value }) =>
          f === 'trim' &&
          type !== 'fail' &&
          op < recordAt(poll, context).end &&
          Number(value) >= Number(oldest),
      ),
  ],
  [
    /^Stream \w+ received position (\d+) in op (\d+) with a key twice\.$/,
    ([position, poll], context) => {
      const keys = eventsOf(recordAt(poll, context)).flatMap((one) =>
        one.position === Number(position) ? one.key : [],
      );
      return new Set(keys).size < keys.length;
    },
  ],
  [
    joinPatterns(
      String.raw`^Stream \w+ received position (\d+) in op (\d+) without ${CHANGE_PATTERN}, which op (\d+) wrote in the same batch\.$`,
    ),
    ([position, poll, change, op], context) =>
      writesOf(recordAt(op, context)).includes(change!) &&
      polledItems(recordAt(poll, context)).some((batch) => {
        const changes = changesAt({ ...recordAt(poll, context), result: [batch] }, position);
        return changes.length > 0 && !changes.includes(change!);
      }),
  ],
];

const holderOf = ({ value }: Record): string => (value as { holder: string }).holder;
const isOk = (record: Record, f: string, holder: string | undefined): boolean =>
  record.f === f && record.type === 'ok' && holderOf(record) === holder;
const findAcquireRecord = (holder: string | undefined, { records }: ClaimContext): Record =>
  records.find((one) => isOk(one, 'acquire', holder))!;

const LEASE_CLAIMS: readonly SentenceCheck<ClaimContext>[] = [
  [
    /^(h\d+) got (\w+) by (\S+) s \(op (\d+)\), but .*?(h\d+)(?: lasted| then)/,
    ([holder, key, time, op, old], context) => {
      const acquire = recordAt(op, context);
      const isLater = Number(findAcquireRecord(old, context).result) < Number(acquire.result);
      return (
        isOk(acquire, 'acquire', holder) && acquire.key === key && acquire.completionTime === time && isLater
      );
    },
  ],
  [
    /by (\S+) s \(op \d+\), (?:but|and) the (?:earlier )?lease of (h\d+)(?:, which has a lower token,)? lasted at least until (\S+) s \(op (\d+)\)\.$/,
    ([before, holder, until, op], context) => {
      const renewal = recordAt(op, context);
      const ends = context.records.filter(
        (one) =>
          holderOf(one) === holder && (one.f === 'release' || (one.f === 'revoke' && one.type !== 'fail')),
      );
      return (
        Number(before) <= Number(until) &&
        (isOk(renewal, 'renew', holder) || isOk(renewal, 'acquire', holder)) &&
        Number(until) < Number(renewal.invocationTime) + 0.2 &&
        ends.every(({ invocationTime }) => Number(invocationTime) >= Number(until))
      );
    },
  ],
  [
    /\(op (\d+)\), but (h\d+) then renewed its earlier lease \(op (\d+)\)\.$/,
    ([acquire, holder, op], context) =>
      isOk(recordAt(op, context), 'renew', holder) && recordAt(acquire, context).end < Number(op),
  ],
  [
    /^(h\d+) got .* the lease of (h\d+) had been revoked by (\S+) s \(op (\d+)\)/,
    ([holder, same, time, op], context) =>
      holder === same &&
      isOk(recordAt(op, context), 'revoke', holder) &&
      recordAt(op, context).completionTime === time,
  ],
  [
    /^(h\d+) read the resource after op (\d+) and wrote it back at op (\d+), which undid the write of (h\d+) at op (\d+)\.$/,
    ([holder, read, write, other, lost], context) =>
      isOk(recordAt(read, context), 'acquire', holder) &&
      [recordAt(write, context), recordAt(lost, context)].map((one) => `${one.f} ${holderOf(one)}`).join() ===
        `release ${holder},release ${other}` &&
      recordAt(read, context).end < Number(lost) &&
      Number(lost) < Number(write),
  ],
];

const OUTCOME_PHRASES = { ok: 'was answered', fail: 'failed', info: 'ended with an unknown outcome' };

const CLAIMS: readonly SentenceCheck<ClaimContext>[] = [
  ...FAULT_CLAIMS.filter(([claim]) => !claim.source.startsWith(String.raw`^(n\d), which`)),
  ...WATCH_CLAIMS,
  ...LEASE_CLAIMS,
  [
    /^Op (\d+) is process (\d+)'s (\w+)(?: of (\w+))?, invoked at (\S+) s; it (.*?)(?: on (n\d))?(?: at (\S+) s)?\.$/,
    ([op, process, f, key, invoked, ending, node, completed], context) => {
      const one = recordAt(op, context);
      return (
        [one.process, one.f, one.key, one.invocationTime, one.node].join() ===
          [process, f, key, invoked, node].join() &&
        OUTCOME_PHRASES[one.type as keyof typeof OUTCOME_PHRASES] === ending &&
        (completed ?? one.completionTime) === one.completionTime
      );
    },
  ],
  // The last sentence of an explanation states the rule, and says nothing about the history.
  [/^(?!Op |Stream |h\d|n\d)\D+ (must|may|cannot) \D+\.$/, () => true],
];

test.for([
  ['watch', 11],
  ['lease', 6],
] as const)('explanations of %s say only what the history shows', async ([name, kinds]) => {
  const patterns = new Set<string>();
  for (let seed = 1; seed <= caseCount(4000, 400); seed++) {
    const ops = randomWorkloadHistory(name, seed);
    const options = {
      model: undefined,
      timeout: 10_000,
      delivery: DELIVERY_GUARANTEES[seed % 3],
      guard: GUARD_KINDS[seed % 3],
    };
    const checker = checkersByName[name].make(options);
    for (const op of ops) checker.push(op);
    const result = await checker.finish();
    if (result.verdict !== 'invalid') continue;
    const explainer = new CheckExplainer(result);
    for (const op of ops) explainer.push(op);
    const finding = explainer.finish();
    patterns.add(finding.pattern);
    const falseSentences = unverifiedSentences(finding.sentences, CLAIMS, {
      ops,
      records: recordsOf(ops),
      violationIndex: Infinity,
    });
    if (falseSentences.length > 0)
      expect(falseSentences, [`seed ${seed}`, ...ops.map((op) => JSON.stringify(op))].join('\n')).toEqual([]);
  }
  expect([...patterns]).toHaveLength(kinds);
});
