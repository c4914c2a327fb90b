/**
 * Backend for programs on machines without namespaces. Each node listens on its own loopback address and is reached
 * through a proxy address, so a program must advertise the proxy address instead of its listening address.
 */
import { chmodSync, mkdtempSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import type { CutMode, Link, LinkCounters, Shape } from '../../../../nemesis/host.ts';
import type { NodeId } from '../../../../systems/contract.ts';
import type { Address } from '../../../../systems/program.ts';
import type { Disk } from '../fuse/disk.ts';
import type { Backend, NodeSandbox } from '../nodes/backend.ts';
import { Processes } from '../../../../platform/os/processes.ts';
import { LinkProxy } from '../../tcp-proxy/link-proxy.ts';
import { ProcessTree } from '../../../../platform/os/process-tree.ts';
import { loopbackAddress } from '../../../../platform/os/loopback.ts';
import { RUN_MARKER_VARIABLE } from '../../../../platform/os/run-mark.ts';
import { newSecret } from '../../tcp-proxy/secret.ts';
import { Supervisor } from '../../../../platform/os/supervisor.ts';
import { MAX_PROXIED_NODES } from './limits.ts';

/** Maximum data folder path length. A Unix socket path, including the file name, is limited to 107 characters. */
const MAX_PATH_LENGTH = 80;
const NODE_MARKER_VARIABLE = 'FAULTLINE_NODE';

export interface ProxiesOptions {
  readonly nodes: readonly NodeId[];
  /** Ports on which nodes accept connections. */
  readonly ports: readonly number[];
  readonly seed: number;
  readonly onForeignConnection: (node: NodeId) => void;
}

export class Proxies implements Backend {
  readonly mayBypassLinks = true;
  readonly #options: ProxiesOptions;
  /** Marker in the environment of every process of the run, so that leftovers can be found after the harness dies. */
  readonly #runMarker = newSecret();
  #proxy: LinkProxy | undefined;
  #supervisor: Supervisor | undefined;
  #folder: string | undefined;

  constructor(options: ProxiesOptions) {
    this.#options = options;
  }

  async setUp(): Promise<void> {
    const { nodes, ports, seed, onForeignConnection } = this.#options;
    if (nodes.length > MAX_PROXIED_NODES)
      throw new Error(`host proxies supports at most ${MAX_PROXIED_NODES} nodes`);
    process.env[RUN_MARKER_VARIABLE] = this.#runMarker;
    this.#supervisor = new Supervisor();
    const hosts = nodes.map((node) => [
      node,
      { proxy: this.#proxyAddress(node), behind: this.#listenAddress(node) },
    ]);
    const marks = nodes.map((node) => [node, `${NODE_MARKER_VARIABLE}=${this.#environmentMarkOf(node)}`]);
    this.#proxy = new LinkProxy(
      {
        nodes,
        seed,
        proxyAddresses: {
          ports,
          hosts: Object.fromEntries(hosts),
          marks: Object.fromEntries(marks),
          watch: STATUS_SOURCE_ADDRESS,
        },
      },
      onForeignConnection,
    );
    await Promise.all([this.#proxy.waitUntilReady(), this.#supervisor.waitUntilReady()]);
  }

  async shortPathTo(folder: string, node: NodeId): Promise<string> {
    if (folder.length <= MAX_PATH_LENGTH) return folder;
    if (this.#folder === undefined) {
      this.#folder = mkdtempSync(join(tmpdir(), 'faultline-'));
      // The new folder is private, but a node that runs as another user must pass through it to reach its data.
      chmodSync(this.#folder, 0o711);
      this.#supervisor?.removeFolderOnExit(this.#folder);
    }
    // Link to the data folder's parent. If the returned path were itself a link, `chown -R` would change only that link.
    const parent = join(this.#folder, node);
    symlinkSync(dirname(folder), parent);
    return join(parent, basename(folder));
  }

  async disk(): Promise<Disk> {
    throw new Error('disk faults require namespaces');
  }

  sandboxOf(node: NodeId): NodeSandbox {
    const mark = this.#environmentMarkOf(node);
    const tree = new ProcessTree(`${NODE_MARKER_VARIABLE}=${mark}`);
    const mains: number[] = [];
    return {
      processes: new Processes(() => tree.list(mains.splice(0))),
      commandPrefix: [],
      env: { [NODE_MARKER_VARIABLE]: mark },
      onSpawned: (pid) => {
        mains.push(pid);
        this.#supervisor?.register(pid);
        void this.#proxy?.sendCommand({ kind: 'began', node, pid });
      },
    };
  }

  addresses(node: NodeId): ReturnType<Backend['addresses']> {
    return {
      at: (other, port) => `${this.#proxyAddress(other)}:${port}`,
      address: this.#listenAddress(node),
      addressOf: (other) => this.#proxyAddress(other),
    };
  }

  addressFor(node: NodeId, port: number, caller: 'clients' | 'harness'): Address {
    const host = this.#proxyAddress(node);
    if (caller === 'clients') return { host, port };
    return { host, port, localAddress: STATUS_SOURCE_ADDRESS, serverHost: this.#listenAddress(node) };
  }

  async cut(links: readonly Link[], mode: CutMode): Promise<void> {
    await this.#startedProxy.sendCommand({ kind: 'cut', links, mode });
  }

  async heal(links: readonly Link[]): Promise<void> {
    await this.#startedProxy.sendCommand({ kind: 'heal', links });
  }

  async shape(links: readonly Link[], shape: Shape | null): Promise<void> {
    await this.#startedProxy.sendCommand({ kind: 'shape', links, shape });
  }

  counters(links: readonly Link[]): Promise<readonly LinkCounters[]> {
    return this.#startedProxy.sendCommand({ kind: 'counters', links });
  }

  /** Stops the supervisor last, which cleans up leftover daemons, client programs and the temporary folder. */
  async tearDown(): Promise<void> {
    await this.#proxy?.stop();
    await this.#supervisor?.stop();
  }

  #environmentMarkOf(node: NodeId): string {
    return `${this.#runMarker}/${node}`;
  }

  /** Returns the address that a node's program listens on. */
  #listenAddress(node: NodeId): string {
    return loopbackAddress(this.#options.nodes.indexOf(node));
  }

  /** Returns the proxy address through which others reach a node. */
  #proxyAddress(node: NodeId): string {
    return loopbackAddress(MAX_PROXIED_NODES + this.#options.nodes.indexOf(node));
  }

  get #startedProxy(): LinkProxy {
    if (this.#proxy === undefined) throw new Error('the proxies have not started');
    return this.#proxy;
  }
}

/** Source address of the harness's status requests. */
const STATUS_SOURCE_ADDRESS = loopbackAddress(2 * MAX_PROXIED_NODES);
