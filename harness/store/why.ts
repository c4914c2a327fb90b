/** `why.json`: what `faultline why` found out about a run. Times are in ms since the start of the run. */
import { createHash } from 'node:crypto';
import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { causeSchema } from './cause.ts';
import { isSafeFile } from './run-files.ts';
import { storeJson } from './writer/files.ts';

export const WHY_FILE = 'why.json';

/** `failed` of `runs` showed the finding. Runs that decided nothing are in neither number. */
const tallySchema = z.object({ runs: z.int().min(0), failed: z.int().min(0) });

/** The runs that repeated the original until `at`, and drew the rest anew without starting further faults. */
const pointSchema = tallySchema.extend({ at: z.number() });

const eventSchema = z.object({
  at: z.number(),
  kind: z.enum(['fault', 'node', 'hold', 'operation', 'log']),
  node: z.string().optional(),
  text: z.string(),
});

/** A span of the original run, with what the run did in it. */
const spanSchema = z.object({
  /** In order of time. */
  events: z.array(eventSchema),
  /** The number of further events in the span. */
  omitted: z.int().min(0),
  /** The last events before it. */
  preceding: z.array(eventSchema).optional(),
});

const timelineSchema = spanSchema.extend({
  /** The end of the original run. */
  end: z.number(),
  /** If set, the plan fails sooner or later in any case, so only failures until this time were counted. */
  horizon: z.number().optional(),
  /** In order of time. */
  points: z.array(pointSchema),
  /**
   * All runs of `to` failed, and `from` is the last point at which significantly fewer did. Null if the runs show no such
   * pair. `events` are those of this interval.
   */
  interval: z.object({ from: pointSchema, to: pointSchema }).nullable(),
  /** Whether the time ran out before the interval was found or narrowed. */
  isCutShort: z.boolean().optional(),
  /** Earlier spans in which the failure became significantly more likely. */
  rises: z.array(spanSchema.extend({ from: pointSchema, to: pointSchema })).optional(),
});

const factorSchema = z.object({
  kind: z.enum(['fault', 'hold', 'setting', 'statement']),
  /** The same in every run with this cause, such as `fault: partition` or `statement: merge`. */
  id: z.string(),
  /** This occurrence, such as `partition n1-n2 at 1.2 s for 300 ms`. */
  name: z.string(),
  /** When a single fault or hold began. */
  at: z.number().optional(),
  /**
   * `necessary`: no run without it failed, and so many with it did that chance is not the reason. `unnecessary`: a run
   * without it failed. `undecided`: neither.
   */
  conclusion: z.enum(['necessary', 'unnecessary', 'undecided']),
  /** For an undecided fault: another that did not take place without it, so that those runs show nothing. */
  leadsTo: z.string().optional(),
  with: tallySchema,
  without: tallySchema,
});

const functionsSchema = z.object({
  /** The number of passing runs that were compared. */
  neighbours: z.int().min(0),
  /** The functions that ran in the failing run and in none of those. */
  only: z.array(
    z.object({
      name: z.string(),
      file: z.string(),
      /** When and where a program first entered it. */
      at: z.number().optional(),
      node: z.string().optional(),
    }),
  ),
});

const rareCodeSchema = z.object({
  name: z.string(),
  /** The file and line of the function's rarest block. */
  place: z.string().optional(),
  /** Whether that block is another than the function's entry. */
  isBranch: z.boolean(),
  /** How often it had run before the interval, on all nodes. */
  earlierRuns: z.int().min(0),
  /** Set if it had run too often to be counted. `earlierRuns` is then a lower bound. */
  isCommon: z.boolean().optional(),
  at: z.number(),
});

/** What a node did between the two statuses that broke an invariant. */
const brokenIntervalSchema = z.object({
  node: z.string(),
  from: z.number(),
  until: z.number(),
  /** `isCited` marks the fields that the violation names. */
  changes: z
    .array(z.object({ field: z.string(), from: z.string(), to: z.string(), isCited: z.boolean() }))
    .readonly(),
  /** The last of the `lineCount` lines that it printed. */
  lines: z.array(z.string()).readonly(),
  lineCount: z.int().min(0),
  /** The rarest first. Absent in real time, and empty for an interpreted program. */
  code: z.array(rareCodeSchema).readonly().optional(),
});

/** What happened between the operations that prove a wrong result. */
const proofIntervalSchema = spanSchema.extend({
  from: z.number(),
  until: z.number(),
  /** In order of invocation. `until` is absent if the run ended first. */
  operations: z
    .array(
      z.object({
        text: z.string(),
        node: z.string().optional(),
        from: z.number(),
        until: z.number().optional(),
      }),
    )
    .readonly(),
  /** The faults that were active at `from`. */
  faults: z.array(z.string()).readonly(),
  /** As for a broken invariant, but on all nodes, and followed by the common functions. */
  code: z.array(rareCodeSchema).readonly().optional(),
});

const whyReportSchema = z.object({
  format: z.literal(1),
  finding: z.object({ signature: z.string(), summary: z.string() }),
  isDeterministic: z.boolean(),
  /** The number of all runs, and of those that were unknown or showed only another finding of the same check. */
  runs: z.int().min(0),
  undecided: z.int().min(0),
  elapsedMs: z.number(),
  interrupted: z.boolean(),
  /** Present if the finding is a broken invariant of a program. */
  broken: brokenIntervalSchema.optional(),
  /** Present if the finding is a wrong result of a program, and its check cites operations. */
  proof: proofIntervalSchema.optional(),
  /** Present if a race or a timer is proven to cause the failure of a seed. */
  cause: causeSchema.optional(),
  /** Absent in real time. */
  timeline: timelineSchema.optional(),
  factors: z.array(factorSchema),
  /** Absent in real time, and without a passing run to compare with. */
  functions: functionsSchema.optional(),
  /** What could not be examined, and why. */
  notes: z.array(z.string()),
});

export type WhyReport = z.infer<typeof whyReportSchema>;
export type WhyAnswers = Partial<
  Pick<WhyReport, 'broken' | 'proof' | 'cause' | 'timeline' | 'factors' | 'functions'>
>;
export type BrokenInterval = z.infer<typeof brokenIntervalSchema>;
export type ProofInterval = z.infer<typeof proofIntervalSchema>;
export type FieldChange = BrokenInterval['changes'][number];
export type RareCode = z.infer<typeof rareCodeSchema>;
export type FailureTally = z.infer<typeof tallySchema>;
export type WhyPoint = z.infer<typeof pointSchema>;
export type WhyEvent = z.infer<typeof eventSchema>;
export type WhyTimeline = z.infer<typeof timelineSchema>;
export type WhySpan = z.infer<typeof spanSchema>;
export type WhyFunctions = z.infer<typeof functionsSchema>;
export type WhyFactor = z.infer<typeof factorSchema>;

/**
 * Splits the functions that only the failing run has. Those that first ran after the failure had become inevitable cannot
 * have made it so. The `later` ones are empty if the host does not record times.
 */
export function functionsByTime({
  functions,
  timeline,
}: Pick<WhyReport, 'functions' | 'timeline'>): Record<'earlier' | 'later', WhyFunctions['only']> {
  const failureOnlyFunctions = functions?.only ?? [];
  const isLater = ({ at = 0 }: (typeof failureOnlyFunctions)[number]): boolean =>
    at > (timeline?.interval?.to.at ?? Infinity);
  return {
    earlier: failureOnlyFunctions.filter((func) => !isLater(func)),
    later: failureOnlyFunctions.filter(isLater),
  };
}

/** Fewer failures in a row do not count as inevitable. */
export const MIN_INEVITABLE_RUNS = 5;

/** Returns the runs that were drawn anew from the start, if no interval was found because nearly all of them failed. */
export function failingStartOf(timeline: WhyTimeline | undefined): WhyPoint | undefined {
  const [start] = timeline?.interval === null ? timeline.points : [];
  return start?.at === 0 && start.runs >= MIN_INEVITABLE_RUNS && start.failed >= start.runs * 0.75
    ? start
    : undefined;
}

/** Returns whether the runs support any statement. */
export function isDecided({ cause, broken, proof, timeline, factors }: WhyReport): boolean {
  const start = failingStartOf(timeline);
  return (
    Boolean((broken ?? proof)?.code?.length) ||
    cause !== undefined ||
    Boolean(timeline?.interval) ||
    (start !== undefined && start.failed === start.runs) ||
    factors.some(({ conclusion }) => conclusion !== 'undecided')
  );
}

/** Returns the name of the file that keeps a finding's report once `why.json` is about another finding. */
export const earlierWhyFile = (signature: string): string =>
  `why-${createHash('sha256').update(signature).digest('hex').slice(0, 8)}.json`;

/**
 * `why.json` always gets the latest report, because scripts read it after the command. An interrupted analysis does not
 * replace a complete one of its finding. Returns whether it was saved. Throws file system errors.
 */
export function saveWhy(folder: string, report: WhyReport): boolean {
  const { signature } = report.finding;
  if (report.interrupted && readWhy(folder, signature)?.interrupted === false) return false;
  const write = (name: string, saved: WhyReport): void => storeJson(join(folder, name), saved);
  const previous = readWhy(folder);
  if (previous !== undefined && previous.finding.signature !== signature)
    write(earlierWhyFile(previous.finding.signature), previous);
  write(WHY_FILE, report);
  rmSync(join(folder, earlierWhyFile(signature)), { force: true });
  return true;
}

/** Returns the report of the finding with this signature, or without one the latest. Undefined if it is missing or damaged. */
export function readWhy(folder: string, signature?: string): WhyReport | undefined {
  const latest = readReport(folder, WHY_FILE);
  return signature === undefined || latest?.finding.signature === signature
    ? latest
    : readReport(folder, earlierWhyFile(signature));
}

function readReport(folder: string, name: string): WhyReport | undefined {
  const file = join(folder, name);
  try {
    return isSafeFile(folder, file)
      ? whyReportSchema.parse(JSON.parse(readFileSync(file, 'utf8')))
      : undefined;
  } catch {
    return undefined;
  }
}
