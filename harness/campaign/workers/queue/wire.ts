/** Messages sent through the queue: batches of seeds and packed runs. */
import { sep } from 'node:path';
import type { SeedOutcome } from '../../outcome.ts';
import type { Plan } from '../../../plan/index.ts';
import type { TestCase } from '../../../run/command/engine.ts';
import type { JudgedTest, TestSpec } from '../../../run/command/test-subject.ts';
import type { PackedFolder } from './packed-folder.ts';

/** Seeds per batch: enough to amortize the round trip, and few enough to keep the wait for the last batch short. */
export const SEEDS_PER_BATCH = 4;

/** What a worker needs to open the subject of `exec` or `go-test`. */
export interface QueuedTests {
  readonly spec: TestSpec;
  /** The working directory of the campaign. Workers map paths below it to their own copy. */
  readonly project: string;
  /** The digest of the sources, if they are compiled. */
  readonly sources: string | undefined;
}

/** A user's system, workload or procedure. */
export interface UserModule {
  readonly kind: 'system' | 'workload' | 'procedure';
  /** The absolute path, as the plan has it. */
  readonly name: string;
}

export interface QueuedModule extends UserModule {
  /** Relative to the project folder. */
  readonly path: string;
  readonly digest: string;
}

/** Campaign description that workers read before taking its jobs. */
export interface CampaignNotice {
  readonly id: string;
  readonly plan: string;
  readonly seed: number;
  /** Faultline's version and build, as `faultlineBuild` returns it. */
  readonly faultline: string;
  readonly host: Plan['host'];
  /** The real-time host for seeds that `host` cannot run. */
  readonly fallback?: Plan['host'] | undefined;
  /** For a program, the working directory of the campaign. Workers map paths below it to their own copy. */
  readonly project?: string | undefined;
  /** The user's code that the plan loads, unless it runs a program. */
  readonly modules: readonly QueuedModule[];
  /** Timeout per seed, in ms of wall time. */
  readonly limit: number;
  /** Present for `exec` and `go-test`. */
  readonly tests?: QueuedTests;
}

export interface WorkerNotice {
  readonly name: string;
  readonly cores: number;
  /** Ids of the campaigns that the worker serves. */
  readonly serves: readonly string[];
  /** Reasons for refusing other campaigns, by campaign id. */
  readonly refuses: { readonly [campaign: string]: string };
}

/** A job's payload. Plans are serialized with `serializePlan`. */
export type JobPayload =
  | { readonly kind: 'seeds'; readonly plans: readonly string[] }
  | { readonly kind: 'test'; readonly testCase: TestCase }
  /** Reruns the plan and records a full run folder. */
  | { readonly kind: 'record'; readonly plan: string }
  | { readonly kind: 'shrink'; readonly plan: string };

/** A run folder, and its plan serialized with `serializePlan`. */
export interface PackedRun {
  readonly folder: PackedFolder;
  readonly plan: string;
}

export interface SeedResult {
  readonly outcome: SeedOutcome;
  /** Present for a run on processes that was not valid. */
  readonly run?: PackedRun;
}

export interface TestResult {
  readonly kind: 'test';
  readonly worker: string;
  /** Its `inputs` are all files of the project that the worker's runs have read. */
  readonly outcome: JudgedTest;
  /** Present for a run that did not pass. `name` is relative to the subject's folder. */
  readonly recording?: { readonly name: string; readonly files: PackedFolder };
  /** The output of a Go test, which is also kept beside its recording. */
  readonly log?: string;
}

export type JobResult =
  | TestResult
  | { readonly kind: 'seeds'; readonly results: readonly SeedResult[] }
  /** `run` is undefined if there was no violation to shrink. */
  | { readonly kind: 'run'; readonly run: PackedRun | undefined };

/** Placeholder for an unlimited rate, since JSON cannot represent `Infinity`. */
const UNLIMITED_RATE = 'Infinity of a plan';

export function serializePlan(plan: Plan): string {
  return JSON.stringify(plan, (_, value: unknown) => (value === Infinity ? UNLIMITED_RATE : value));
}

export function deserializePlan(text: string): Plan {
  return JSON.parse(text, (_, value: unknown) => (value === UNLIMITED_RATE ? Infinity : value)) as Plan;
}

/** Returns the plan with every path below the folder `from` moved below the folder `to`. */
export function relocatePlan(plan: Plan, from: string, to: string): Plan {
  return mapStrings(plan, (text) =>
    `${text}${sep}`.startsWith(`${from}${sep}`) ? to + text.slice(from.length) : text,
  );
}

export function mapStrings(plan: Plan, map: (text: string) => string): Plan {
  const mapped = (_: string, value: unknown): unknown => (typeof value === 'string' ? map(value) : value);
  return deserializePlan(JSON.stringify(JSON.parse(serializePlan(plan), mapped)));
}

export function queueNameOf(campaign: string): string {
  return `faultline-${campaign}`;
}
