/** Gives the nodes of a program that run from images their containers, and reports what a power loss cannot reach. */
import { dirname, join, relative, resolve } from 'node:path';
import { errorText } from '../../../../nemesis/holds.ts';
import type { ProgramSystem } from '../../../../systems/program.ts';
import type { HostOptions } from '../../host.ts';
import { removeOriginals, type BindCopy } from '../containers/bind-copies.ts';
import { isBelow } from '../../../../platform/sandbox/container/paths.ts';
import { Containers, type ContainerNode } from '../containers/containers.ts';
import type { Backend } from './backend.ts';
import type { DiskPlan } from '../fuse/disk-plan.ts';
import type { ProgramNode } from './program-node.ts';
import { SDK_OUTPUT_FOLDER } from './sdk-output.ts';

/** The number of folders that a notice lists. */
const MAX_LISTED_FOLDERS = 5;

interface NodeContainersOptions extends Pick<HostOptions, 'directory' | 'onNotice'> {
  readonly system: ProgramSystem;
  readonly disks: DiskPlan;
  readonly planFolder?: string | undefined;
}

export class NodeContainers {
  readonly #options: NodeContainersOptions;
  /** The kinds of node that a power loss has hit. */
  readonly #kindsHitByPowerLoss = new Set<string | undefined>();
  /** The copies of bind mounts in the run folder. */
  readonly #bindCopies: BindCopy[] = [];
  #containers: Containers | undefined;

  constructor(options: NodeContainersOptions) {
    this.#options = options;
  }

  /** Call after the data folders and disks exist, and before any node starts. */
  async create(backend: Backend, nodes: readonly ProgramNode[]): Promise<void> {
    const { system, directory, disks, planFolder, onNotice } = this.#options;
    const users = nodes.flatMap(
      ({ id, program: { container, user, processes = {} }, description }): ContainerNode[] => {
        if (container === undefined) return [];
        const others = Object.keys(processes).slice(1);
        return [
          {
            name: id,
            container,
            user,
            data: description.data,
            address: description.address,
            commandPrefix: backend.sandboxOf(id).commandPrefix,
            sdkOutput: join(directory, id, SDK_OUTPUT_FOLDER),
            outputs: ['output.log', ...others.map((name) => `output.${name}.log`)],
          },
        ];
      },
    );
    if (users.length === 0) return;
    const support = backend.containerSupport?.();
    if (support === undefined) throw new Error('this host cannot run nodes from images');
    const containers = new Containers({
      support,
      nodes: users,
      jobs: system.program.jobs ?? {},
      addressOf: (node) => backend.addresses(node).address,
      runFolder: dirname(resolve(directory)),
      planFolder,
      onCopy: ({ source, copy }) => {
        // The disk that may be mounted over the data folder is gone when the run ends.
        const { id, description } = nodes.find((node) => isBelow(copy, node.description.data))!;
        this.#bindCopies.push({
          source,
          copy: resolve(directory, id, 'data', relative(description.data, copy)),
        });
      },
    });
    await containers.create();
    this.#containers = containers;
    for (const node of nodes) node.container = containers.find(node.id);
    if (disks.areMounted && containers.sharedFolders.length > 0)
      onNotice?.(
        `disk faults do not reach ${containers.sharedFolders.join(', ')}, which several nodes share`,
      );
  }

  /** Call after all nodes and disks have stopped. */
  removeUserFiles(): void {
    for (const copy of this.#bindCopies.splice(0)) {
      try {
        removeOriginals(copy);
      } catch (error) {
        this.#options.onNotice?.(`${copy.copy} may still hold files of ${copy.source}: ${errorText(error)}`);
      }
    }
  }

  readonly runJob = (name: string): Promise<void> => this.#containers!.runJob(name);

  /** Call after a power loss. Names the files that the node keeps outside its volumes, once for each kind. */
  afterPowerLoss({ id, kind, container }: ProgramNode): void {
    if (container === undefined || this.#kindsHitByPowerLoss.has(kind)) return;
    this.#kindsHitByPowerLoss.add(kind);
    const folders = container.files.unprotectedFolders();
    if (folders.length === 0) return;
    const listed = [
      ...folders.slice(0, MAX_LISTED_FOLDERS),
      ...(folders.length > MAX_LISTED_FOLDERS ? ['…'] : []),
    ].join(', ');
    this.#options.onNotice?.(
      `the power loss did not reach the files of ${id} in ${listed}, which are in no volume; list the folders in \`data\` to test them`,
    );
  }
}
