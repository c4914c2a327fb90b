/** Messages between the host thread and the link proxy's worker thread. */
import type { CutMode, Endpoint, Link, LinkCounters, Shape } from '../../../nemesis/host.ts';
import type { Moment } from '../../../nemesis/moments/moment.ts';
import type { SendKind } from '../../../nemesis/moments/sends.ts';
import type { NodeId } from '../../../systems/contract.ts';
import type { Address } from '../../../systems/program.ts';
import type { EncodedMessageLog } from './kept-messages.ts';

export interface ProxyOptions {
  readonly nodes: readonly NodeId[];
  /** Seed of the links' random streams, used for jitter and other shaping. */
  readonly seed: number;
  /** Secret that connecting peers must present. Omitted if they cannot, which disables the check. */
  readonly secret?: string;
  /** Per-node proxy addresses, used instead of per-link entrances for programs with their own protocols. */
  readonly proxyAddresses?: ProxyAddresses;
}

/**
 * Proxy addresses for external programs. Programs advertise their addresses to each other, so each node has one address
 * for all peers. Bytes are forwarded as they arrive, without message framing.
 */
export interface ProxyAddresses {
  readonly ports: readonly number[];
  /** `proxy` is the proxy address that others connect to; `behind` is the address the node listens on. */
  readonly hosts: { readonly [node: NodeId]: { readonly proxy: string; readonly behind: string } };
  /** Source address of the harness's own probes. Connections from this address bypass all cuts. */
  readonly watch: string;
  /** Environment entry (`NAME=value`) that identifies each node's processes. */
  readonly marks: { readonly [node: NodeId]: string };
}

export type ProxyCommand =
  | { readonly kind: 'cut'; readonly links: readonly Link[]; readonly mode: CutMode }
  | { readonly kind: 'heal'; readonly links: readonly Link[] }
  | { readonly kind: 'shape'; readonly links: readonly Link[]; readonly shape: Shape | null }
  | { readonly kind: 'counters'; readonly links: readonly Link[] }
  /** Sets a node's listening address; null while the node is down. */
  | { readonly kind: 'address'; readonly node: NodeId; readonly address: Address | null }
  /** Registers the main process of a node that runs an external program. */
  | { readonly kind: 'began'; readonly node: NodeId; readonly pid: number };

/** The proxy address that `from` connects to in order to reach `to`. */
export interface LinkListenAddress {
  readonly from: Endpoint;
  readonly to: NodeId;
  readonly address: Address;
}

export interface ProxyApi {
  readonly calls: {
    listen(): Promise<readonly LinkListenAddress[]>;
    /** Returns counters only for the command `counters`. */
    apply(command: ProxyCommand): readonly LinkCounters[];
    takeMessages(): EncodedMessageLog;
    /** Resolves with the node that has reached the moment, or with none after `release`. */
    holdAt(
      id: number,
      moment: Moment,
    ): Promise<{ readonly node: NodeId | undefined; readonly kinds: readonly SendKind[] | undefined }>;
    release(id: number): Promise<void>;
  };
}

export interface ProxyOwner {
  readonly events: {
    /** A connection to `node` from outside the run was closed. */
    stranger(node: NodeId): void;
  };
}
