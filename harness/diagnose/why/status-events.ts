/** Replaces the status lines among the events of a run with the fields that they changed. */
import { getOwnProperty } from '../../../history/json.ts';
import type { Op } from '../../../history/op.ts';
import { changedFields, describeChanges } from '../../judge/explain/circumstances/status-interval.ts';
import { ownProperty } from '../../plan/fields/diagnostic.ts';
import { statusSettingsOf } from '../../plan/system/chosen-invariants.ts';
import type { WhyEvent } from '../../store/why.ts';
import type { PlanRecording } from '../recording/plan-recording.ts';

export async function eventsWithStatusChanges(
  { plan: { system }, events, history }: PlanRecording,
  from: number,
  to: number,
): Promise<readonly WhyEvent[]> {
  const all = await events(from, to);
  const patterns = statusSettingsOf(system.described ?? system.extension)
    .flatMap((status) => ownProperty(status, 'log') ?? [])
    .map((pattern) => new RegExp(pattern as string));
  if (patterns.length === 0) return all;
  const latest = new Map<string | undefined, Op>();
  const changes = history().flatMap((op): WhyEvent[] => {
    if (op.f !== 'node.status' || getOwnProperty(op.value, 'isPrinted') !== true) return [];
    const at = op.time / 1e6;
    const before = latest.get(op.node);
    latest.set(op.node, op);
    if (before === undefined || at < Math.min(from, all[0]?.at ?? from) || at > to) return [];
    const text = describeChanges(changedFields(before, op));
    return text === '' ? [] : [{ at, kind: 'node', node: op.node, text }];
  });
  const others = all.filter(({ kind, text }) => kind !== 'log' || !patterns.some((one) => one.test(text)));
  return [...others, ...changes].sort((a, b) => a.at - b.at);
}
