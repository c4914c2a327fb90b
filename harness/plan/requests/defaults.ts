/** The defaults that follow from `workload.requests`. They apply to the raw plan, so that validation sees them. */
import { ownProperty } from '../fields/diagnostic.ts';

/** The trials decide when a run ends, so `time` is only a limit. */
const TIME_LIMIT = '1h';
const FIELDS_THAT_COUNT_NODES = ['nodes', 'names', 'kinds', 'at', 'machines', 'compose'];

export function withRequestListDefaults(data: unknown): unknown {
  const system = ownProperty(data, 'system');
  const workload = ownProperty(data, 'workload');
  if (ownProperty(workload, 'requests') === undefined) return data;

  // Copies of a service share their data only if the plan has arranged that.
  const isOneNode =
    (ownProperty(system, 'command') ?? ownProperty(system, 'image')) !== undefined &&
    FIELDS_THAT_COUNT_NODES.every((field) => ownProperty(system, field) === undefined);
  return {
    time: TIME_LIMIT,
    ...(data as object),
    ...(isOneNode && { system: { ...(system as object), nodes: 1 } }),
    workload: { name: 'requests', ...(workload as object) },
  };
}
