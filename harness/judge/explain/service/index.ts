/** Finds what the run folder says about the service itself: its exception, and its interrupted requests. */
import { dirname } from 'node:path';
import { violationDetailsOf } from '../../../../checkers/details.ts';
import type { CheckResult } from '../../../../checkers/types.ts';
import { isClientOp, type Op } from '../../../../history/op.ts';
import { collectEvidenceValues } from '../evidence.ts';
import type { Fact, ProofPeriod } from '../../story/facts.ts';
import { exceptionOf } from './exception-stack.ts';
import type { Interruption } from './interruptions.ts';
import type { ObjectsDetails } from '../../../../checkers/objects/objects.ts';

const MAX_SHOWN = 2;
/** A worker may take up an operation this many ns after its acknowledgement. Later requests count for less, the later they are. */
const WORKER_LAG_NS = 50e6;

/** `check` is the one that is explained. `interruptions` is undefined without a log of requests. */
export function serviceFacts(
  history: string,
  check: CheckResult,
  period: ProofPeriod,
  interruptions: readonly Interruption[] | undefined,
  suspects: readonly ProofPeriod[],
): readonly Fact[] {
  const { ended = [] } = violationDetailsOf([check], 'nodes') ?? {};
  const exit =
    ended.find(({ failedRestart }) => failedRestart) ??
    ended.find(({ isCrash, because }) => isCrash && because === null);
  const exception = exit ? exceptionOf(dirname(history), exit) : [];
  if (interruptions === undefined) return exception;

  // The faults of other trials have struck other data.
  const start = check.checker === 'races' ? period.from : 0;
  const all = interruptions.filter(
    ({ time, request }) =>
      time >= start && time <= period.endTime && request.node === (exit?.node ?? request.node),
  );

  const rule = violationDetailsOf([check], 'settled-state')?.rules.find(({ count }) => count > 0);
  const clues = {
    mayBeDuplicate: rule !== undefined || check.anomalies?.[0]?.kind.startsWith('duplicate') === true,
    peer: rule?.node,
  };
  const [first, ...others] = exit
    ? all.toSorted((a, b) => b.time - a.time)
    : mostSuspectFirst(all, suspects, clues);
  if (first === undefined) return exception;

  // An interruption in an earlier round, with its faults, would take the room of the one that matters.
  const shown = [first, ...others.filter((one) => isEarly(first, suspects) || !isEarly(one, suspects))]
    .slice(0, MAX_SHOWN)
    .sort((a, b) => a.time - b.time);
  const doubt = mayBeUnrelated(shown, all.length, suspects) && { among: all.length };
  return [
    ...exception,
    ...shown.map((one, at): Fact => ({ kind: 'interrupted', ...one, ...(at === 0 && doubt) })),
  ];
}

/** The shown requests may be unrelated if others were interrupted too, or if they precede the finding's operations. */
export function mayBeUnrelated(
  shown: readonly Pick<Interruption, 'time'>[],
  total: number,
  suspects: readonly ProofPeriod[],
): boolean {
  return total > shown.length || (suspects.length > 0 && shown.every((one) => isEarly(one, suspects)));
}

const isEarly = ({ time }: Pick<Interruption, 'time'>, suspects: readonly ProofPeriod[]): boolean =>
  suspects.every(({ from }) => time < from);

interface Clues {
  /** Whether the finding may be work that was done twice. */
  readonly mayBeDuplicate: boolean;
  /** The node whose data breaks a rule. */
  readonly peer?: string | undefined;
}

/** Writes come before reads and logins, and then the requests that follow most closely on an operation that the finding names. */
export function mostSuspectFirst(
  interruptions: readonly Interruption[],
  suspects: readonly ProofPeriod[],
  { mayBeDuplicate, peer }: Clues,
): readonly Interruption[] {
  const lag = ({ time }: Interruption): number =>
    suspects
      .filter(({ from }) => from <= time)
      .reduce((least, one) => Math.min(least, Math.max(WORKER_LAG_NS, time - one.endTime)), Number.MAX_VALUE);
  // A worker may take up a job much later, so for a duplicate, a write that arrived and was sent again outweighs the time.
  const wasDoneTwice = (one: Interruption): boolean =>
    mayBeDuplicate && one.hasArrived && one.repeats.length > 0 && lag(one) < Number.MAX_VALUE;
  const evidence = (one: Interruption): number => Math.min(2, one.repeats.length) + Number(one.hasArrived);
  return interruptions.toSorted(
    (a, b) =>
      Number(a.isHarmless) - Number(b.isHarmless) ||
      Number(b.request.peer === peer) - Number(a.request.peer === peer) ||
      Number(wasDoneTwice(b)) - Number(wasDoneTwice(a)) ||
      lag(a) - lag(b) ||
      evidence(b) - evidence(a) ||
      b.time - a.time,
  );
}

/** Returns when the operations ran whose values the finding names. Such a guess may only order what is shown or tried. */
export function suspectPeriods(ops: readonly Op[], check: CheckResult): readonly ProofPeriod[] {
  const suspects = new SuspectOperations(check);
  for (const op of ops) suspects.push(op);
  return suspects.periods;
}

/** Finds the `suspectPeriods`. Takes all ops of the history in order. */
export class SuspectOperations {
  readonly periods: ProofPeriod[] = [];
  readonly #numbers: readonly string[];
  readonly #elements: ReadonlyMap<string, readonly string[]>;
  readonly #invocations = new Map<Op['process'], Op>();

  constructor(check: CheckResult) {
    const rows = violationDetailsOf([check], 'settled-state')?.rules.flatMap((rule) => rule.rows) ?? [];
    this.#numbers = rows.flatMap((row) => /\b\d+\b/.exec(row)?.[0] ?? []);
    const { objects = [] } = (check.details ?? {}) as Partial<ObjectsDetails>;
    // The explanation is about the first object.
    this.#elements = new Map(
      objects.slice(0, 1).map(({ key, details }) => [key, collectEvidenceValues(details)]),
    );
  }

  push(op: Op): void {
    if (!isClientOp(op)) return;
    if (op.type === 'invoke') return void this.#invocations.set(op.process, op);
    const { time, key = '', value = null } = this.#invocations.get(op.process) ?? op;
    const named = this.#elements.get(key) ?? this.#numbers;
    if (named.length > 0 && named.includes(JSON.stringify(value)))
      this.periods.push({ from: time, endTime: op.time });
  }
}
