/**
 * The record that a finished shard writes for `faultline merge`: `<out>/shards/<campaign>-3-of-8.json`. Its paths are
 * relative to `<out>`, so that the folder can be moved or uploaded as a whole.
 */
import { createHash } from 'node:crypto';
import { readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { z } from 'zod';
import { campaignReportSchema } from '../report/report-schema.ts';
import { packageVersion } from '../../run/plan/environment.ts';
import { makeFolder } from '../../../platform/os/make-folder.ts';
import { migrateShard } from '../../migrations/campaigns.ts';
import { FORMAT_VERSION } from '../../store/format.ts';
import { unsafeFileReason } from '../../store/run-files.ts';
import { runVerdictSchema } from '../../store/verdict.ts';
import { storeJson } from '../../store/writer/files.ts';

const SHARDS_FOLDER = 'shards';

const campaignSchema = z.object({
  command: z.enum(['run', 'explore', 'exec', 'go-test']),
  faultline: z.string(),
  of: z.number().int().min(1),
  /** For tests, the command or package, with the digest of its sources if it compiles them. */
  plans: z.array(z.object({ name: z.string(), seed: z.number(), text: z.string() })),
  /** Options that decide what is run. */
  options: z.record(z.string(), z.json()),
});

const runSchema = z.object({
  file: z.string(),
  plan: z.string(),
  seed: z.number(),
  round: z.number(),
  wasRun: z.boolean(),
  seconds: z.number(),
  folder: z.string().optional(),
  verdict: runVerdictSchema.optional(),
  failure: z.string().optional(),
});

const recordSchema = z
  .object({
    format: z.literal(FORMAT_VERSION),
    campaign: campaignSchema,
    shard: z.number().int().min(1),
    started: z.iso.datetime(),
    interrupted: z.boolean(),
    runs: z.array(runSchema).optional(),
    exploration: campaignReportSchema.optional(),
    /** The folder of the shard's own campaign. */
    folder: z.string().optional(),
    /** Digests of the files that the runs have read. Only the tracer records them. */
    inputs: z.record(z.string(), z.string()).optional(),
  })
  .refine(
    ({ campaign, runs, exploration }) => (campaign.command === 'run' ? runs : exploration) !== undefined,
    'it has no results',
  );

/** Everything that must match for shards to belong to the same campaign. */
export type ShardIdentity = z.infer<typeof campaignSchema>;
export type ShardRun = z.infer<typeof runSchema>;
export type ShardRecord = z.infer<typeof recordSchema>;

export interface FoundRecord {
  readonly file: string;
  /** Current location of the shard's `<out>` folder. */
  readonly out: string;
  readonly record: ShardRecord;
}

export function addFaultlineVersion(campaign: Omit<ShardIdentity, 'faultline'>): ShardIdentity {
  return { ...campaign, faultline: packageVersion() };
}

/** Returns the file's path. Throws file system errors, e.g. on a full disk. */
export function saveShard(resultsFolder: string, record: Omit<ShardRecord, 'format'>): string {
  const { campaign, shard } = record;
  makeFolder(join(resultsFolder, SHARDS_FOLDER));
  const name = `${campaign.command}-${digest(JSON.stringify(campaign)).slice(0, 8)}-${shard}-of-${campaign.of}.json`;
  const file = join(resultsFolder, SHARDS_FOLDER, name);
  storeJson(file, { format: FORMAT_VERSION, ...record });
  return file;
}

/** Search depth for shard records. CI servers unpack each artifact into its own folder. */
const SEARCH_DEPTH = 3;

export type RecordOrProblem = FoundRecord | { readonly file: string; readonly problem: string };

/** Finds shard records in a folder and its subfolders. Throws if the folder does not exist. */
export function findShards(folder: string, depth = SEARCH_DEPTH): readonly RecordOrProblem[] {
  const entries = readdirSync(folder, { withFileTypes: true });
  return entries
    .filter((entry) => entry.isDirectory())
    .flatMap(({ name }) => {
      const path = join(folder, name);
      if (name === SHARDS_FOLDER) {
        const found = readdirSync(path).filter((file) => /-\d+-of-\d+\.json$/.test(file));
        if (found.length > 0) return found.sort().map((file) => readRecord(join(path, file), folder));
      }
      return depth > 0 ? findShards(path, depth - 1) : [];
    });
}

function readRecord(file: string, resultsFolder: string): RecordOrProblem {
  const unsafe = unsafeFileReason(resultsFolder, file);
  if (unsafe !== undefined) return { file, problem: `it ${unsafe}` };
  try {
    const read = recordSchema.safeParse(migrateShard(JSON.parse(readFileSync(file, 'utf8'))));
    if (read.success) return { file, out: resultsFolder, record: read.data };
    const [issue] = read.error.issues;
    return {
      file,
      problem: `not a shard record that this version can read: ${issue!.path.join('.')}: ${issue!.message}`,
    };
  } catch (error) {
    return { file, problem: error instanceof Error ? error.message : String(error) };
  }
}

export function isSameCampaign(a: ShardIdentity, b: ShardIdentity): boolean {
  return isDeepStrictEqual(a, b);
}

/** Describes how `campaign` differs from `other`, such as `seed 2 instead of 1`. */
export function describeDifference(campaign: ShardIdentity, other: ShardIdentity): string {
  const describeMismatch = (label: string, value: unknown, otherValue: unknown): readonly string[] =>
    isDeepStrictEqual(value, otherValue)
      ? []
      : [`${label} ${formatSetting(value)} instead of ${formatSetting(otherValue)}`];
  const names = ({ plans }: ShardIdentity): readonly string[] => plans.map(({ name }) => name);
  const differences = [
    ...describeMismatch('command', campaign.command, other.command),
    ...describeMismatch('Faultline', campaign.faultline, other.faultline),
    ...describeMismatch('shards:', campaign.of, other.of),
    ...describeMismatch('plans:', names(campaign), names(other)),
    ...[...new Set([...Object.keys(campaign.options), ...Object.keys(other.options)])].flatMap((name) =>
      describeMismatch(`--${name}`, campaign.options[name], other.options[name]),
    ),
  ];
  if (!isDeepStrictEqual(names(campaign), names(other))) return differences.join(', ');
  const ofPlans = campaign.plans.flatMap((plan, at) => {
    const otherPlan = other.plans[at]!;
    const seeds = describeMismatch('seed', plan.seed, otherPlan.seed);
    // The plan's text includes the seed, so report a changed text only if the seeds match.
    // `--known` changes the text too, because it makes runs continue after a violation.
    return seeds.length > 0 ||
      plan.text === otherPlan.text ||
      'known' in campaign.options !== 'known' in other.options
      ? seeds
      : [
          `a different version of ${campaign.command === 'run' || campaign.command === 'explore' ? 'the plan' : 'the sources of'} ${plan.name}`,
        ];
  });
  return [...differences, ...new Set(ofPlans)].join(', ');
}

function formatSetting(value: unknown): string {
  return Array.isArray(value) ? value.join(', ') : value === undefined ? 'none' : String(value);
}

export function digest(text: string): string {
  return createHash('sha256').update(text).digest('hex').slice(0, 16);
}
