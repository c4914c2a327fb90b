/** Creates the containers of a run inside the sandbox, and runs the one-time jobs. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, existsSync, mkdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { errorText } from '../../../../nemesis/holds.ts';
import type { Container } from '../../../../systems/container.ts';
import type { Job } from '../../../../systems/program.ts';
import { describeFailure } from '../../../../platform/text/failure-cause.ts';
import { locateExecutables } from '../../../../platform/os/executables.ts';
import { CLIENTS_ADDRESS } from '../../../../platform/sandbox/addresses.ts';
import { killGroup } from '../../../../platform/os/tether.ts';
import { SetupError } from '../../../../platform/node/setup-error.ts';
import { sandboxEnvironment } from '../../../../platform/sandbox/enter.ts';
import type { BindCopy } from './bind-copies.ts';
import type {
  BindSpec,
  ContainerFilesOptions,
} from '../../../../platform/sandbox/container/container-files.ts';
import { NodeContainer, type NodeContainerOptions } from './node-container.ts';
import { OutputPipe } from './output-pipe.ts';
import { isBelow, resolveBelow } from '../../../../platform/sandbox/container/paths.ts';
import { createStorage, type StorageUser } from './storage.ts';
import { createSystemMounts } from '../../../../platform/sandbox/container/system-mounts.ts';
import { logExcerpt } from '../../../../platform/text/log-excerpt.ts';

/** In ms. */
const JOB_TIMEOUT_MS = 300_000;
const JOB_OUTPUT_FILE = 'output.log';

/** What a backend provides for containers. */
export interface ContainerSupport
  extends Pick<ContainerFilesOptions, 'onMounted'>, Pick<NodeContainerOptions, 'nameServer'> {
  /** A private folder in memory. */
  readonly folder: string;
  /** Folders that every process must see at the same path. */
  readonly requiredFolders: readonly string[];
}

export type ContainerNode = StorageUser &
  Pick<NodeContainerOptions, 'commandPrefix' | 'address' | 'user' | 'sdkOutput' | 'outputs'>;

export interface ContainersOptions {
  readonly support: ContainerSupport;
  readonly nodes: readonly ContainerNode[];
  readonly jobs: { readonly [name: string]: Job };
  readonly addressOf: (node: string) => string;
  readonly runFolder: string;
  /** The plan's folder, whose files the plan's commands may name. */
  readonly planFolder: string | undefined;
  readonly onCopy: (copy: BindCopy) => void;
}

export class Containers {
  /** The writable folders that several nodes share. Disk faults do not reach them. */
  sharedFolders: readonly string[] = [];
  readonly #options: ContainersOptions;
  readonly #containers = new Map<string, NodeContainer>();

  constructor(options: ContainersOptions) {
    this.#options = options;
  }

  /** Rejects with `SetupError`. */
  async create(): Promise<void> {
    const { support, nodes, jobs, addressOf, runFolder, onCopy } = this.#options;
    locateExecutables([{ name: 'perl', package: 'perl-base' }], sandboxEnvironment()['PATH'] ?? '');
    // The folders that are created for a container must be accessible to all its users.
    process.umask(0o022);
    const system = join(support.folder, 'system');
    await createSystemMounts(system);
    // Jobs use the sandbox's own network, as the clients do.
    const jobUsers = Object.entries(jobs).map(([name, { container }]): ContainerNode => ({
      name,
      container,
      data: undefined,
      commandPrefix: [],
      address: CLIENTS_ADDRESS,
      user: undefined,
      sdkOutput: undefined,
      outputs: [JOB_OUTPUT_FILE],
    }));
    const users = [...nodes, ...jobUsers];
    const results = [dirname(runFolder), dirname(dirname(runFolder))];
    const storage = await createStorage(users, { sharedFolder: support.folder, results, onCopy });
    this.sharedFolders = storage.sharedFolders;
    for (const user of users) {
      const container = new NodeContainer({
        ...user,
        folder: join(support.folder, 'roots', user.name),
        system,
        addressOf,
        nameServer: support.nameServer,
        sourceOf: (mount) => storage.sourceOf(user, mount),
        exposedFolders: this.#bindsFor(user),
        onMounted: support.onMounted,
      });
      this.#containers.set(user.name, container);
      await container.create().catch((error: unknown) => {
        throw new SetupError(`cannot set up ${user.name} from ${user.container.image}: ${errorText(error)}`);
      });
    }
  }

  find(name: string): NodeContainer | undefined {
    return this.#containers.get(name);
  }

  /** Runs a job to completion. Its output goes to `jobs/NAME.log`. Rejects with `SetupError` if the job fails. */
  async runJob(name: string): Promise<void> {
    const container = this.find(name)!;
    await container.files.mount();
    const log = join(this.#options.runFolder, 'jobs', `${name}.log`);
    mkdirSync(dirname(log), { recursive: true });
    const pipe = new OutputPipe(container.outputPipePath(JOB_OUTPUT_FILE), log);
    const { argv, env } = container.wrapCommand(this.#options.jobs[name]!.command);
    const child = spawn(argv[0]!, argv.slice(1), {
      env: { ...sandboxEnvironment(), ...env },
      stdio: ['ignore', pipe.writer, pipe.writer],
      detached: true,
      timeout: JOB_TIMEOUT_MS,
      killSignal: 'SIGKILL',
    });
    closeSync(pipe.writer);
    const [code, signal] = (await once(child, 'exit')) as [number | null, string | null];
    // End the processes that the job has left in the background, as the end of its container would.
    killGroup(child.pid!);
    pipe.close();
    if (code === 0) return;
    const exitDescription = child.killed
      ? `did not complete within ${JOB_TIMEOUT_MS / 1000} s`
      : code === null
        ? `was killed by ${signal}`
        : `exited with code ${code}`;
    const output = readFileSync(log, 'utf8').split('\n');
    throw new SetupError(
      describeFailure(`the job ${name} ${exitDescription}`, output) + logExcerpt(`jobs/${name}.log`, output),
    );
  }

  #bindsFor({ container, data }: ContainerNode): readonly BindSpec[] {
    const { support, planFolder } = this.#options;
    const writable = [...support.requiredFolders, ...(data === undefined ? [] : [data])];
    const readOnly =
      planFolder !== undefined && isUnusedMountPoint(planFolder, container) ? [planFolder] : [];
    return [...writable, ...readOnly].map((path) => ({
      source: path,
      target: path,
      isReadOnly: readOnly.includes(path),
    }));
  }
}

/** Returns whether a mount at `path` would leave the image's files and the container's volumes as they are. */
function isUnusedMountPoint(path: string, { root, mounts }: Container): boolean {
  const overlaps = mounts.some(
    ({ type, target }) => isBelow(target, path) || (type !== 'tmpfs' && isBelow(path, target)),
  );
  return !overlaps && !existsSync(resolveBelow(root, path));
}
