/** Adds to an explanation what the run folder says about the service itself: its exception, and its interrupted requests. */
import { dirname } from 'node:path';
import { violationDetailsOf } from '../../../../checkers/details.ts';
import { FaultLog } from '../../../../checkers/run/faults.ts';
import type { CheckResult } from '../../../../checkers/types.ts';
import { isClientOp, type Op } from '../../../../history/op.ts';
import { readHistory } from '../../../../history/reader.ts';
import { readRequests } from '../../../store/requests.ts';
import { collectEvidenceValues } from '../evidence.ts';
import type { ProofPeriod } from '../power-losses.ts';
import { exceptionSentences } from './exception-stack.ts';
import { findInterruptions, type Interruption } from './interruptions.ts';
import type { ObjectsDetails } from '../../../../checkers/objects/objects.ts';

const MAX_SHOWN = 2;
/** A worker may take up an operation this many ns after its acknowledgement. Later requests count for less, the later they are. */
const WORKER_LAG_NS = 50e6;

/** `check` is the one that is explained. */
export function serviceSentences(
  history: string,
  check: CheckResult,
  period: ProofPeriod,
): readonly string[] {
  const { ended = [] } = violationDetailsOf([check], 'nodes') ?? {};
  const exit =
    ended.find(({ failedRestart }) => failedRestart) ??
    ended.find(({ isCrash, because }) => isCrash && because === null);
  return [
    ...(exit ? exceptionSentences(dirname(history), exit) : []),
    ...requestSentences(history, check, period, exit?.node),
  ];
}

function requestSentences(
  history: string,
  check: CheckResult,
  { endTime }: ProofPeriod,
  exitedNode: string | undefined,
): readonly string[] {
  const requests = readRequests(dirname(history));
  if (requests.length === 0) return [];
  const ops = [...readHistory(history)];
  const faultLog = new FaultLog();
  for (const op of ops) faultLog.push(op);
  const all = findInterruptions(requests, faultLog.faults).filter(
    ({ time, request }) => time <= endTime && request.node === (exitedNode ?? request.node),
  );
  const suspects = suspectPeriods(ops, check);
  const lag = ({ time }: Interruption): number =>
    suspects
      .filter(({ from }) => from <= time)
      .reduce((least, one) => Math.min(least, Math.max(WORKER_LAG_NS, time - one.endTime)), Number.MAX_VALUE);
  const rank = (one: Interruption): number =>
    exitedNode === undefined ? Math.min(2, one.repeats.length) + Number(one.hasArrived) : 0;
  const shown = all
    .toSorted((a, b) => lag(a) - lag(b) || rank(b) - rank(a) || b.time - a.time)
    .slice(0, MAX_SHOWN);
  return [
    ...(all.length > shown.length
      ? [
          `Faults interrupted ${all.length} requests, including these ${MAX_SHOWN}, which need not be the cause.`,
        ]
      : []),
    ...shown.sort((a, b) => a.time - b.time).map(({ text }) => text),
  ];
}

/** Returns when the operations ran whose values the finding names. Such a guess may only order what is shown or tried. */
export function suspectPeriods(ops: readonly Op[], check: CheckResult): readonly ProofPeriod[] {
  const rows = violationDetailsOf([check], 'settled-state')?.rules.flatMap((rule) => rule.rows) ?? [];
  const numbers = rows.map((row) => /\b\d+\b/.exec(row)?.[0]);
  const { objects = [] } = (check.details ?? {}) as Partial<ObjectsDetails>;
  // The explanation is about the first object.
  const elements = new Map(
    objects.slice(0, 1).map(({ key, details }) => [key, collectEvidenceValues(details)]),
  );
  const invocations = new Map<Op['process'], Op>();
  return ops.filter(isClientOp).flatMap((op) => {
    if (op.type === 'invoke') invocations.set(op.process, op);
    const { time, key = '', value = null } = invocations.get(op.process) ?? op;
    const isNamed = (elements.get(key) ?? numbers).includes(JSON.stringify(value));
    return op.type !== 'invoke' && isNamed ? { from: time, endTime: op.time } : [];
  });
}
