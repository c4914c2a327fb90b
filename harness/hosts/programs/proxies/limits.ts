/** The node limit of host `proxies`. A run has 250 loopback addresses; each node takes two, and the harness one. */
export const MAX_PROXIED_NODES = 120;
