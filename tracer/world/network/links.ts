/** The state of each directed link between two endpoints, and the link that a socket uses. */
import type { Link } from '../../../nemesis/host.ts';
import { LinkTable, type CountedLink } from '../../../nemesis/link-table.ts';
import type { Descriptor } from '../descriptors.ts';
import { EPHEMERAL_PORTS, type Route } from './bindings.ts';
import type { Router } from './router.ts';

export interface LinkState extends Link, CountedLink {
  /** Set if it stalls for ever: for a forgotten connection, or on the way to an address that a node has left. */
  readonly isDead?: true;
}

export class Links extends LinkTable<LinkState> {
  readonly #router: Router;
  readonly #forgottenRoutes = new WeakSet<Route>();
  #linkByConnection = new WeakMap<Descriptor, LinkState | null>();

  constructor(router: Router) {
    super((link) => ({
      ...link,
      cutMode: undefined,
      shape: undefined,
      offeredBytes: 0,
      deliveredBytes: 0,
      mangledCount: 0,
    }));
    this.#router = router;
  }

  reverseOf(link: Link): LinkState {
    const { from, to, port } = link;
    return this.get({ from: to, to: from, ...(port !== undefined && { port }) });
  }

  /** Gives both ends of each connection that crosses one of `links` a dead link. */
  forgetConnections(links: readonly Link[]): void {
    const isOn = (link: Link): boolean =>
      links.some(
        ({ from, to, port = link.port }) => from === link.from && to === link.to && port === link.port,
      );
    for (const route of this.#router.bindings.routes) {
      const link = route.serverPort === undefined ? undefined : this.linkOf(route);
      if (link !== undefined && (isOn(link) || isOn(this.reverseOf(link)))) this.#forgottenRoutes.add(route);
    }
    this.#linkByConnection = new WeakMap();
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
  linkOf(route: Route, to = this.#router.layout.linkEndOf(route.peer.host)): LinkState | undefined {
    const { layout } = this.#router;
    const from = layout.linkEndOf(route.local.host);
    if (from === undefined || to === undefined || from === to) return undefined;
    const link = this.get({ from, to, port: route.serverPort ?? servicePortOf(route) });
    return this.#forgottenRoutes.has(route) || layout.isVacated(route.peer.host) ? deadCopyOf(link) : link;
  }
}

/** A datagram belongs to the port that it goes to, unless it answers a client. */
function servicePortOf({ local, peer }: Route): number {
  return peer.port >= EPHEMERAL_PORTS.first && local.port < EPHEMERAL_PORTS.first ? local.port : peer.port;
}

/** What is offered to the copy counts for `link`. */
function deadCopyOf(link: LinkState): LinkState {
  return {
    ...link,
    isDead: true,
    cutMode: 'stall',
    shape: undefined,
    get offeredBytes() {
      return link.offeredBytes;
    },
    set offeredBytes(bytes) {
      link.offeredBytes = bytes;
    },
  };
}
