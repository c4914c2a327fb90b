/** Finds options of `faultline maelstrom` that would have no effect, so that the command can refuse them. */
import type { MaelstromCliOptions } from './maelstrom.ts';

type OptionName = keyof MaelstromCliOptions;

const TRANSACTION_WORKLOADS = ['txn-list-append', 'txn-rw-register'];

/** Options that only some workloads use. */
const WORKLOAD_SPECIFIC_OPTIONS: readonly (readonly [OptionName, readonly string[]])[] = [
  ['topology', ['broadcast']],
  ['keyCount', ['lin-kv', 'kafka', ...TRANSACTION_WORKLOADS]],
  ['maxWritesPerKey', ['kafka', ...TRANSACTION_WORKLOADS]],
  ['maxTxnLength', TRANSACTION_WORKLOADS],
  ['consistencyModels', TRANSACTION_WORKLOADS],
];

/** Options that affect a run but are not part of its plan. */
const RUN_OPTIONS: readonly OptionName[] = [
  'testCount',
  'out',
  'reporter',
  'plain',
  'logStderr',
  'logNetSend',
  'logNetRecv',
];

/** Returns an error message for the first option without effect. `isGiven` returns whether the user gave an option. */
export function describeIgnoredOption(
  options: MaelstromCliOptions,
  isGiven: (name: OptionName) => boolean,
): string | undefined {
  const { workload, nemesis = '', nemesisInterval = 0, timeLimit, latency, latencyDist } = options;
  const [unused, workloads = []] =
    WORKLOAD_SPECIFIC_OPTIONS.find(([name, users]) => isGiven(name) && !users.includes(workload)) ?? [];
  if (unused !== undefined)
    return `${optionNameToFlag(unused)} has no effect on the workload ${workload}; it applies to ${workloads.join(', ')}`;
  if (isGiven('nodes') && isGiven('nodeCount')) return '--nodes and --node-count cannot be used together';
  if (isGiven('nemesisInterval') && nemesis.trim() === '')
    return '--nemesis-interval has no effect without --nemesis';
  if (nemesisInterval >= timeLimit)
    return `the first fault would begin after --nemesis-interval ${nemesisInterval}, but --time-limit is ${timeLimit}`;
  if (latencyDist !== 'constant' && latency === 0) return '--latency-dist has no effect without --latency';
  const ofRun = options.plan === true ? RUN_OPTIONS.find(isGiven) : undefined;
  return ofRun && `${optionNameToFlag(ofRun)} has no effect with --plan, which runs nothing`;
}

function optionNameToFlag(name: OptionName): string {
  return `--${name.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`;
}
