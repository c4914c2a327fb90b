/**
 * Stops the workload from invoking operations, so that the system is idle. Pending operations complete as usual.
 *
 * Observed if no operation was invoked.
 */
import { z } from 'zod';
import type { Clients } from '../clients.ts';
import type { Timing } from '../entry.ts';
import { effectFields, type ActiveFault, type Fault } from '../fault.ts';

export interface QuietEntry {
  readonly fault: 'quiet';
  readonly timing: Timing;
}

const effectSchema = z.strictObject({ fault: z.literal('quiet'), about: effectFields.about }).readonly();

export const QUIET_EFFECT: z.infer<typeof effectSchema> = { fault: 'quiet', about: 'no new operations' };

export const quiet: Fault<QuietEntry, z.infer<typeof effectSchema>> = {
  name: 'quiet',
  about: 'invoke no new operations, so that the system is idle',
  parameters: [],
  defaults: { every: 10_000, for: 3000 },
  needs: [],
  hitsNoNodes: true,
  effect: effectSchema,
  recordedParameters: () => ({}),
  resolveEffect: async () => ({ effect: QUIET_EFFECT }),
  start: async (_, { clients }) => holdClients(clients, allClients(clients), false),
};

export function allClients({ count }: Clients): readonly number[] {
  return Array.from({ length: count }, (_, client) => client);
}

export function holdClients(
  clients: Clients,
  heldClients: readonly number[],
  holdsResults: boolean,
): ActiveFault {
  const hold = clients.holdClients(heldClients, holdsResults);
  let counts: ReturnType<typeof hold.release> | undefined;
  return {
    targets: [],
    stop: async () => void (counts = hold.release()),
    observe: () => ({
      observed: counts?.invoked === 0,
      evidence: { clients: heldClients.length, ...counts },
    }),
  };
}
