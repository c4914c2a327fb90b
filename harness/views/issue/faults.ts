/** The commands that start and end a fault in the namespaces of `cluster.ts`. */
import type { Fault } from '../../../checkers/run/faults.ts';
import { getOwnProperty, listAt } from '../../../history/json.ts';
import { CLIENTS } from '../../../nemesis/host.ts';
import { plural } from '../../../platform/text/text.ts';
import { CLIENT_ADDRESS, type Cluster } from './cluster.ts';

export interface FaultCommands {
  readonly start: readonly string[];
  readonly stop: readonly string[];
  /** The nodes that `stop` starts again. */
  readonly restarted?: readonly string[];
}

export const targetsOf = ({ targets }: Fault): readonly string[] =>
  Array.isArray(targets) ? targets.map(String) : [];

/** A crash in a plan with disk faults may be one too. */
export const losesPower = (fault: Fault): boolean =>
  fault.name === 'power-loss' || (fault.name === 'crash' && lostData(fault).length > 0);

/** Says for each node what a power loss undid. */
export function lostData(fault: Fault): readonly string[] {
  return targetsOf(fault).flatMap((node) => {
    const loss = getOwnProperty(getOwnProperty(fault.evidence, 'lost'), node) ?? null;
    const files = listAt(loss, 'files').map(
      (file) =>
        `${plural(Number(getOwnProperty(file, 'bytes')), 'byte')} of ${String(getOwnProperty(file, 'file'))}`,
    );
    const names = listAt(loss, 'names').map(String);
    return files.length + names.length === 0
      ? []
      : `${node} lost what it had not synced: ${[...files, ...names].join(', ')}`;
  });
}

/** Returns undefined if no ordinary command does what the fault did. */
export function faultCommands(fault: Fault, cluster: Cluster): FaultCommands | undefined {
  const { nodes } = cluster.topology;
  if (fault.name === 'partition') return partition(fault, cluster);
  if (fault.name === 'quiet' || fault.name === 'procedure') return { start: [], stop: [] };

  const targets = targetsOf(fault);
  // A target may be one process of a node.
  if (!targets.every((target) => nodes.includes(target))) return undefined;
  const signal = (name: string): string =>
    `kill -${name} ${targets.map((node) => `$(ip netns pids ${node})`).join(' ')}`;
  const gone = targets.map((node) => `while [ "$(ip netns pids ${node})" ]; do sleep 0.1; done`);
  const restart = { stop: targets.map((node) => `start_${node}`), restarted: targets };

  if (losesPower(fault))
    return { start: [signal('KILL'), ...gone, ...targets.flatMap(powerLoss)], ...restart };
  switch (fault.name) {
    case 'crash':
      return { start: [signal('KILL'), ...gone], ...restart };
    case 'shutdown':
      return {
        start: [
          signal(cluster.programOf(targets[0]!).stop?.slice(3).replaceAll(/\W/g, '') ?? 'TERM'),
          ...gone,
        ],
        ...restart,
      };
    case 'pause':
      return { start: [signal('STOP')], stop: [signal('CONT')] };
    default:
      return undefined;
  }
}

const powerLoss = (node: string): readonly string[] => [
  '# A copy of the disk has only what the file system has written to it so far.',
  `cp /run/${node}.disk /run/copy && umount -l /run/${node} && mv /run/copy /run/${node}.disk && mount -o loop /run/${node}.disk /run/${node}`,
];

/** Each fault has its own table, so that faults can overlap. */
function partition(
  { index, links = [], parameters, description = '' }: Fault,
  cluster: Cluster,
): FaultCommands | undefined {
  const ends = [...cluster.topology.nodes, CLIENTS];
  if (links.length === 0 || !links.flat().every((end) => ends.includes(end))) return undefined;

  const table = `inet cut${index}`;
  const port = Number(getOwnProperty(parameters, 'port') ?? /\bport (\d+)/.exec(description)?.[1]);
  const matches = Number.isNaN(port) ? [''] : [` tcp dport ${port}`, ` tcp sport ${port}`];
  const action =
    getOwnProperty(parameters, 'mode') === 'reset' ? 'meta l4proto tcp reject with tcp reset' : 'drop';
  const nft = (end: string): string => (end === CLIENTS ? 'nft' : `on ${end} nft`);
  const byReceiver = [...Map.groupBy(links, ([, to]) => to)];
  return {
    start: byReceiver.map(([to, cut]) => {
      const senders = cut.map(([from]) => (from === CLIENTS ? CLIENT_ADDRESS : cluster.addressOf(from)));
      const rules = matches.map((match) => `ip saddr { ${senders.join(', ')} }${match} ${action};`);
      return `${nft(to)} 'table ${table} { chain input { type filter hook input priority 0; ${rules.join(' ')} }; }'`;
    }),
    stop: byReceiver.map(([to]) => `${nft(to)} delete table ${table}`),
  };
}
