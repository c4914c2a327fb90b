/**
 * Compares message counts, propagation times and availability with the plan's goals. A missed goal is `invalid`. The message
 * counts come from the `traffic` entry that the host records before the final reads. `details`: `GoalsDetails`.
 */
import { isClientOp, type Json, type Op } from '../../history/op.ts';
import { INVALID, TOO_FEW_OPERATIONS, valid } from '../conclusion.ts';
import { ConvergenceChecker } from '../objects/convergence.ts';
import type { Quantiles } from '../objects/quantiles.ts';
import type { Checker, CheckResult } from '../types.ts';

export interface Goals {
  /** Messages between nodes per client operation, including reads. */
  readonly messagesPerOp?: number | undefined;
  /** The time from an element's acknowledgement until every read contains it, ms. */
  readonly stable?: { readonly p50?: number | undefined; readonly max?: number | undefined } | undefined;
  /** The share of all operations that must have succeeded. */
  readonly availability?: number | undefined;
}

export type GoalsDetails = {
  readonly messagesPerOp: number | null;
  /** Messages per operation, by message type. */
  readonly types: { readonly [type: string]: number };
  readonly stable: Quantiles | null;
  readonly availability: number | null;
  readonly missed: readonly string[];
};

export class GoalsChecker implements Checker {
  readonly #goals: Goals;
  readonly #convergence: ConvergenceChecker | undefined;
  #traffic: Json | undefined;
  #isInFinalReads = false;
  #operations = 0;
  #completedCount = 0;
  #successCount = 0;

  constructor(goals: Goals) {
    this.#goals = goals;
    this.#convergence = goals.stable && new ConvergenceChecker();
  }

  push(op: Op): void {
    this.#convergence?.push(op);
    if (op.process === 'runner' && op.f === 'final-reads') this.#isInFinalReads = true;
    if (op.process === 'host' && op.f === 'traffic') this.#traffic = op.value;
    if (!isClientOp(op) || this.#isInFinalReads) return;
    if (op.type === 'invoke') this.#operations++;
    else this.#completedCount++;
    if (op.type === 'ok') this.#successCount++;
  }

  finish(): CheckResult {
    const perOperation = (count: number): number => Math.round((100 * count) / this.#operations) / 100;
    const traffic = this.#operations === 0 ? undefined : parseTraffic(this.#traffic);
    const types = Object.fromEntries(
      Object.entries(traffic?.types ?? {}).map(([type, count]) => [type, perOperation(count)]),
    );
    const reached = this.#convergence?.finish().details;
    const found = {
      messagesPerOp: traffic ? perOperation(traffic.messages) : null,
      types,
      stable: reached?.latency ?? null,
      // Operations that an early end cut off have neither succeeded nor failed.
      availability: this.#completedCount === 0 ? null : this.#successCount / this.#completedCount,
    };
    const { messagesPerOp, stable, availability } = this.#goals;
    const lines = [
      checkUpperBoundGoal('messages per operation', found.messagesPerOp, messagesPerOp, ''),
      checkUpperBoundGoal('median propagation time', found.stable?.p50, stable?.p50, ' ms'),
      checkUpperBoundGoal('maximum propagation time', found.stable?.max, stable?.max, ' ms'),
      checkAvailabilityGoal(found.availability, availability),
    ].flatMap((line) => line ?? []);
    const missed = lines.filter(({ isMet }) => !isMet);
    const isOpen = missed.length > 0 && missed.every(({ isKnown }) => !isKnown);
    const anomalies = missed.flatMap(({ goal, text, isKnown }) =>
      isKnown ? [{ kind: goal, summary: text }] : [],
    );
    const details: GoalsDetails = { ...found, missed: missed.map(({ text }) => text) };
    return {
      checker: 'goals',
      ...(anomalies.length > 0 && { anomalies }),
      ...(missed.length === 0 ? valid(null) : isOpen ? TOO_FEW_OPERATIONS : INVALID),
      summary:
        [...missed, ...lines.filter(({ isMet }) => isMet)].map(({ text }) => text).join('; ') ||
        'the plan sets no goals, and the run ended before messages were counted',
      details,
    };
  }
}

interface GoalResult {
  readonly goal: string;
  readonly text: string;
  readonly isMet: boolean;
  readonly isKnown: boolean;
}

function unmeasured(goal: string): GoalResult {
  return { goal, text: `${goal} could not be measured`, isMet: false, isKnown: false };
}

/** Returns undefined if there is neither a measurement nor a goal. */
function checkUpperBoundGoal(
  metric: string,
  found: number | null | undefined,
  goal: number | undefined,
  unit: string,
): GoalResult | undefined {
  const isKnown = found !== null && found !== undefined;
  if (!isKnown) return goal === undefined ? undefined : unmeasured(metric);
  const isMet = goal === undefined || found <= goal;
  const amount = `${Math.round(found * 10) / 10}${unit}`;
  const goalText =
    goal === undefined
      ? ''
      : isMet
        ? `, within the limit of ${goal}${unit}`
        : `, over the limit of ${goal}${unit}`;
  const text =
    metric === 'messages per operation' ? `${amount} ${metric}${goalText}` : `${metric} ${amount}${goalText}`;
  return { goal: metric, text, isMet, isKnown };
}

function checkAvailabilityGoal(found: number | null, goal: number | undefined): GoalResult | undefined {
  if (goal === undefined) return undefined;
  const percent = (share: number): string => `${Math.round(share * 1000) / 10}%`;
  if (found === null) return unmeasured('availability');
  const isMet = found >= goal;
  const text = `${percent(found)} of all operations succeeded, ${isMet ? 'meeting the required' : 'below the required'} ${percent(goal)}`;
  return { goal: 'availability', text, isMet, isKnown: true };
}

function parseTraffic(
  value: Json | undefined,
): { messages: number; types: { [type: string]: number } } | undefined {
  if (typeof value !== 'object' || value === null || !('messages' in value)) return undefined;
  return value as unknown as { messages: number; types: { [type: string]: number } };
}
