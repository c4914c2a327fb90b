/** Schema for reading the report of a campaign from a file. */
import { z } from 'zod';
import { codeReportSchema } from '../../store/coverage/code-report.ts';
import { FORMAT_VERSION } from '../../store/format.ts';
import { RESTART_KINDS } from './history/disruptions.ts';
import { RELATION_REASONS } from './failures.ts';
import type { CampaignReport } from './report.ts';
import { searchedTestSchema, selectionSchema } from './searched-tests.ts';
import { traitReportSchema } from './traits/trait-report.ts';
import { searchedStatesSchema } from './searched-states.ts';
import { caveatSchemaWith, operationsSchema, omissionSchema } from '../../store/verdict.ts';

const wholeNumber = z.number().int().min(0);
const groupSchema = z.object({
  checker: z.string(),
  kind: z.string(),
  test: z.string().optional(),
  subtest: z.string().optional(),
  place: z.string().optional(),
  aliases: z.array(z.string()).readonly().optional(),
  wideEntries: z.array(z.string()).readonly().optional(),
  cause: z.string().optional(),
  mayShareCauseWith: z.object({ signature: z.string(), reason: z.enum(RELATION_REASONS) }).optional(),
  repeat: z.string().optional(),
  excerpt: z.array(z.string()).readonly().optional(),
  summary: z.string(),
  count: wholeNumber,
  failures: z
    .array(
      z.object({
        seed: wholeNumber,
        selection: selectionSchema.optional(),
        plan: z.string().optional(),
        folder: z.string().optional(),
        output: z.string().optional(),
        scenarios: z.array(z.string()).readonly().optional(),
        variants: z.array(z.string()).readonly().optional(),
        withoutRestart: z.string().optional(),
        withoutPowerLoss: z.string().optional(),
        restart: z.enum(RESTART_KINDS).optional(),
      }),
    )
    .readonly(),
});

export const campaignReportSchema = z.object({
  format: z.literal(FORMAT_VERSION),
  faultline: z.string().nullable(),
  // Restrict the plan's name, because `merge` creates a folder of that name.
  plan: z.string().regex(/^[A-Za-z0-9\u00aa-\uffff][\w.\u00aa-\uffff-]*$/),
  file: z.string(),
  expect: z.enum(['valid', 'invalid']),
  expectedFindings: z.array(z.string()).readonly().optional(),
  maxUnknown: z.number().min(0).max(1).optional(),
  caveats: z.array(caveatSchemaWith({ seeds: wholeNumber.optional() })).readonly(),
  leftOut: z
    .array(omissionSchema.extend({ seeds: wholeNumber }))
    .readonly()
    .optional(),
  uncheckedInvariants: z
    .array(z.object({ name: z.string(), fields: z.array(z.string()).readonly() }))
    .readonly()
    .optional(),
  system: z.string().optional(),
  host: z.string(),
  first: wholeNumber,
  steered: z.boolean(),
  interrupted: z.boolean(),
  jobs: wholeNumber,
  tally: z.object({
    seeds: wholeNumber,
    valid: wholeNumber,
    invalid: wholeNumber,
    unknown: wholeNumber,
    crashed: wholeNumber,
    hung: wholeNumber,
    known: wholeNumber.optional(),
    skipped: wholeNumber.optional(),
    omitted: wholeNumber.optional(),
    defective: wholeNumber.optional(),
    doubtful: wholeNumber.optional(),
    faultless: wholeNumber.optional(),
    offTarget: wholeNumber.optional(),
    partlyRead: wholeNumber.optional(),
    ops: wholeNumber,
    virtual: z.number(),
    events: wholeNumber,
    operations: operationsSchema,
  }),
  elapsed: z.number(),
  seedsPerSecond: z.number(),
  virtualPerWall: z.number(),
  peakMemory: z.number(),
  marks: z
    .array(
      z.object({ mark: z.string(), about: z.string().optional(), hits: wholeNumber, seeds: wholeNumber }),
    )
    .readonly(),
  code: codeReportSchema.optional(),
  met: z
    .array(
      z.object({
        kind: z.enum(['fault', 'faults', 'value']),
        name: z.string(),
        seeds: wholeNumber,
        reach: z.string(),
      }),
    )
    .readonly(),
  situations: z
    .array(z.object({ name: z.string(), seeds: wholeNumber, gap: z.string(), advice: z.string() }))
    .readonly()
    .optional(),
  bestAddition: z.string().optional(),
  lacksSpareNode: z.boolean().optional(),
  mayLimitOutages: z.boolean().optional(),
  drawsLastingFaults: z.boolean().optional(),
  suggestedFaults: z.array(z.string()).readonly().optional(),
  exposure: z
    .object({
      leaderChanges: wholeNumber.optional(),
      restarts: wholeNumber,
      requests: z.array(z.string()).readonly(),
      fileOperations: z.array(z.string()).readonly(),
      tornWrites: wholeNumber.optional(),
      lastingRounds: wholeNumber.optional(),
      steps: z
        .array(
          z.object({
            procedure: z.string(),
            name: z.string(),
            ms: z.number(),
            faults: z.array(z.string()).readonly(),
          }),
        )
        .readonly()
        .optional(),
      procedures: z
        .array(
          z.object({
            name: z.string(),
            completed: wholeNumber,
            gaveUp: wholeNumber,
            unservedAfterCompleting: wholeNumber,
            unservedAfterGivingUp: wholeNumber,
            refusal: z.string().nullable(),
            downtime: z.number(),
            downtimeWithFaults: z.number(),
          }),
        )
        .readonly()
        .optional(),
      outages: z
        .array(z.object({ fault: z.string(), ms: z.number(), seed: z.number().optional() }))
        .readonly()
        .optional(),
    })
    .optional(),
  cost: z
    .object({
      faults: wholeNumber,
      shares: z.object({ starting: z.number(), faults: z.number(), ending: z.number() }),
      cpuMs: z.number().optional(),
      faultsPerCpuMinute: z.number().optional(),
    })
    .optional(),
  pace: z
    .object({
      election: z.number().optional(),
      recovery: z.number().optional(),
      scale: z.number(),
      times: z.array(z.number()).readonly().optional(),
    })
    .optional(),
  mutators: z
    .array(
      z.object({
        name: z.string(),
        seeds: wholeNumber,
        gain: z.number(),
        cost: z.number(),
        findings: wholeNumber.optional(),
      }),
    )
    .readonly()
    .optional(),
  reach: z
    .array(z.object({ mark: z.string(), by: z.string().optional(), seeds: wholeNumber, tried: wholeNumber }))
    .readonly()
    .optional(),
  unknowns: z.array(groupSchema).readonly(),
  failures: z.array(groupSchema).readonly(),
  known: z.array(groupSchema).readonly().optional(),
  recorded: z
    .array(
      z.object({
        seed: wholeNumber,
        signature: z.string().optional(),
        folder: z.string(),
        verdict: z.enum(['valid', 'invalid', 'unknown']),
        confirmed: z.boolean(),
        reproduced: z.boolean().optional(),
        needsCopy: z.boolean().optional(),
      }),
    )
    .readonly(),
  traits: traitReportSchema.optional(),
  tests: z
    .object({
      command: z.enum(['exec', 'go-test']),
      folder: z.string(),
      total: wholeNumber.optional(),
      states: searchedStatesSchema.optional(),
      searched: z.array(searchedTestSchema).readonly().optional(),
      gap: z.string().optional(),
      notes: z.array(z.string()).readonly(),
      holdNotes: z.array(z.string()).readonly(),
      overdue: z.string().optional(),
      optionError: z.string().optional(),
      doubt: z.string().optional(),
      finalRunProblem: z.string().optional(),
    })
    .optional(),
  earlier: z
    .object({
      findings: z
        .array(
          z.object({
            signature: z.string(),
            status: z.enum(['remains', 'not seen', 'unknown']),
            reruns: wholeNumber,
          }),
        )
        .readonly(),
      parents: z.object({ rerun: wholeNumber, kept: wholeNumber }),
    })
    .optional(),
  mixedShards: z.string().optional(),
  missingShards: z.array(z.string()).readonly().optional(),
}) satisfies z.ZodType<CampaignReport>;
