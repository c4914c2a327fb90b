/** A run has 250 loopback addresses. Each node takes two, and the harness one. */
export const MAX_PROXIED_NODES = 120;
