/** Schema of the `explore` section, which defines what varies from seed to seed. */
import { z } from 'zod';
import { faults, type FaultName } from '../../../nemesis/faults/index.ts';
import { faultDefinitions } from '../faults/index.ts';
import {
  MAX_CLIENTS,
  MAX_KEYS,
  MAX_LANES,
  MAX_WEIGHT,
  boundedIntegerSchema,
  duration,
  strictObjectSchema,
  optionValue,
  rate,
  fractionSchema,
  nonEmptyStringSchema,
} from '../fields/fields.ts';
import { MAX_NODES } from '../../hosts/topology.ts';
import { swarmFields } from './swarm-fields.ts';
import { durationRangeSchema, backgroundProbability } from './sim-fields.ts';

const FAULT_NAMES = Object.values(faults).flatMap(({ name }) =>
  faultDefinitions[name].exploration.isNeverDrawn !== true ? [name] : [],
) as [FaultName, ...FaultName[]];

/** Accepts a single value, a list to pick from, or a range that is sampled log-uniformly. */
function choiceSchema<T extends z.ZodType>(one: T, noun: string, described: string) {
  return z
    .union([
      one,
      z.array(one).min(1, { error: `at least one ${noun}` }),
      strictObjectSchema({ min: one, max: one }).describe('Sampled log-uniformly.'),
    ])
    .describe(described);
}

export const exploreSchema = strictObjectSchema({
  nodes: choiceSchema(boundedIntegerSchema(1, MAX_NODES), 'number of nodes', 'Number of nodes.').optional(),
  options: z
    .record(z.string(), choiceSchema(optionValue, 'value', 'Value of a system option.'), {
      error: 'a mapping of option names to values, lists or ranges',
    })
    .optional()
    .describe('System options to vary. Other options keep their value from the plan.'),
  clients: choiceSchema(
    boundedIntegerSchema(1, MAX_CLIENTS),
    'number of clients',
    'Number of clients.',
  ).optional(),
  rate: choiceSchema(rate, 'rate', 'Total operations per second.').optional(),
  keys: choiceSchema(boundedIntegerSchema(1, MAX_KEYS), 'number of keys', 'Number of keys.').optional(),
  ops: z
    .record(
      z.string(),
      choiceSchema(boundedIntegerSchema(0, MAX_WEIGHT), 'weight', 'Relative weight of an operation.'),
      {
        error: 'a mapping of operation names to weights, lists or ranges',
      },
    )
    .optional()
    .describe('Relative weights of the operations. By default all operations of the workload vary.'),
  opTimeout: choiceSchema(
    duration({ positive: true }),
    'duration',
    'Client timeout per operation.',
  ).optional(),
  time: choiceSchema(
    duration({ positive: true }),
    'duration',
    "Duration of a run. Defaults to the plan's `time`, which steering fits to a program.",
  ).optional(),
  sim: strictObjectSchema({
    latency: durationRangeSchema().optional().describe('Bounds on message latency across all seeds.'),
    fsync: durationRangeSchema().optional().describe('Bounds on fsync latency across all seeds.'),
    loss: choiceSchema(
      backgroundProbability,
      'probability',
      'Probability that a message is lost.',
    ).optional(),
    duplicate: choiceSchema(
      backgroundProbability,
      'probability',
      'Probability that a message is duplicated.',
    ).optional(),
    reorder: choiceSchema(
      backgroundProbability,
      'probability',
      'Probability that a message is overtaken by later ones.',
    ).optional(),
  })
    .optional()
    .describe('Network and disk behavior while no fault is active.'),
  faults: z
    .union([z.literal('all'), z.array(z.enum([...FAULT_NAMES, 'forget']))], {
      error: 'all, or a list of faults',
    })
    .optional()
    .describe(
      "Fault types to pick from, replacing the entries of `nemesis` other than procedures, actions and those with `on`. By default the plan's `nemesis` is kept, or all types are used if it is empty. For a program, the default is the types in `nemesis`. `forget` stands for partitions in that mode. `all` leaves out `move`, `dns` and `forget`.",
    ),
  ...swarmFields,
  lanes: choiceSchema(
    boundedIntegerSchema(0, MAX_LANES),
    'number of faults',
    'Number of independent fault schedules.',
  ).optional(),
  triggers: z
    .array(nonEmptyStringSchema('the name of a mark'), { error: 'a list of marks' })
    .optional()
    .describe('Marks that can trigger a generated fault instead of a timer. Defaults to none.'),
  actions: z
    .array(nonEmptyStringSchema('the name of an action'), { error: 'a list of actions' })
    .optional()
    .describe(
      'Actions that seeds with dense faults run at random times. Defaults to those of `system.actions` if the plan names no faults.',
    ),
  dense: z
    .boolean({ error: 'true or false' })
    .optional()
    .describe(
      'Whether seeds draw from all scenarios, with up to several faults a second. With `false`, a seed has only the faults of its lanes. Defaults to true.',
    ),
  realTime: z
    .boolean({ error: 'true or false' })
    .optional()
    .describe(
      'Runs the seeds of a program in real time, unless `--host` says otherwise. Suits high rates and races.',
    ),
  keepGoing: z
    .boolean({ error: 'true or false' })
    .optional()
    .describe(
      'Continues after a failing seed, like `--keep-going`, unless `--no-keep-going` is given. Suits a release with several bugs.',
    ),
  maxUnknown: fractionSchema({ min: 0, max: 1, expected: 'a fraction such as 20% or 0.2' })
    .optional()
    .describe('The share of seeds that may be unknown before the campaign is unknown. Defaults to 20%.'),
  coverage: z
    .boolean({ error: 'true or false' })
    .optional()
    .describe(
      'Whether to record which code the seeds reach. Defaults to true in lockstep. By default, a simulated program records only functions, and a module nothing.',
    ),
  finds: z
    .array(nonEmptyStringSchema('the name of a bug'), { error: 'a list of bugs' })
    .optional()
    .describe('Seeded bugs that this plan is designed to find. Listing a bug here does not enable it.'),
}).describe(
  'What `faultline explore` varies from seed to seed. A list is sampled uniformly, and a range log-uniformly. Omitted fields vary within default ranges.',
);
