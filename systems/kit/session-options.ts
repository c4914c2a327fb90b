/** Options that every service with sessions has (`sessions.ts`, `session-client.ts`). */
import type { OptionSpec } from '../contract.ts';

export const sessionOptions = {
  maxSessions: {
    about: 'Maximum number of client sessions; the least recently used is evicted.',
    kind: 'count',
    default: 10_000,
    min: 1,
    max: 1_000_000,
  },
  attemptTimeout: {
    about: 'Time that a client waits for one node before it tries another.',
    kind: 'duration',
    default: 500,
    min: 10,
    max: 60_000,
  },
} as const satisfies { readonly [name: string]: OptionSpec };
