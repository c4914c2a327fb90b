/** IPC requests from the harness to the traffic shaper process. */
import type { Endpoint, Link, Shape } from '../../../nemesis/host.ts';

/** IPv4 address of each endpoint. */
export type Addresses = { readonly [endpoint: Endpoint]: string };

export interface ShaperQuestions {
  shape: { ask: { readonly links: readonly Link[]; readonly shape: Shape | null }; answer: null };
  /** How many packets of each link were lost, doubled or held back so far. */
  mangled: { ask: readonly Link[]; answer: readonly number[] };
}
