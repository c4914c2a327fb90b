/** The state of each directed link between two endpoints, and the link that a socket uses. */
import type { CutMode, Link, Shape } from '../../../nemesis/host.ts';
import type { Descriptor } from '../descriptors.ts';
import type { Route } from './bindings.ts';
import type { Router } from './router.ts';

export interface LinkState extends Link {
  cutMode: CutMode | undefined;
  shape: Shape | null;
  offeredBytes: number;
  deliveredBytes: number;
  mangledCount: number;
}

export class Links {
  readonly #router: Router;
  readonly #states = new Map<string, LinkState>();
  readonly #linkByConnection = new WeakMap<Descriptor, LinkState | null>();

  constructor(router: Router) {
    this.#router = router;
  }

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
    const route = this.#router.bindings.routeOf(socket);
    const link = route && this.linkOf(route);
    if (route !== undefined) this.#linkByConnection.set(socket, link ?? null);
    return link;
  }

  /** Returns undefined for traffic that no fault affects. `to` is given for traffic to a group. */
  linkOf({ local, peer }: Route, to = this.#router.layout.linkEndOf(peer.host)): LinkState | undefined {
    const from = this.#router.layout.linkEndOf(local.host);
    return from === undefined || to === undefined || from === to ? undefined : this.get({ from, to });
  }
}
