/** Finds which of the situations that a test of a replicated system should reach occurred in a run. */
import { mayChangeMembers, actionOf } from '../../../../checkers/run/membership.ts';
import { getOwnProperty } from '../../../../history/json.ts';
import { isClientOp, type Op } from '../../../../history/op.ts';
import type { NodeSample } from '../../../../systems/contract.ts';
import type { Takeover } from './leaders.ts';

export type Situation =
  | 'new leader'
  | 'snapshot taken'
  | 'snapshot sent'
  | 'member removed'
  | `action ${string}`
  | `operation ${string}`;

/** Whether each occurred. One that the run could not have shown, as for lack of a status field, is absent. */
export type Situations = { [situation in Situation]?: boolean };

type Sighting = readonly [Situation, boolean];

/** In doubt a situation has occurred, because a report says only which never did. */
export function findSituations(
  history: readonly Op[],
  samples: readonly NodeSample[],
  takeovers: readonly Takeover[],
): Situations {
  const isReplicated = takeovers.length > 0 && new Set(samples.map(({ node }) => node)).size > 1;
  const situations: Situations = isReplicated ? { 'new leader': takeovers.length > 1 } : {};
  for (const [name, hasOccurred] of [...inStatuses(samples, isReplicated), ...inOperations(history)])
    situations[name] ||= hasOccurred;
  return situations;
}

function* inStatuses(samples: readonly NodeSample[], isReplicated: boolean): Generator<Sighting> {
  const latest = new Map<string, NodeSample['status']>();
  for (const { node, status } of samples) {
    // Only the status of a consensus protocol shows that the system has members.
    if (isReplicated && status?.term !== undefined) yield ['member removed', false];
    if (status?.snapshot === undefined) continue;
    const before = latest.get(node) ?? status;
    latest.set(node, status);
    const isNew = status.snapshot > before.snapshot!;
    yield ['snapshot taken', isNew];
    // A node's own snapshot covers only what it has committed.
    if (isReplicated) yield ['snapshot sent', isNew && status.snapshot > (before.commit ?? 0)];
  }
}

function* inOperations(history: readonly Op[]): Generator<Sighting> {
  const actions = new Map<Op['process'], Op['value']>();
  for (const op of history) {
    const { process, type, f, value } = op;
    if (type === 'invoke') {
      if (f === 'do.start') actions.set(process, value);
    } else if (isClientOp(op)) yield [`operation ${f}`, type === 'ok'];
    else if (f === 'rejoin.stop') yield ['member removed', getOwnProperty(value, 'observed') === true];
    else if (f === 'do.stop') {
      const answers = getOwnProperty(getOwnProperty(value, 'evidence'), 'answers');
      const parameters = actions.get(process) ?? null;
      const hasSucceeded = Object.keys(answers ?? {}).length > 0;
      yield [`action ${actionOf(parameters)}`, hasSucceeded];
      if (hasSucceeded && mayChangeMembers({ name: 'do', parameters })) yield ['member removed', true];
    }
  }
}
