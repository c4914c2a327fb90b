import { z } from 'zod';
import { stallEffect } from '../../../nemesis/faults/stall.ts';
import { MAX_CLIENTS, boundedIntegerSchema, strictObjectSchema } from '../fields/fields.ts';
import { pick } from './draw.ts';
import type { FaultDefinition } from './definition.ts';
import { faultField, timingFields, commonScheduleFields } from './fields.ts';

const planEntrySchema = strictObjectSchema({
  fault: faultField('stall'),
  target: z
    .enum(['clients', 'all', 'one', 'random'])
    .prefault('clients')
    .describe('The clients to stall: all of them (`clients` or `all`), one, or a random number.'),
  ...timingFields('stall'),
});

const scheduleEntrySchema = strictObjectSchema({
  ...commonScheduleFields('stall'),
  clients: z
    .array(boundedIntegerSchema(0, MAX_CLIENTS - 1), { error: 'a list of client numbers' })
    .min(1, { error: 'at least one client' })
    .describe('The clients to stall, numbered from 0.'),
});

const CLIENT_LABELS = { all: 'all clients', one: 'a client', random: 'some clients' };

export const stall: FaultDefinition<
  'stall',
  z.output<typeof planEntrySchema>,
  z.output<typeof scheduleEntrySchema>
> = {
  entrySchema: planEntrySchema,
  toEntry: ({ fault, target }, timing) => ({ fault, clients: target === 'clients' ? 'all' : target, timing }),
  toPlanFields: ({ fault, clients }) => ({ fault, target: clients }),
  validate: () => [],

  scheduleSchema: scheduleEntrySchema,
  toEffect: ({ clients }) => stallEffect(clients),
  toScheduleFields: ({ fault, clients }) => ({ fault, clients: [...clients] }),

  describe: ({ clients }) => `stall ${CLIENT_LABELS[clients]}`,
  evidence: () => '',

  exploration: {
    takesEffectAtOnce: true,
    isOptIn: true,
    draw: ({ random }) => ({ target: pick(['clients', 'one', 'random'], random) }),
  },
  manualFaults: () => [],
};
