/** The backend of host `ssh`: connects to the plan's machines, prepares them, and cleans them up. */
import { randomInt } from 'node:crypto';
import { resolve } from 'node:path';
import { errorText } from '../../../../nemesis/holds.ts';
import type { CutMode, Link, LinkCounters, Shape } from '../../../../nemesis/host.ts';
import type { NodeId } from '../../../../systems/contract.ts';
import type { Address, Executable } from '../../../../systems/program.ts';
import { shellWord } from '../../../../platform/text/shell-words.ts';
import type { BackendOptions, SandboxRun } from '../../definition.ts';
import { withAbsoluteFiles } from '../../../../platform/os/executables.ts';
import type { Backend, NodeSandbox } from '../nodes/backend.ts';
import type { Release, ReleaseChoice } from '../nodes/release.ts';
import { Agent } from './agent.ts';
import { checkPortsUnused, waitForFreePorts } from './claim.ts';
import { Links } from './links.ts';
import { createPathTranslator } from './paths.ts';
import { resolveRemoteRelease } from './release.ts';
import { createRemoteSandbox } from './remote-node.ts';
import { machinesOf, type MachineSettings, type SshSettings } from '../../settings/machines.ts';
import { surveyMachines, type ConnectedMachine, type Machine } from './survey.ts';
import { download, upload } from './transfer.ts';

export class Machines implements Backend {
  readonly whenControlLost: Promise<string>;
  readonly #sandboxRun: SandboxRun;
  readonly #directory: string;
  readonly #settings: SshSettings;
  readonly #uploads: readonly string[];
  /** The program's known ports, and every port that a client has connected to. */
  readonly #ports: Set<number>;
  readonly #connectedMachines: ConnectedMachine[] = [];
  #machines: readonly Machine[] = [];
  #links!: Links;
  #onLost!: (reason: string) => void;

  constructor(run: SandboxRun, { ports, settings, directory }: BackendOptions) {
    this.#sandboxRun = run;
    this.#directory = directory;
    this.#settings = settings!;
    this.#uploads = (settings!.upload ?? []).map((path) => resolve(settings!.folder, path));
    this.#ports = new Set(ports);
    this.whenControlLost = new Promise((resolve) => (this.#onLost = resolve));
  }

  async setUp(): Promise<void> {
    const has = (name: string): boolean => this.#sandboxRun.faults.some(({ fault }) => fault === name);
    const ports = [...this.#ports];
    // A network device has only one queueing discipline, so a run with delays needs the machines to itself.
    const claimedPorts = has('delay') ? [] : ports;
    const machines = await surveyMachines(await this.#connectAll(claimedPorts));
    await Promise.all(
      machines.map(async ({ agent, address }) => {
        await waitForFreePorts(agent, claimedPorts);
        await checkPortsUnused(agent, address, ports);
      }),
    );
    this.#links = new Links(machines, this.#ports);
    if (has('partition') || has('delay')) await this.#links.firewalls();
    if (has('delay')) await this.#links.prepareDelays();
    await Promise.all(
      machines.map(({ agent }) => upload(agent, this.#uploads, resolve(this.#settings.folder))),
    );
    this.#machines = machines;
  }

  releaseOf(node: NodeId, needs: readonly Executable[], choice: ReleaseChoice): Promise<Release> {
    const { agent, path } = this.#machineOf(node);
    return resolveRemoteRelease(
      { agent, path, translate: this.#pathTranslator(node), uploads: this.#uploads },
      needs,
      choice,
    );
  }

  async shortPathTo(folder: string, node: NodeId): Promise<string> {
    return this.#pathTranslator(node)(resolve(folder));
  }

  disk(): Promise<never> {
    return Promise.reject(new Error('host ssh cannot inject disk faults'));
  }

  sandboxOf(node: NodeId): NodeSandbox {
    const { agent, isRoot } = this.#machineOf(node);
    return createRemoteSandbox({ agent, isRoot, translate: this.#pathTranslator(node) });
  }

  addresses(node: NodeId): ReturnType<Backend['addresses']> {
    const addressOf = (other: NodeId): string => this.#machineOf(other).address;
    return { at: (other, port) => `${addressOf(other)}:${port}`, address: addressOf(node), addressOf };
  }

  addressFor(node: NodeId, port: number, caller: 'clients' | 'harness'): Address {
    const { settings, address } = this.#machineOf(node);
    if (caller === 'clients' && port > 0) this.#ports.add(port);
    return { host: settings.at ?? address, port };
  }

  cut(links: readonly Link[], mode: CutMode): Promise<void> {
    return this.#links.cut(links, mode);
  }

  heal(links: readonly Link[]): Promise<void> {
    return this.#links.cut(links, undefined);
  }

  shape(links: readonly Link[], shape: Shape | null): Promise<void> {
    return this.#links.shape(links, shape);
  }

  counters(links: readonly Link[]): Promise<readonly LinkCounters[]> {
    return this.#links.counters(links);
  }

  async tearDown(): Promise<void> {
    await Promise.all(
      this.#connectedMachines.map(async ({ node, agent }) => {
        if (this.#machines.length > 0 && agent.isConnected)
          await download(agent, this.#settings.download ?? [], resolve(this.#directory, node)).catch(
            // The sandbox's output goes to `clients.log`.
            (error: unknown) => console.error(errorText(error)),
          );
        await agent.close();
      }),
    );
  }

  /** Waits for every attempt, so that `tearDown` closes all connections even if one fails. */
  async #connectAll(claimedPorts: readonly number[]): Promise<readonly ConnectedMachine[]> {
    const { folder, ssh = ['ssh'] } = this.#settings;
    const id = randomInt(1e6, 1e7);
    const connect = async (
      node: NodeId,
      settings: MachineSettings,
      index: number,
    ): Promise<ConnectedMachine> => {
      const agent = await Agent.connect({
        destination: { command: withAbsoluteFiles(ssh, folder), cwd: folder, name: settings.ssh },
        run: String(id * 100 + index),
        claimedPorts,
        onLost: this.#onLost,
      }).catch((error: unknown) => {
        const check = [...ssh, settings.ssh, 'true'].map(shellWord).join(' ');
        const hint = /denied|Host key|ssh:/.test(errorText(error))
          ? `; \`${check}\` must work without a prompt`
          : '';
        throw new Error(
          `cannot use the machine ${settings.ssh}: ${errorText(error).replace(/\.$/, '')}${hint}`,
        );
      });
      this.#connectedMachines.push({ node, agent, settings });
      return { node, agent, settings };
    };
    const machines = machinesOf(this.#settings);
    const attempts = this.#sandboxRun.nodes.map((node, index) => connect(node, machines[index]!, index));
    await Promise.allSettled(attempts);
    return Promise.all(attempts);
  }

  #pathTranslator(node: NodeId): (text: string) => string {
    return createPathTranslator({
      remoteFolder: this.#machineOf(node).agent.folder,
      localFolder: resolve(this.#directory, node),
      planFolder: resolve(this.#settings.folder),
      uploads: this.#uploads,
    });
  }

  #machineOf(node: NodeId): Machine {
    const machine = this.#machines.find((candidate) => candidate.node === node);
    if (machine === undefined) throw new Error(`no node is named ${JSON.stringify(node)}`);
    return machine;
  }
}
