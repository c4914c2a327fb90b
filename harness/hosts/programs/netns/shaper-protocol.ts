/** IPC requests from the harness to the traffic shaper process. */
import type { Endpoint, Link, Shape } from '../../../../nemesis/host.ts';

/** IPv4 address of each endpoint. */
export type EndpointAddresses = { readonly [endpoint: Endpoint]: string };

export interface ShaperCalls {
  shape(links: readonly Link[], shape: Shape | null): void;
  addAddress(end: Endpoint, address: string): void;
  /** Returns how many packets of each link were lost, doubled or held back so far. */
  mangled(links: readonly Link[]): readonly number[];
}
