/** Schema of `verdict.json`: a run's verdict and the reasons for it. Every display of a verdict uses this data. */
import { z } from 'zod';
import { ONLINE_CHECKS } from '../../checkers/traits.ts';
import { CAVEAT_CAUSES, EXCUSE_CAUSES } from '../../checkers/caveats.ts';
import { UNKNOWN_CLASSES } from '../../checkers/conclusion.ts';
import { OUTCOME_KINDS } from '../../checkers/run/operation-table.ts';
import { FORMAT_VERSION } from './format.ts';

const explanationSchema = z.strictObject({
  pattern: z.string().describe('The kind of violation, such as stale read or lost write.'),
  sentences: z
    .array(z.string())
    .readonly()
    .describe('The story: what was wrong, and then what happened, in the order of time.'),
  topics: z
    .array(
      z.enum([
        'error',
        'finding',
        'status',
        'fault',
        'damage',
        'request',
        'log',
        'answer',
        'more',
        'code',
        'advice',
      ]),
    )
    .readonly()
    .optional()
    .describe('What each sentence is about. `damage` is a fault that undid data or interrupted a write.'),
  answer: z
    .strictObject({
      op: z.int().describe('The index of the invocation.'),
      f: z.string(),
      node: z.string().optional(),
      time: z.number().describe('The time of the completion in ns.'),
      text: z.string(),
    })
    .optional()
    .describe("The server's own answer to the failing operation, if it says more than the result."),
  logs: z
    .array(z.strictObject({ node: z.string(), time: z.number().describe('In ns.'), text: z.string() }))
    .readonly()
    .optional()
    .describe('Lines of the logs that are new at the time of the violation.'),
  figure: z
    .array(z.string())
    .readonly()
    .optional()
    .describe('The lines of a table that follows the sentences.'),
  context: z
    .array(
      z.strictObject({
        invoke: z.int().describe('The index of the invocation.'),
        complete: z.int().nullable().describe('The index of the completion, if the outcome is known.'),
        process: z.union([z.number(), z.string()]),
        description: z.string(),
        invoked: z.number().describe('The time of the invocation in ns.'),
        completed: z.number().nullable(),
        node: z.string().nullable(),
      }),
    )
    .readonly()
    .optional()
    .describe('The operations that the sentences cite, and that the counterexample lacks.'),
  sources: z
    .array(
      z.strictObject({
        op: z.int().describe('The index of the invocation.'),
        lines: z.array(z.string()).readonly().describe('The functions that ran for it, in brief.'),
        sentences: z.array(z.string()).readonly().describe('Those of the sentences that are about it.'),
      }),
    )
    .readonly()
    .optional()
    .describe("For a simulation of the user's code, the lines that served the cited operations."),
});

export type Explanation = Readonly<z.infer<typeof explanationSchema>>;

const verdictNameSchema = z.enum(['valid', 'invalid', 'unknown']);

const statusSchema = z.enum(['accepted', 'open']).describe('A run passes only if nothing is open.');
const findingReasonSchema = z.enum(['new', 'known', 'consequence', 'variant', 'expected', 'beside-expected']);
export type FindingReason = z.infer<typeof findingReasonSchema>;
const undecidedReasonSchema = z.enum([
  'no-verdict',
  'too-few-operations',
  'service-stopped',
  'allowed',
  'left-to-other-seeds',
  'beside-expected',
]);
export type UndecidedReason = z.infer<typeof undecidedReasonSchema>;

export const omissionSchema = z.strictObject({
  check: z.string(),
  part: z.string().optional().describe('The part of the check that was left out, unless all of it was.'),
  nodes: z.array(z.string()).readonly().optional().describe('The nodes that were left out, unless all were.'),
  stance: z.literal('scope'),
  cause: z.enum(EXCUSE_CAUSES),
  reason: z.string(),
  remedy: z.string().describe('How to turn the check on.'),
});
const scopeSchema = omissionSchema.extend({ cause: z.enum(CAVEAT_CAUSES), remedy: z.string().optional() });
const openCaveatSchema = scopeSchema.extend({
  stance: z.enum(['unchecked', 'doubt']).describe('Such a caveat makes its check unknown.'),
  remedy: z.string().describe('The setting or edit that decides.'),
});
/** `shape` has the fields that a campaign adds. */
export const caveatSchemaWith = <Shape extends z.ZodRawShape>(shape: Shape) =>
  z.union([scopeSchema.extend(shape), openCaveatSchema.extend(shape)]);
const caveatsSchema = z
  .array(z.union([scopeSchema, openCaveatSchema]))
  .readonly()
  .optional()
  .describe('What a pass does not cover.');
export const operationsSchema = z
  .array(
    z.strictObject({
      f: z.string(),
      node: z.string().nullable(),
      kind: z.enum(OUTCOME_KINDS),
      duringFault: z.boolean(),
      count: z.number().int(),
    }),
  )
  .readonly()
  .optional()
  .describe('The completed operations, by function, node, kind of outcome and overlap with a fault.');
const unknownClassSchema = z
  .enum(UNKNOWN_CLASSES)
  .optional()
  .describe(
    'Why it is unknown: a defect of the plan or a check, a doubt, suspect behavior of the system, chance, or an unchecked part.',
  );
const leftOutSchema = z
  .array(omissionSchema)
  .readonly()
  .optional()
  .describe('What an excuse kept from being checked.');

export const runVerdictSchema = z.strictObject({
  format: z.literal(FORMAT_VERSION).describe('Version of this format.'),
  plan: z.string().describe("The plan's name."),
  seed: z.number().int().describe('Determines the operations, faults, targets and times of the run.'),
  host: z.string(),
  started: z.iso.datetime().describe('When the run started.'),
  verdict: verdictNameSchema.describe('The worst result of all checks: invalid, then unknown, then valid.'),
  expect: z.enum(['valid', 'invalid']).describe('The verdict that the plan expects.'),
  met: z.boolean().describe('Whether the verdict is the expected one, or an unknown that the plan allows.'),
  interrupted: z.boolean().describe('Whether the run was ended early.'),
  seen: z
    .strictObject({
      checker: z.enum(ONLINE_CHECKS),
      key: z.string(),
      index: z.number().int().describe("Index of the operation's invocation, or of the status sample."),
      description: z.string(),
    })
    .nullable()
    .describe('The first violation found during the run, which ends the run.'),
  ops: z.number().int().describe('Client operations invoked.'),
  operations: operationsSchema,
  rate: z
    .number()
    .nullish()
    .describe('The planned rate in operations per second, or null if it is unlimited.'),
  checks: z.array(
    z.strictObject({
      checker: z.string(),
      verdict: verdictNameSchema,
      summary: z.string().describe('A one-line summary.'),
      compared: z
        .number()
        .nullish()
        .describe('How much a valid check compared. Null if it only measures, or watches for events.'),
      unknownClass: unknownClassSchema,
      malformedResult: z.number().optional().describe('Index of a result of the wrong type.'),
      caveats: caveatsSchema,
      warnings: z.array(z.string()).optional().describe('The caveats in words.'),
      leftOut: leftOutSchema,
      lacksOperations: z
        .literal(true)
        .optional()
        .describe('Set if it is unknown only because too few operations succeeded.'),
      followsCrash: z
        .literal(true)
        .optional()
        .describe('Set if a crash of a node in the same run can explain the violation.'),
      anomalies: z
        .array(
          z.strictObject({
            kind: z.string(),
            key: z.string().optional(),
            alias: z.string().optional(),
            summary: z.string(),
            stopsService: z.literal(true).optional(),
          }),
        )
        .readonly()
        .optional()
        .describe('One entry for each kind of violation, if the check distinguishes several.'),
      details: z.json().describe('Details that are specific to the checker.'),
    }),
  ),
  findings: z
    .array(
      z.strictObject({
        signature: z.string().describe('Identifies the finding across runs, as `CHECK: KIND`.'),
        summary: z.string(),
        status: statusSchema.optional(),
        reason: findingReasonSchema.optional(),
        known: z
          .literal(true)
          .optional()
          .describe('Set if `--known` lists the signature, or that in `follows`.'),
        follows: z.string().optional().describe('The known finding of which this one is a consequence.'),
        explanation: explanationSchema
          .optional()
          .describe("For a finding after the first, which the run's `explanation` describes."),
        wideEntries: z
          .array(z.string())
          .readonly()
          .optional()
          .describe('The entries of `--known` that match it without being its signature.'),
      }),
    )
    .optional()
    .describe('One entry for each kind of anomaly, log template, assertion, crash or stall.'),
  undecided: z
    .array(
      z.strictObject({
        checker: z.string(),
        summary: z.string(),
        status: statusSchema,
        reason: undecidedReasonSchema,
        unknownClass: unknownClassSchema,
        follows: z.string().optional().describe('The finding that stopped the service.'),
      }),
    )
    .optional()
    .describe('One entry for each check, or part of one, that has no verdict.'),
  caveats: caveatsSchema,
  leftOut: leftOutSchema,
  explanation: explanationSchema
    .nullable()
    .describe('An explanation of the violation, or null if none is available.'),
  environment: z
    .record(z.string(), z.string())
    .describe('The versions and the machine that produced the run.'),
  reproduce: z.array(z.string()).describe('Commands that reproduce the run, the most exact first.'),
  reproduced: z
    .boolean()
    .optional()
    .describe('Whether a second run showed the failure too. Absent if there was none.'),
});

export type RunVerdict = z.infer<typeof runVerdictSchema>;
