/**
 * Adapts a plan to a shorter `--time`. The required operation count and the start times of faults are scaled down in
 * proportion. Nemesis durations are kept, because a shorter fault might have no effect.
 */
import { ownProperty } from './fields/diagnostic.ts';
import { firstStart, parseDurationMs } from './validate/timing.ts';
import type { Plan } from './plan.ts';
import { formatDuration, parseDuration } from './fields/units.ts';

export interface RescheduledPlan {
  /** The raw plan with its faults rescheduled. */
  readonly data: unknown;
  /** A notice for the user; undefined if nothing changed. */
  readonly remark?: string;
}

/** How to reschedule one entry. `begin` and `fields` are absent if the entry cannot be moved. */
interface Rescheduling {
  readonly entry: unknown;
  /** Whether the unmodified entry falls outside the shorter run. */
  readonly isLate: boolean;
  /** The new start time, formatted as in a plan. */
  readonly begin?: string;
  readonly fields?: object;
}

/**
 * Moves the start times of faults earlier, in proportion to the shorter run. `data` already has the new `time`;
 * `planned` is the original one.
 */
export function scaleFaultStarts(data: unknown, planned: unknown): RescheduledPlan {
  const time = parseDurationMs(ownProperty(data, 'time'));
  const before = parseDurationMs(planned);
  if (time === undefined || before === undefined || time >= before || time === 0) return { data };
  const scaleTime = (ms: number): string => formatDuration(Math.floor((ms * time) / before));

  const rescheduleEntry = (entry: unknown): Rescheduling => {
    const first = firstStart(entry);
    if (first === undefined || first >= before) return { entry, isLate: false };
    const begin = scaleTime(first);
    return { entry, isLate: first >= time, begin, fields: { after: begin } };
  };
  const listed = (entry: unknown): Rescheduling => {
    const at = parseDurationMs(ownProperty(entry, 'at'));
    const lasts = parseDurationMs(ownProperty(entry, 'for'));
    if (at === undefined || lasts === undefined || at + lasts > before) return { entry, isLate: false };
    const begin = scaleTime(at);
    return { entry, isLate: at + lasts > time, begin, fields: { at: begin, for: scaleTime(lasts) } };
  };
  const moves = {
    nemesis: readListField(data, 'nemesis').map(rescheduleEntry),
    schedule: readListField(data, 'schedule').map(listed),
  };
  const all = [...moves.nemesis, ...moves.schedule];
  if (!all.some(({ isLate }) => isLate)) return { data };

  const plan = { ...(data as object) };
  for (const [field, list] of Object.entries(moves)) {
    const entries = list.map(({ entry, fields }) => (fields ? { ...(entry as object), ...fields } : entry));
    if (list.length > 0) Object.assign(plan, { [field]: entries });
  }
  const begins = all.flatMap(({ entry, begin }) =>
    begin === undefined ? [] : [`${String(ownProperty(entry, 'fault'))} at ${begin}`],
  );
  const remark = `the plan is written for ${formatDuration(before)}; its faults start earlier to fit into ${formatDuration(time)}: ${begins.join(', ')}`;
  return { data: plan, remark };
}

function readListField(data: unknown, field: string): readonly unknown[] {
  const list = ownProperty(data, field);
  return Array.isArray(list) ? list : [];
}

/** Scales `require.okOps` down for a shorter run, as `faultline explore` does. Never scales it up. */
export function scaleRequiredOperations(plan: Plan, planned: unknown): Plan {
  const before = parseDuration(String(planned));
  if (!('value' in before) || plan.time >= before.value) return plan;
  const okOps = Math.max(1, Math.floor((plan.require.okOps * plan.time) / before.value));
  return { ...plan, require: { ...plan.require, okOps } };
}
