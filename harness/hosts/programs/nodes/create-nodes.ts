/** Sets up the backend and creates the nodes of a program, each with its release, user, data folder and disk. */
import { mkdirSync } from 'node:fs';
import { join, resolve } from 'node:path';
import type { NodeId } from '../../../../systems/contract.ts';
import type { Topology } from '../../topology.ts';
import type { HostEvent } from '../../host.ts';
import { copyTree } from '../../../../platform/os/copy-tree.ts';
import { rethrowAsSetupError } from '../../prepare.ts';
import type { Backend, NodeDisk } from './backend.ts';
import type { ProgramHostOptions } from './host-options.ts';
import { ProgramNode, type ProgramNodeOptions } from './program-node.ts';
import { resolveRunReleases, type Release } from './release.ts';
import { SdkOutput } from './sdk-output.ts';
import { createStartSpacer } from './start-spacing.ts';
import { resolveUser, type User } from './user.ts';

export interface NodeListeners {
  /** Called for each node at once, so that the host can stop it even if a later node cannot be created. */
  readonly onCreated: (node: ProgramNode, disk: NodeDisk | undefined) => void;
  readonly onLine: (node: NodeId, line: string, incarnation: number | undefined, age?: number) => void;
  readonly onEnd: (event: HostEvent) => void;
  readonly onStop: (node: NodeId) => void;
  readonly supervise: ProgramNodeOptions['supervise'];
}

/** The releases that `upgrade` faults switch to, by folder. */
type UpgradeReleases = ReadonlyMap<string, Release>;

/** Creates the nodes without starting them. */
export async function createNodes(
  backend: Backend,
  hostOptions: ProgramHostOptions,
  { kinds, standIns }: Topology,
  { onCreated, onLine, onEnd, onStop, supervise }: NodeListeners,
): Promise<UpgradeReleases> {
  const nodesById = new Map<string, ProgramNode>();
  const dataFolders = new Map<NodeId, string>();
  const lifeOf = (id: string): number => nodesById.get(id)?.life ?? 1;
  const { system, nodes, directory, executable, options, disks, copy } = hostOptions;
  const { program } = system;
  const { releases, upgrades } = await setUpBackend(backend, hostOptions);
  const users = new Map<string | undefined, User | undefined>();
  const awaitTurn = backend.startsAtOnce ? createStartSpacer(hostOptions.seed, nodes.length) : undefined;
  for (const [index, id] of nodes.entries()) {
    const first = releases[index]!;
    const sandbox = backend.sandboxOf(id);
    const kind = Object.keys(kinds).find((name) => kinds[name]!.includes(id));
    const nodeProgram = kind === undefined ? program : program.kinds![kind]!;
    // The same user can have another ID on each machine.
    if (!users.has(kind) || sandbox.machine !== undefined)
      users.set(kind, await resolveUser(hostOptions.user ?? nodeProgram.user, sandbox.machine));
    const user = nodeProgram.container === undefined ? users.get(kind) : undefined;
    const logs = join(directory, id);
    mkdirSync(join(logs, 'data'), { recursive: true });
    const data = await backend.shortPathTo(join(logs, 'data'), id);
    dataFolders.set(id, data);
    const isDependency = nodeProgram.dependency !== undefined;
    if (isDependency || standIns.includes(id)) backend.markDependency?.(id);
    const isRestored = copy?.kind === 'restore' && (isDependency || copy.isOfDependencies !== true);
    if (isRestored) (backend.copyFolder ?? copyTree)(join(copy.nodes, id, 'data'), data);
    if (!isRestored || backend.copyFolder === undefined) await user?.takeOwnership([data]);
    const hasDisk = disks.areMounted && !(isDependency && disks.areOnlyTraced === true);
    const disk = hasDisk ? await rethrowAsSetupError(backend.disk(data, disks, id)) : undefined;
    const boot = disk && backend.boot && (await rethrowAsSetupError(backend.boot(id)));
    const node = new ProgramNode({
      program: nodeProgram,
      description: {
        id,
        nodes,
        kind,
        kinds,
        ...backend.addresses(id),
        // It changes when the node moves.
        get address() {
          return backend.addresses(id).address;
        },
        data,
        dataOf: (other) => dataFolders.get(other) ?? data,
        options,
        lifeOf,
      },
      release: first,
      sandbox,
      user,
      disk,
      hasUnsyncedStartup: disks.hasUnsyncedStartup === true,
      boot,
      backingFolder: resolve(logs, 'data'),
      isRestored,
      supervise,
      logs,
      sdkOutput: new SdkOutput(logs, (folder) => backend.linkTo?.(folder, `.${id}-assertions`)),
      awaitTurn,
      onLine: (...line) => onLine(id, ...line),
      urgentLines: [nodeProgram.says ?? [], Object.values(program.shows ?? {})].flat(),
      onEnd,
      onStop: () => onStop(id),
      onOverwrite: hostOptions.onOverwrite,
    });
    nodesById.set(id, node);
    // The executable's name may contain a placeholder, so the name is known only once the node exists.
    const name = executable === undefined ? undefined : nodeProgram.command?.(node.description).argv[0];
    if (name !== undefined && program.needs.length === 0)
      node.release = { ...first, executables: new Map([[name, executable!]]) };
    onCreated(node, disk);
  }
  return upgrades;
}

/** `releases` has the release on which each node starts. */
async function setUpBackend(
  backend: Backend,
  options: ProgramHostOptions,
): Promise<{ readonly releases: readonly Release[]; readonly upgrades: UpgradeReleases }> {
  const { system, nodes, bin, executable, onPrograms } = options;
  if (backend.releaseOf === undefined) {
    const { first, upgrades } = await resolveRunReleases(system.program, options);
    onPrograms?.([first, ...upgrades.values()].flatMap(({ programs }) => programs));
    await rethrowAsSetupError(backend.setUp());
    return { releases: nodes.map(() => first), upgrades };
  }
  await rethrowAsSetupError(backend.setUp());
  const found = nodes.map((node) =>
    backend.releaseOf!(node, system.program.needs, { bin, program: executable }),
  );
  const releases = await rethrowAsSetupError(Promise.all(found));
  const programs = releases.flatMap((release) => release.programs);
  onPrograms?.([...new Map(programs.map((one) => [JSON.stringify(one), one])).values()]);
  return { releases, upgrades: new Map() };
}
