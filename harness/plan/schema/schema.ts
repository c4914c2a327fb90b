/**
 * The plan schema: fields, types, units, ranges and defaults. Checks that depend on the available systems and workloads
 * are in the second validation pass.
 */
import { z } from 'zod';
import { CHECKER_NAMES } from '../../../checkers/catalogue.ts';
import { GUARD_KINDS } from '../../../checkers/leases/guard.ts';
import { DELIVERY_GUARANTEES } from '../../../checkers/streams/stream.ts';
import { REQUESTABLE_LEVELS } from '../../../checkers/transactions/levels.ts';
import { commandLineSchema } from '../system/command-line.ts';
import { scheduleEntrySchema, nemesisEntrySchema } from '../faults/index.ts';
import { programFields } from '../system/fields/fields.ts';
import { branchesSchema } from './branches-field.ts';
import { calmPeriodsSchema, calmSchema } from './calm-fields.ts';
import { burstSchema, roundsSchema, scenariosSchema, weightsSchema } from './rounds-field.ts';
import { startupSchema } from './startup-field.ts';
import { inheritSchema } from './inherit-field.ts';
import { holdsSchema, spinLoopsSchema } from './holds-field.ts';
import { exploreSchema } from './explore-fields.ts';
import {
  MAX_CLIENTS,
  MAX_KEYS,
  MAX_ENTRIES,
  boundedIntegerSchema,
  duration,
  strictObjectSchema,
  oneOrMore,
  optionValue,
  rate,
  regularExpression,
  fractionSchema,
  nonEmptyStringSchema,
} from '../fields/fields.ts';
import { MAX_NODES } from '../../hosts/topology.ts';
import { networkSchema } from './network-fields.ts';
import { operationSchema } from './operation-fields.ts';
import { MAX_CPUS } from '../../../tracer/index.ts';
import { HOST_NAMES } from '../../hosts/registry.ts';
import { customFunctionsSchema } from './own-fields.ts';
import { simSchema } from './sim-fields.ts';
import { DATE_FORMS, parseStartDate } from '../fields/start-date.ts';
import { MAX_COPIES, requestListSchema } from '../requests/fields.ts';

const MAX_OPS = 1_000_000_000;
const MAX_SEED = 2 ** 32 - 1;
const NAME_PATTERN = /^[\p{L}\p{N}][\p{L}\p{M}\p{N}._-]{0,99}$/u;
/** File systems allow 255 bytes, and some files add to the name. */
const MAX_NAME_BYTES = 200;
const PLAN_NAME_ERROR_TEXT = 'a name made of letters, digits, ".", "_" and "-"';
/** Names reserved in the results directory. */
const RESERVED_NAMES = ['latest', 'README.md'];

/** Defaults that the second validation pass needs before the plan is resolved. */
export const DEFAULTS = { time: '30s', clients: 10, rate: 500, opTimeout: 1000 } as const;

/** Returns whether `name` is valid as a plan name, which is also used as a directory name. */
export function isPlanName(name: string): boolean {
  return (
    NAME_PATTERN.test(name) && Buffer.byteLength(name) <= MAX_NAME_BYTES && !RESERVED_NAMES.includes(name)
  );
}

/** A check name, or `{ transactions: LEVEL }`, which also sets the isolation level. */
const checkEntrySchema = z.union([
  z.enum(CHECKER_NAMES),
  strictObjectSchema({ transactions: z.enum(REQUESTABLE_LEVELS).describe('The required isolation level.') }),
]);

const seedSchemaFor = (purpose: string) =>
  boundedIntegerSchema(0, MAX_SEED).optional().describe(`Seed for ${purpose}.`);

const SIGNATURE_ERROR_TEXT = "a signature in quotes, such as 'set: lost element'";

export const planSchema = strictObjectSchema({
  extends: oneOrMore('a file or built-in plan')
    .optional()
    .describe(
      'Files, relative to the plan, or built-in plans from which this plan inherits the fields that it lacks.',
    ),
  name: z
    .string({ error: PLAN_NAME_ERROR_TEXT })
    // The patterns of a JSON Schema cannot rely on Unicode properties.
    .regex(/^[A-Za-z0-9\u00aa-\uffff][\w.\u00aa-\uffff-]*$/, { error: PLAN_NAME_ERROR_TEXT })
    .refine(isPlanName, { error: PLAN_NAME_ERROR_TEXT })
    .optional()
    .describe('Plan name, also used as the directory for its runs. Defaults to the file name.'),
  system: strictObjectSchema({
    name: nonEmptyStringSchema('the name of a system')
      .optional()
      .describe(
        'A built-in system (`faultline list systems`), or the path of your own module relative to the plan, such as `./system`. With `command`, it is only a display name.',
      ),
    nodes: boundedIntegerSchema(1, MAX_NODES)
      .optional()
      .describe('Number of nodes. The default depends on the system.'),
    tolerates: boundedIntegerSchema(0, MAX_NODES)
      .optional()
      .describe(
        'How many nodes may be faulty at once while the others must serve [writes](outages.md#what-a-system-tolerates). Defaults to what a built-in system declares, or else to a minority of each kind.',
      ),
    bugs: z
      .array(nonEmptyStringSchema('the name of a bug'), { error: 'a list of bugs' })
      .prefault([])
      .describe('Seeded bugs to enable (`faultline list bugs`).'),
    options: z
      .record(z.string(), optionValue, { error: 'a mapping of options' })
      .prefault({})
      .describe('System-specific options.'),
    args: commandLineSchema
      .optional()
      .describe('Extra arguments for an external program, such as `--verbose`.'),
    program: nonEmptyStringSchema('the path of a program')
      .optional()
      .describe(
        'Executable to run instead of the installed one or the first word of `command`, relative to the plan. Only for systems that are external programs.',
      ),
    bin: nonEmptyStringSchema('a folder')
      .optional()
      .describe(
        'Folder that holds the executables of the release to test, or an installation prefix such as a conda environment. Relative to the plan. Replaces the lookup in PATH.',
      ),
    ...programFields,
  }).describe('The system under test.'),
  host: z
    .enum(HOST_NAMES)
    .optional()
    .describe(
      "Where the nodes run. Defaults to `process` for JavaScript systems, `stdio` for Maelstrom nodes, and `netns` for other programs (`proxies` or `lockstep` if `netns` cannot inject the plan's faults on this machine).",
    ),
  sim: simSchema,
  network: networkSchema,
  workload: strictObjectSchema({
    name: nonEmptyStringSchema('the name of a workload')
      .optional()
      .describe(
        'A built-in workload (`faultline list workloads`), or the path of your own module relative to the plan, such as `./workload.js`. Required unless `model` or `requests` is given.',
      ),
    model: nonEmptyStringSchema('the name of a model')
      .optional()
      .describe('Model for a workload defined in the plan (`faultline list models`). Replaces `name`.'),
    functions: customFunctionsSchema
      .optional()
      .describe('The operations of `model` that clients invoke. Defaults to all.'),
    requests: requestListSchema,
    copies: boundedIntegerSchema(0, MAX_COPIES)
      .refine((copies) => copies === 0 || copies >= 3, { error: '0, or at least 3' })
      .optional()
      .describe(
        'For `requests`: each write also gets a [burst](requests.md#bursts) of this many copies. `explore` sets it to 32, and 0 turns bursts off.',
      ),
    clients: boundedIntegerSchema(1, MAX_CLIENTS)
      .optional()
      .describe('Number of concurrent clients. Defaults to 10, or to the number used in `operations`.'),
    rate: rate
      .optional()
      .describe(
        'Total rate across all clients, or `max` for no limit. Defaults to 500/s, 80/s for `gfs-snapshot`, or `max` for `requests`.',
      ),
    burst: burstSchema.optional().describe('Periods with another rate of operations.'),
    keys: boundedIntegerSchema(1, MAX_KEYS)
      .optional()
      .describe('Number of keys. The default depends on the workload.'),
    ops: weightsSchema
      .optional()
      .describe(
        'Relative weight of each operation. Operations that are not listed are never invoked. The default depends on the workload.',
      ),
    opTimeout: duration({ positive: true })
      .optional()
      .describe(
        'Client timeout per operation. Defaults to 1s, 5s for `gfs-snapshot`, or 20s for `requests`.',
      ),
    route: z
      .enum(['sticky', 'any'])
      .optional()
      .describe(
        'With `any`, each operation goes to a [random node](programs.md#resending-and-routing), as behind a load balancer. Defaults to `sticky`: a client stays with a node that serves it.',
      ),
    resend: z
      .boolean({ error: 'true or false' })
      .optional()
      .describe(
        'Whether clients [repeat a write](programs.md#resending-and-routing) until its outcome is known, and sometimes after a success. The system must apply it only once.',
      ),
    txnLength: boundedIntegerSchema(1, 100)
      .optional()
      .describe('Maximum number of steps in a generated transaction. Defaults to 4.'),
    writesPerKey: boundedIntegerSchema(1, 10_000)
      .optional()
      .describe(
        'Number of writes after which transactions or `kafka` move to a new key. Defaults to 32, or 16 for Maelstrom workloads.',
      ),
    openAhead: boundedIntegerSchema(1, 1_000_000)
      .optional()
      .describe(
        'For `watch`: streams start in the future, up to this many positions after the newest change.',
      ),
    operations: z
      .array(operationSchema, { error: 'a list of operations' })
      .optional()
      .describe('An explicit list of timed operations that replaces generated ones.'),
  }).describe('The operations that clients invoke.'),
  nemesis: z
    .array(nemesisEntrySchema, { error: 'a list of faults' })
    .max(MAX_ENTRIES, { error: `at most ${MAX_ENTRIES} faults` })
    .prefault([])
    .describe('Faults to inject. Each entry has its own timer, so faults can overlap.'),
  schedule: z
    .array(scheduleEntrySchema, { error: 'a list of faults with their times' })
    .optional()
    .describe('Faults at exact times on exact nodes and links. Replaces `nemesis`.'),
  startup: startupSchema.optional(),
  rounds: roundsSchema.optional(),
  time: duration({ positive: true })
    .prefault(DEFAULTS.time)
    .describe('Duration of the workload and fault injection. For `requests`, a limit that defaults to 1h.'),
  settle: duration({ positive: true })
    .optional()
    .describe(
      'Time allowed, after all faults are healed, for the final reads to succeed and show all writes. Defaults to 15s, or 90s for `acked-queue`; [some waits are longer](plan.md#settle).',
    ),
  seed: boundedIntegerSchema(0, MAX_SEED)
    .optional()
    .describe('Seed for operations, faults, targets and times. Random by default.'),
  seeds: strictObjectSchema({
    workload: seedSchemaFor('operations and clients'),
    faults: seedSchemaFor('faults and their targets and times'),
    network: seedSchemaFor('latency and message loss on the `sim` host'),
    disks: seedSchemaFor('fsync latency and the data that survives a crash on the `sim` host'),
    nodes: seedSchemaFor('random numbers used by the nodes'),
  })
    .prefault({})
    .describe('Overrides `seed` for one source of randomness while the others stay fixed.'),
  branches: branchesSchema.optional(),
  checks: z
    .array(checkEntrySchema, { error: 'a list of checks' })
    .min(1, { error: 'at least one check' })
    .optional()
    .describe(
      'Properties to check. The default depends on the workload. `{ transactions: LEVEL }` also sets `isolation`.',
    ),
  checkTimeout: duration({ positive: true })
    .optional()
    .describe(
      'Time limit for checking the history, after which the verdict is unknown. Defaults to 2m, or 2m per 256 MB of a history that is checked in segments.',
    ),
  isolation: z
    .enum(REQUESTABLE_LEVELS)
    .optional()
    .describe(
      'Required isolation level. Adds the `transactions` check, which defaults to `strict-serializable`.',
    ),
  calm: calmSchema.optional(),
  calmPeriods: calmPeriodsSchema.optional(),
  traceStatus: z
    .boolean({ error: 'true or false' })
    .optional()
    .describe("Records each node's role and status in the history every second."),
  traceFiles: z
    .boolean({ error: 'true or false' })
    .optional()
    .describe(
      "Records the file operations of a program's nodes in the run folder, even if no fault needs the disk.",
    ),
  traceSends: z
    .boolean({ error: 'true or false' })
    .optional()
    .describe('Records the kinds of send between nodes on `lockstep`, even if no fault waits for one.'),
  scenarios: scenariosSchema
    .optional()
    .describe('A label: the scenarios from which `explore` generated this plan.'),
  unsyncedStartup: z
    .boolean({ error: 'true or false' })
    .optional()
    .describe(
      'Lets a power loss undo what a program wrote during start-up and `prepare` and never synced. `explore` sets it in some seeds, unless it is `false`.',
    ),
  fromCopy: z
    .boolean({ error: 'true or false' })
    .optional()
    .describe(
      "Sets up a program's cluster once, shuts it down, and starts each run from a copy of its data folders. By default, `explore` [decides for each seed](exploring.md#copies-of-a-prepared-cluster).",
    ),
  privateLocalhost: z
    .boolean({ error: 'true or false' })
    .optional()
    .describe(
      "On `lockstep` and `netns`, keeps clients and probes away from a node's localhost, where a start script may set its server up.",
    ),
  cpus: boundedIntegerSchema(1, MAX_CPUS)
    .optional()
    .describe(
      'The number of processors that programs see. Needs lockstep, and selects it if no host is given. By default, the seed picks 1, 2 or 4.',
    ),
  date: z
    .string({ error: DATE_FORMS })
    .refine((text) => parseStartDate(text) !== undefined, { error: DATE_FORMS })
    .optional()
    .describe(
      'The date at which the clock of programs starts: `today`, or a date with an optional time, in UTC by default. Needs lockstep, and selects it if no host is given. The default is 2030-01-01T00:00:00Z.',
    ),
  maxSteps: boundedIntegerSchema(1, Number.MAX_SAFE_INTEGER)
    .optional()
    .describe(
      'Ends the workload and the faults early once the nodes have run this many steps in lockstep. `explore` sets it from the steps of earlier seeds.',
    ),
  enoughAfter: duration({ positive: true })
    .optional()
    .describe(
      'In virtual time, ends the workload and the faults once a write that began after this time succeeds and no key is still failing, or an outage exceeds `require.outage`. `explore` sets it for [lasting faults](outages.md#searching-for-outages).',
    ),
  holds: holdsSchema.optional(),
  spinLoops: spinLoopsSchema.optional(),
  inherit: inheritSchema.optional(),
  shareFiles: z
    .boolean({ error: 'true or false' })
    .optional()
    .describe(
      'Lets the nodes change your real files, as `--share-files` does. It has no effect on `sim`, or on a replay that can protect them.',
    ),
  durableAfter: duration({ positive: true })
    .optional()
    .describe(
      'For the checks `set` and `set-full`: an element may be lost if it was acknowledged less than this long before a crash or power loss.',
    ),
  staleness: duration()
    .optional()
    .describe(
      'For the checks `regular-register` and `regular-set`: a read may miss a write for this long after its acknowledgement.',
    ),
  delivery: z
    .enum(DELIVERY_GUARANTEES)
    .optional()
    .describe(
      'For the check `watch`: streams may repeat events (`at-least-once`) or skip changes that were overwritten (`latest`). Defaults to `exactly-once`.',
    ),
  guard: z
    .enum(GUARD_KINDS)
    .optional()
    .describe(
      'For the check `lease`: holders also update a shared resource, which must lose no update. With `token`, the resource refuses old tokens.',
    ),
  logPattern: regularExpression
    .optional()
    .describe(
      "Regular expression that no line of a node's log may match. Adds the `log-pattern` check, which looks for panics by default.",
    ),
  require: strictObjectSchema({
    okOps: boundedIntegerSchema(1, MAX_OPS)
      .prefault(1)
      .describe('Minimum number of successful operations, excluding the final reads.'),
    faults: z
      .enum(['each', 'some'])
      .optional()
      .describe(
        'Whether every `nemesis` entry must take effect (`each`, the default) or at least one (`some`).',
      ),
    marks: z
      .array(nonEmptyStringSchema('the name of a mark'), { error: 'a list of marks' })
      .min(1, { error: 'at least one mark' })
      .optional()
      .describe('Marks that some node must reach (`faultline list marks`).'),
    comparisons: z
      .literal([true, false, 'own'], { error: 'true, false or own' })
      .optional()
      .describe(
        "Whether a JavaScript system's invariants must find statuses to compare, and a service's built-in servers must get requests. `own` exempts the rules of consensus, and is the default unless `checks` lists `invariants`.",
      ),
    messagesPerOp: z
      .number({ error: 'a number such as 30' })
      .positive({ error: 'a number above 0' })
      .optional()
      .describe('Maximum average number of messages between nodes per client operation.'),
    stable: strictObjectSchema({
      p50: duration({ positive: true }).optional().describe('Limit for the median element.'),
      max: duration({ positive: true }).optional().describe('Limit for the slowest element.'),
    })
      .optional()
      .describe('Maximum time until an element added to a set is visible on all nodes.'),
    availability: fractionSchema({ min: 0, max: 1, expected: 'a fraction such as 99.9% or 0.999' })
      .optional()
      .describe('Minimum fraction of operations that must succeed.'),
    outage: duration({ positive: true })
      .optional()
      .describe(
        'Longest time for which the system, or one key, may serve no write under faults that it tolerates. With it, `explore` also draws faults that last.',
      ),
  })
    .prefault({})
    .describe(
      'Requirements for a pass. Missing `okOps`, `faults` or `marks` makes the verdict `unknown`; missing one of the other goals makes it `invalid`.',
    ),
  expect: z
    .union(
      [
        z.enum(['valid', 'invalid']),
        z
          .array(z.string().regex(/^[^:]+: ./, { error: SIGNATURE_ERROR_TEXT }))
          .min(1, { error: SIGNATURE_ERROR_TEXT }),
      ],
      {
        error: `valid, invalid, or a list with ${SIGNATURE_ERROR_TEXT}`,
      },
    )
    .prefault('valid')
    .describe(
      'The verdict that counts as a pass, or the signatures of the expected findings. A bare `invalid` is not met by a crash alone.',
    ),
  onUnknown: z
    .enum(['fail', 'pass'])
    .optional()
    .describe('Whether an inconclusive run fails (the default) or passes.'),
  onViolation: z
    .enum(['stop', 'continue'])
    .prefault('stop')
    .describe('Whether the run stops or continues when a violation is found.'),
  explore: exploreSchema.optional(),
}).describe('A Faultline plan: the system under test, a workload, faults and the expected verdict.');

/** A plan that passed schema validation but has not been checked against the catalogue. */
export type SchemaValidPlan = z.output<typeof planSchema>;
export type SchemaValidExploration = z.output<typeof exploreSchema>;
