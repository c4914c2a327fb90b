/**
 * A start script may run its server on localhost to set it up, and only then start it on the node's address. So a node that passes its
 * readiness check on localhost is ready only when its start seems to be over.
 * If the setup was still in progress, `findMoved` notices that at the end of the run.
 */
import type { NodeId } from '../../../../systems/contract.ts';
import { sleep } from '../../../../systems/programs/wire/within.ts';
import type { Loopbacks } from './loopback.ts';

/** How long a node on localhost is still waited for when no start script is busy, in ms. The server itself may be doing a setup. */
const GRACE_MS = 5000;
/** The time limit and the polling interval, in ms, of the wait for a node's real server when its server on localhost has stopped at the end of a run. */
const SECOND_START = { within: 25_000, interval: 200 } as const;

interface Options {
  readonly loopbacks: Loopbacks;
  readonly isScriptBusy: (node: NodeId) => boolean;
  readonly isRunning: (node: NodeId) => boolean;
  readonly notify: (text: string) => void;
}

export class SetupServers {
  readonly #options: Options;
  /** By node and port: whether the latest probe was led to localhost. */
  readonly #probes = new Map<NodeId, Map<number, boolean>>();
  /** When each node first passed on localhost, and since when it has done so without a busy script. */
  readonly #waits = new Map<NodeId, { readonly start: number; calmSince: number }>();
  readonly #settled = new Set<NodeId>();
  #hasNotified = false;

  constructor(options: Options) {
    this.#options = options;
  }

  noteProbe(node: NodeId, port: number, isLocal: boolean): void {
    this.#probes.set(node, (this.#probes.get(node) ?? new Map<number, boolean>()).set(port, isLocal));
  }

  /** Call when the node has passed its readiness check. Returns whether a server for setup may have answered. */
  mayHaveAnswered(node: NodeId): boolean {
    const { loopbacks, isScriptBusy, notify } = this.#options;
    // The server may have begun or ceased to listen during the probe.
    const probes = [...(this.#probes.get(node) ?? [])];
    const isLocal = probes.some(([port, wasLocal]) => wasLocal || loopbacks.serves(node, port));
    if (!isLocal || this.#settled.has(node)) return false;

    const now = performance.now();
    const wait = this.#waits.getOrInsertComputed(node, () => ({ start: now, calmSince: now }));
    if (!isScriptBusy(node)) return now - wait.calmSince < GRACE_MS;

    wait.calmSince = now;
    if (now - wait.start > GRACE_MS && !this.#hasNotified) {
      this.#hasNotified = true;
      notify(
        `${node} listens only on localhost, and its start script is still running, which may be a setup; waiting until that ends, or for \`ready.within\` (120 s by default); if the node is ready, set \`ready: { within: 10s }\` or listen on {ip}`,
      );
    }
    return true;
  }

  /** These nodes are not waited for again. */
  settle(nodes: readonly NodeId[]): void {
    for (const node of nodes) this.#settled.add(node);
  }

  /** Call at the end of a run. Returns a node that was ready on localhost, and whose server has since moved to the node's address. */
  async findMoved(signal: AbortSignal): Promise<NodeId | undefined> {
    const { loopbacks, isRunning } = this.#options;
    const local = [...this.#probes].flatMap(([node, ports]) =>
      [...ports].flatMap(([port, wasLocal]) => (wasLocal ? { node, port } : [])),
    );
    if (local.length === 0) return undefined;

    const deadline = performance.now() + SECOND_START.within;
    for (;;) {
      await loopbacks.refresh?.();
      const moved = local.find(({ node, port }) => loopbacks.placeOf(node, port) === 'address');
      const isBetween = local.some(
        ({ node, port }) => isRunning(node) && loopbacks.placeOf(node, port) === null,
      );
      if (moved !== undefined || !isBetween || signal.aborted || performance.now() > deadline)
        return moved?.node;
      await sleep(SECOND_START.interval);
    }
  }
}
