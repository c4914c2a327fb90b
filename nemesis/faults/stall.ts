/**
 * Freezes clients, as a long garbage collection would: they invoke nothing, so they neither poll streams nor renew
 * leases, and they receive the results of pending operations only afterwards.
 *
 * Observed if the stalled clients invoked no operation.
 */
import { z } from 'zod';
import type { Timing } from '../entry.ts';
import { effectFields, type Fault } from '../fault.ts';
import { pickNodes } from '../grudge.ts';
import { allClients, holdClients } from './quiet.ts';

export interface StallEntry {
  readonly fault: 'stall';
  readonly clients: 'all' | 'one' | 'random';
  readonly timing: Timing;
}

const effectSchema = z
  .strictObject({
    fault: z.literal('stall'),
    about: effectFields.about,
    /** The numbers of the clients to freeze, starting at 0. */
    clients: z.array(z.int().nonnegative()).min(1).readonly(),
  })
  .readonly();

export function stallEffect(clients: readonly number[]): z.infer<typeof effectSchema> {
  const description =
    clients.length > 8 ? `${clients.length} clients` : clients.map((one) => `c${one}`).join(' ');
  return { fault: 'stall', about: description, clients };
}

export const stall: Fault<StallEntry, z.infer<typeof effectSchema>> = {
  name: 'stall',
  about: 'freeze clients: they stop reading results and streams, and stop renewing leases',
  parameters: [{ name: 'target', about: 'which clients: clients (all of them), one or random' }],
  defaults: { clients: 'all', every: 10_000, for: 3000 },
  needs: [],
  hitsNoNodes: true,
  effect: effectSchema,
  recordedParameters: ({ clients }) => ({ target: clients }),

  async resolveEffect({ clients: target }, { clients, random }) {
    const all = allClients(clients);
    if (target === 'all') return { effect: stallEffect(all) };
    const count = target === 'one' ? 1 : 1 + random.int(all.length);
    return { effect: stallEffect(pickNodes(all.map(String), count, random).map(Number)) };
  },

  start: async (effect, { clients }) => holdClients(clients, effect.clients, true),
};
