/** What a simulation of a user's system could not keep apart, could not reach, or could not simulate. */
import type { Caveat } from '../../../../checkers/caveats.ts';
import { existingDataCaveats } from '../../existing-data.ts';
import { collectPatches } from './globals/patches.ts';
import type { Escape, PlainEscape } from './guard.ts';
import type { SimHost } from './index.ts';
import { strayWrites, waysToFilesAmong } from './outside-files.ts';

type Limit = Required<Pick<Caveat, 'part' | 'reason' | 'remedy'>>;

/** What the modules of a system have done outside the simulation. */
export interface OutsideUse {
  /** The packages whose state the nodes have in common, each with the reason. */
  readonly sharedPackages: ReadonlyMap<string, string>;
  readonly escapes: ReadonlySet<Escape>;
}

const MAX_NAMED_HOSTS = 3;
const ESCAPES: Readonly<Record<PlainEscape, Limit>> = {
  timer: {
    part: 'timers',
    reason:
      'a timer was not simulated, because it was started while a system with a top-level `await` loaded',
    remedy: "start it in the node's function",
  },
  socket: {
    part: 'sockets',
    reason: 'a top level opened a real socket outside the simulation, so the run may not repeat',
    remedy: "run that server on a node, and connect in the node's function",
  },
  process: {
    part: 'child processes',
    reason:
      "a child process ran on the real machine, where it sees and can change the real files, not the node's",
    remedy: 'run that command before Faultline, or use the host `lockstep`',
  },
  'confined process': {
    part: 'child processes',
    reason: "a child process ran on the real machine, where it can read the real files, not the node's",
    remedy: 'run that command before Faultline, or use the host `lockstep`',
  },
  native: {
    part: 'native code',
    reason:
      "a native addon, a worker thread or WASI ran outside the simulation, where it sees and can change the real files, not the node's",
    remedy: 'if it keeps data in files, use the host `lockstep`',
  },
  promise: {
    part: 'promises',
    reason: 'a synchronous handler used a promise, whose continuation the simulator follows only in part',
    remedy: 'give the system `asynchronous: true`',
  },
  decorators: {
    part: 'decorators',
    reason: 'no tsconfig.json says which kind of decorator a file has, so the kind was guessed',
    remedy: 'add one that includes the file, with `experimentalDecorators` for the legacy kind',
  },
  fields: {
    part: 'class fields',
    reason:
      'tsconfig.json has no `target`, so a class field without a value was left out, as by `tsc` 5, whereas Node.js defines it',
    remedy: 'set `target` or `useDefineForClassFields`',
  },
};
const SQLITE = {
  part: 'node:sqlite',
  reason:
    'a power loss kept every committed transaction of node:sqlite or better-sqlite3, because the simulator does not see their writes',
  remedy: 'to test its `synchronous` setting, use the host `lockstep`; otherwise use `crash` instead',
};

/** Returns what the mere loading of a system has done to the real machine. */
export const escapeWarnings = (escapes: ReadonlySet<Escape>): readonly string[] =>
  (['process', 'native', 'socket'] as const).flatMap((kind) =>
    escapes.has(kind) ? ESCAPES[kind].reason : [],
  );

function limitOf(escape: Escape): Limit {
  if (Object.hasOwn(ESCAPES, escape)) return ESCAPES[escape as PlainEscape];

  const part = escape.slice('patch '.length);
  return {
    part,
    reason: `a node changed ${part} in a way that the simulator could not keep from other nodes`,
    remedy: 'if they depend on that, use the host `lockstep`',
  };
}

/** `areFaultsDrawn` is true if a search has chosen the faults, so that nobody has asked for a power loss. */
export function simulationCaveats(
  host: SimHost,
  outside: OutsideUse | undefined,
  areFaultsDrawn: boolean,
  ofProcedures: ReadonlySet<Escape> = new Set(),
): readonly Caveat[] {
  const shared = [...(outside?.sharedPackages ?? [])].map(([name, cause]) => ({
    part: name,
    reason: `all nodes share any state of the package ${name}, because ${cause}`,
    remedy: 'if it keeps data, run the plan on the host `process` too',
  }));
  const unreached = [...host.tcp.outsideHosts].slice(0, MAX_NAMED_HOSTS).map((name) => ({
    part: name,
    reason: `a node could not reach ${name}, which is outside the simulation`,
    remedy: 'run that server on a node, whose ID is its host name',
  }));
  collectPatches();
  const stray = [...(shared.length > 0 ? strayWrites() : []), ...waysToFilesAmong(ofProcedures)];
  const escapes = [...new Set([...host.escapes, ...(outside?.escapes ?? []), ...stray])].sort();
  const volumes = host.nodes.flatMap((node) => host.getNode(node).usedVolume ?? []);
  const sparesDatabase = volumes.some(({ databases }) => databases.hasLostPower);

  const limits = [...shared, ...unreached, ...escapes.map(limitOf)];
  const sqlite: Caveat = {
    check: 'host',
    stance: areFaultsDrawn ? 'scope' : 'unchecked',
    cause: 'host-limit',
    ...SQLITE,
  };
  return [
    ...existingDataCaveats(
      volumes.flatMap((volume) => volume.existingDataFiles()),
      'unless that is intended, move the data away and run again',
    ),
    ...limits.map((limit): Caveat => ({ check: 'host', stance: 'scope', cause: 'host-limit', ...limit })),
    ...(sparesDatabase ? [sqlite] : []),
  ];
}
