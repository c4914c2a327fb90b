/** Tells a failed run as one list of events in the order of time: operations, faults, lost messages, and the user's lines. */
import { stopKindOf } from '../../../../checkers/run/fault-sentences.ts';
import { displayedStartTime, FaultLog, wasActive, type Fault } from '../../../../checkers/run/faults.ts';
import { formatNsAsSeconds } from '../../../../checkers/wording.ts';
import { getOwnProperty } from '../../../../history/json.ts';
import { jsonText } from '../../../../history/numbers.ts';
import { isClientOp, type Op } from '../../../../history/op.ts';
import { printableLine } from '../../../../platform/text/printable.ts';
import { elideMiddle, plural } from '../../../../platform/text/text.ts';
import type { Explanation } from '../../../judge/explain/index.ts';
import {
  isClient,
  lossText,
  messageName,
  type RecordedMessage,
} from '../../../judge/explain/messages/recorded.ts';
import { originOf, type ThrownError } from '../../../judge/explain/thrown.ts';

export interface StoryFacts {
  readonly ops: readonly Op[];
  readonly messages: readonly RecordedMessage[];
  readonly thrown: readonly ThrownError[];
  readonly sources: NonNullable<Explanation['sources']>;
  /** The indexes of the ops that the explanation cites, the most relevant first. */
  readonly cited: readonly number[];
  /** The operation whose result is impossible, by its invocation or its completion. */
  readonly failing: number | undefined;
}

/** If there is too little room, the events with the highest rank are left out. */
const RANKS = { failing: 0, cited: 1, end: 1, fault: 2, lost: 3, detail: 4, operation: 5, late: 6 } as const;
const MAX_VALUE_LENGTH = 40;
const MAX_ERROR_LENGTH = 100;
/** A message that takes so many ns has been held up. */
const LATE_NS = 100e6;

interface StoryLine {
  readonly time: number;
  /** Orders the events of one instant. */
  readonly index: number;
  readonly rank: number;
  readonly text: string;
  /** A detail belongs to the line before it, and has no time of its own. */
  readonly isDetail?: true;
}

/** Returns at most `room` lines. */
export function storyLines(facts: StoryFacts, room: number): readonly string[] {
  const operations = operationLines(facts);
  const all = [
    ...operations,
    ...faultLines(facts.ops),
    ...hostLines(facts.ops),
    ...messageLines(facts.messages),
  ];
  all.sort((a, b) => a.time - b.time || a.index - b.index);

  // What is near the failure matters most.
  const end = operations.find(({ rank }) => rank === RANKS.failing)?.time ?? all.at(-1)?.time ?? 0;
  const byRelevance = all.toSorted(
    (a, b) => a.rank - b.rank || Math.abs(a.time - end) - Math.abs(b.time - end),
  );
  const kept = new Set(byRelevance.slice(0, all.length > room ? room - 1 : room));
  const width = formatNsAsSeconds(all.at(-1)?.time ?? 0).length;

  return [
    ...all
      .filter((line) => kept.has(line))
      .map(({ time, rank, text, isDetail }) => {
        const when = (isDetail ? '' : formatNsAsSeconds(time)).padStart(width);
        return `${rank === RANKS.failing ? '✗' : ' '} ${when}  ${isDetail ? '  ' : ''}${printableLine(text)}`;
      }),
    ...(kept.size < all.length ? [`  … and ${plural(all.length - kept.size, 'more event')}`] : []),
  ];
}

function operationLines({ ops, cited, failing, sources, thrown }: StoryFacts): readonly StoryLine[] {
  const loadEnd =
    ops.find(({ process, f }) => process === 'runner' && f === 'final-reads')?.index ?? Infinity;
  const shownErrors = new Set<string>();

  return pairsOf(ops).flatMap(([invocation, completion]): StoryLine[] => {
    const { index, time, process } = invocation;
    const isCited = cited.includes(index) || (completion !== undefined && cited.includes(completion.index));
    const failure = completion?.error === undefined ? undefined : `${invocation.f} ${completion.error}`;
    const isNewFailure = failure !== undefined && !shownErrors.has(failure);
    if (index > loadEnd && !isCited && !isNewFailure) return [];
    if (failure !== undefined) shownErrors.add(failure);

    const origin = isNewFailure ? originOf(completion!.error, thrown) : undefined;
    const named = sources.find(({ op }) => op === index)?.lines ?? [];
    const isNamed = origin !== undefined && named.some((line) => line.includes(origin.place));
    const details = [
      ...named,
      ...(origin && !isNamed ? [`${origin.isOfCall ? 'called' : 'thrown'} in ${origin.place}`] : []),
    ];
    const isFailing = failing !== undefined && (index === failing || completion?.index === failing);
    const rank = isFailing
      ? RANKS.failing
      : isCited
        ? RANKS.cited
        : isNewFailure
          ? RANKS.lost
          : RANKS.operation;
    const text = `op ${index}, process ${process}${index > loadEnd ? ', after the load' : ''}: ${requestText(invocation)} → ${resultText(invocation, completion)}`;
    return [
      { time, index, rank, text },
      ...details.map((detail): StoryLine => ({
        time,
        index,
        rank: rank === RANKS.failing ? RANKS.cited : RANKS.detail,
        text: detail,
        isDetail: true,
      })),
    ];
  });
}

function pairsOf(ops: readonly Op[]): readonly [Op, Op | undefined][] {
  const pairs: [Op, Op | undefined][] = [];
  const open = new Map<Op['process'], [Op, Op | undefined]>();
  for (const op of ops.filter(isClientOp)) {
    if (op.type === 'invoke') open.set(op.process, pairs[pairs.push([op, undefined]) - 1]!);
    else if (open.has(op.process)) open.get(op.process)![1] = op;
  }
  return pairs;
}

const valueText = (value: Op['value']): string => elideMiddle(jsonText(value ?? null), MAX_VALUE_LENGTH);

const requestText = ({ f, key, value }: Op): string =>
  [f, key, value == null ? undefined : valueText(value)].filter((word) => word !== undefined).join(' ');

function resultText(invocation: Op, completion: Op | undefined): string {
  if (completion === undefined) return 'no answer yet';
  const { type, value, error, node, time } = completion;
  const where = `${node === undefined ? '' : ` from ${node}`} at ${formatNsAsSeconds(time)}`;
  if (type !== 'ok')
    return `${type === 'fail' ? 'failed' : 'unknown outcome'}${where}${error === undefined ? '' : `: ${elideMiddle(error, MAX_ERROR_LENGTH)}`}`;

  const isEcho =
    value === undefined || (value !== null && jsonText(value) === jsonText(invocation.value ?? null));
  return `${isEcho ? 'ok' : valueText(value)}${where}`;
}

function faultLines(ops: readonly Op[]): readonly StoryLine[] {
  const log = new FaultLog();
  for (const op of ops) log.push(op);

  return log.faults.filter(wasActive).map((fault) => ({
    time: displayedStartTime(fault),
    index: fault.started?.index ?? fault.index,
    rank: RANKS.fault,
    text: faultText(fault),
  }));
}

function faultText(fault: Fault): string {
  const { name, description = '', stopInvocation } = fault;
  const isInstant = stopInvocation?.time === displayedStartTime(fault);
  const end = stopInvocation && formatNsAsSeconds(stopInvocation.time);
  const stop = stopKindOf(fault);
  if (stop === undefined)
    return `${name} ${description}${end === undefined || isInstant ? '' : `, until ${end}`}`;

  const loss = stop === 'power-loss' ? ', which lost unsynced data' : '';
  return `${name} ${description}${loss}${end === undefined ? '' : `; restarted ${isInstant ? 'at once' : `at ${end}`}`}`;
}

function hostLines(ops: readonly Op[]): readonly StoryLine[] {
  return ops.flatMap(({ process, f, node, value, time, index }) => {
    const text =
      f === 'invariant'
        ? `the invariant ${String(getOwnProperty(value, 'name'))} broke`
        : f === 'node.exited' || f === 'node.halted'
          ? `${node} ${f.slice('node.'.length)}`
          : undefined;
    return process === 'host' && text !== undefined ? { time, index, rank: RANKS.end, text } : [];
  });
}

/** The messages of one link that met the same fate share a line. */
function messageLines(messages: readonly RecordedMessage[]): readonly StoryLine[] {
  const groups = new Map<string, RecordedMessage[]>();
  for (const one of messages) {
    const { fate, sent, at, message } = one;
    const isNotable = fate === 'ok' ? at - sent >= LATE_NS : fate !== 'pending';
    if (!isNotable || isClient(message.src) || isClient(message.dest)) continue;
    const key = `${message.src} ${message.dest} ${fate}`;
    (groups.get(key) ?? groups.set(key, []).get(key)!).push(one);
  }

  return [...groups.values()].map((group) => {
    const [
      {
        fate,
        sent,
        at,
        message: { src, dest },
      },
    ] = group as [RecordedMessage];
    const names = [...new Set(group.map(({ message }) => messageName(message.body)))];
    const what = `${elideMiddle(names.slice(0, 3).join(', '), MAX_ERROR_LENGTH)}${names.length > 3 ? ', …' : ''} from ${src}`;
    const count =
      group.length > 1 ? `, ${group.length} messages until ${formatNsAsSeconds(group.at(-1)!.sent)}` : '';
    return fate === 'ok'
      ? {
          time: sent,
          index: Infinity,
          rank: RANKS.late,
          text: `${what} reached ${dest} only at ${formatNsAsSeconds(at)}`,
        }
      : {
          time: sent,
          index: Infinity,
          rank: RANKS.lost,
          text: `${what} never reached ${dest} (${lossText(fate, dest)}${count})`,
        };
  });
}
