/** The state of each directed link between two endpoints, and the link that a socket uses. */
import type { CutMode, Link, Shape } from '../../../nemesis/host.ts';
import type { Descriptor } from '../descriptors.ts';
import { hostOf, localAddressOf, peerAddressOf } from './sockets.ts';

export interface LinkState extends Link {
  cutMode: CutMode | undefined;
  shape: Shape | null;
  offeredBytes: number;
  deliveredBytes: number;
  mangledCount: number;
}

export class Links {
  /** Endpoints by address. Traffic from or to other addresses is never affected. */
  endpoints: Readonly<Record<string, string>> = {};
  readonly #states = new Map<string, LinkState>();
  readonly #linkByConnection = new WeakMap<Descriptor, LinkState | null>();

  get hasFaults(): boolean {
    for (const { cutMode, shape } of this.#states.values())
      if (cutMode !== undefined || shape !== null) return true;
    return false;
  }

  get({ from, to }: Link): LinkState {
    const key = `${from} ${to}`;
    let state = this.#states.get(key);
    if (state === undefined) {
      state = {
        from,
        to,
        cutMode: undefined,
        shape: null,
        offeredBytes: 0,
        deliveredBytes: 0,
        mangledCount: 0,
      };
      this.#states.set(key, state);
    }
    return state;
  }

  /** Returns the link of a TCP connection. */
  linkOfConnection(socket: Descriptor): LinkState | undefined {
    const cached = this.#linkByConnection.get(socket);
    if (cached !== undefined) return cached ?? undefined;
    const peer = peerAddressOf(socket);
    const link = peer && this.linkToAddress(peer, socket, undefined);
    if (peer !== undefined) this.#linkByConnection.set(socket, link ?? null);
    return link;
  }

  /** Returns the link from a socket to `address`. A socket without an address of its own belongs to `owner`. */
  linkToAddress(address: Buffer, socket: Descriptor, owner: string | undefined): LinkState | undefined {
    const local = hostOf(localAddressOf(socket));
    const from = local === '0.0.0.0' ? owner : this.endpoints[local];
    const to = this.endpoints[hostOf(address)];
    return from === undefined || to === undefined || from === to ? undefined : this.get({ from, to });
  }
}
