/**
 * Runs a search as a test. The search is `faultline explore` in a child process, so that the test runner's fake timers, mocks
 * and error handlers cannot reach the system, and so that the same command repeats it.
 */
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { findExecutable } from '../../platform/os/executables.ts';
import { needsNodeMessage, otherRuntime } from '../../platform/node/runtime.ts';
import { tryParseJson } from '../../history/json.ts';
import { builtModule } from '../../platform/node/built.ts';
import type { CampaignReport } from '../campaign/report/report.ts';
import { isSystemPath } from '../hosts/system-path.ts';
import { emitCaveats } from './caveats.ts';
import { Failed } from './failed.ts';
import { checkOptions, isPlainObject, STRING_RULE, type OptionRule, type OptionRules } from './options.ts';
import {
  expandFields,
  PlanMistake,
  SCALAR_RULE,
  settingLines,
  SETTINGS_RULE,
  SIGNAL_RULE,
  type PlanFields,
  type PlanObject,
  type Settings,
} from './plan-fields.ts';
import { storeFile } from '../store/writer/files.ts';

/** These match the options of `faultline explore`. */
export interface ExploreOptions {
  /** The number of seeds. Without `for`, defaults to 100. */
  readonly seeds?: number;
  /** How long to search, such as `'30s'`. */
  readonly for?: string;
  /** The first seed. Defaults to the plan's, or to a random one. */
  readonly seed?: number | string;
  readonly set?: Settings;
  /** The duration of each run, such as `'5s'`. */
  readonly time?: number | string;
  readonly host?: string;
  /** The number of seeds that run at a time. Defaults to the number of cores. */
  readonly jobs?: number;
  /** Collects all failing seeds instead of stopping at the first. */
  readonly keepGoing?: boolean;
  /** Whether to shrink a failure. Defaults to true. */
  readonly shrink?: boolean;
  /** Records which code of the system the seeds reach. The report's `code` has the result. */
  readonly coverage?: boolean;
  /** A file of known findings, which do not fail the search. */
  readonly known?: string;
  /** The parent folder of run folders. Defaults to `results`. */
  readonly out?: string;
  /** Ends the search, which then rejects with the signal's reason. */
  readonly signal?: AbortSignal;
}

const DEFAULT_SEEDS = 100;
/** A plan's own defaults suit one long run, whereas a search finds more with many short ones. */
const SHORT_RUNS = { time: '5s', workload: { clients: 6, rate: '100/s' } };
const EXIT_CODES = { met: 0, violated: 1, unknown: 2, usage: 254 };

const COUNT_RULE: OptionRule = {
  expected: 'a whole number of 1 or more',
  accepts: (value) => Number.isInteger(value) && Number(value) > 0,
};
const FLAG_RULE: OptionRule = { expected: 'true or false', accepts: (value) => typeof value === 'boolean' };
const OPTION_RULES: OptionRules<ExploreOptions> = {
  seeds: COUNT_RULE,
  for: STRING_RULE,
  seed: SCALAR_RULE,
  set: SETTINGS_RULE,
  time: SCALAR_RULE,
  host: STRING_RULE,
  jobs: COUNT_RULE,
  keepGoing: FLAG_RULE,
  shrink: FLAG_RULE,
  coverage: FLAG_RULE,
  known: STRING_RULE,
  out: STRING_RULE,
  signal: SIGNAL_RULE,
};

/**
 * Runs many variations of a plan, and resolves with the report if they show what the plan expects. Otherwise rejects with
 * `Failed`, whose message tells the shrunk run in at most 30 lines, with the command that repeats it. Rejects with `PlanMistake`
 * if the plan, an option or the system's use of the simulator is wrong.
 *
 * ```ts
 * test('the store is linearizable', { timeout: 120_000 }, async ({ signal }) => {
 *   await explore({ system: './store.ts', workload: 'kv' }, { seeds: 200, signal });
 * });
 * ```
 */
export async function explore(
  plan: string | URL | PlanObject,
  options: ExploreOptions = {},
): Promise<CampaignReport> {
  checkOptions(options, OPTION_RULES, PlanMistake);
  const { signal, out = 'results' } = options;
  signal?.throwIfAborted();

  const file =
    plan instanceof URL ? fileURLToPath(plan) : typeof plan === 'string' ? plan : await savePlan(plan, out);
  const { execaNode } = await import('execa');
  const { exitCode, stdout, stderr, message } = await execaNode(
    builtModule(import.meta.url, '../cli/child-main'),
    ['explore', '--for-test', ...argumentsOf(options), '--', file],
    {
      reject: false,
      stdin: 'ignore',
      // The test runner's own options and loaders must not apply.
      nodeOptions: [],
      // Bun and Deno cannot read the format that Node.js uses for its IPC messages.
      ...(otherRuntime && { nodePath: findNode(), serialization: 'json' }),
      extendEnv: false,
      env: { ...environmentOfTest(), NO_COLOR: '1', FORCE_COLOR: undefined, NODE_TEST_CONTEXT: undefined },
      forceKillAfterDelay: false,
      ...(signal && { cancelSignal: signal }),
    },
  );
  signal?.throwIfAborted();

  // A search that could not start has only its error.
  const result = tryParseJson(stdout) as { report: CampaignReport; message: string } | undefined;
  const output = result?.message ?? stderr.trim();
  if (exitCode === EXIT_CODES.usage) throw new PlanMistake(output);
  if (exitCode === undefined || exitCode > EXIT_CODES.unknown || result === undefined)
    throw new Error(output || message);

  return passOrFail(result.report, exitCode, output);
}

/** The CommonJS entry names the `process` that its importer sees (`build/bundle.js`). */
const environmentOfTest = (): NodeJS.ProcessEnv =>
  ((Reflect.get(explore, Symbol.for('faultline.process')) as NodeJS.Process | undefined) ?? process).env;

function findNode(): string {
  const path = findExecutable('node', environmentOfTest()['PATH'] ?? '');
  if (path === undefined)
    throw new Error(`${needsNodeMessage('explore()')}; install Node.js, so that \`node\` is on the PATH`);
  return path;
}

/** Returns the report of a search that has passed, after printing its caveats. Otherwise throws `Failed`. */
export function passOrFail(report: CampaignReport, exitCode: number, output: string): CampaignReport {
  if (exitCode === EXIT_CODES.met) {
    emitCaveats(report.caveats, report.plan);
    return report;
  }

  const verdict =
    exitCode === EXIT_CODES.unknown ? 'unknown' : report.tally.invalid > 0 ? 'invalid' : 'valid';
  throw new Failed(output, verdict, report.expect);
}

function argumentsOf({
  set,
  keepGoing,
  shrink,
  coverage,
  signal: _,
  ...values
}: ExploreOptions): readonly string[] {
  const seeds = values.seeds ?? (values.for === undefined ? DEFAULT_SEEDS : undefined);
  return [
    ...Object.entries({ ...values, seeds }).flatMap(([name, value]) =>
      value === undefined ? [] : `--${name}=${value}`,
    ),
    ...settingLines(set).map((line) => `--set=${line}`),
    ...(keepGoing === undefined ? [] : [keepGoing ? '--keep-going' : '--no-keep-going']),
    ...(coverage === undefined ? [] : [coverage ? '--coverage' : '--no-coverage']),
    ...(shrink === false ? ['--no-shrink'] : []),
  ];
}

function withShortRuns(fields: PlanFields): PlanFields {
  const { time, workload } = SHORT_RUNS;
  const given = fields['workload'];
  return {
    time,
    ...fields,
    ...(isPlainObject(given) && !('operations' in given) && { workload: { ...workload, ...given } }),
  };
}

/** Rewrites the paths, which are relative to the working directory, for a plan that is saved in `out`. */
async function withPathsFor(out: string, fields: PlanFields): Promise<unknown> {
  const bases = fields['extends'];
  const { name } = Object(fields['system']) as { name?: unknown };
  // Loading `paths.ts` takes time, and `expandFields` has already resolved the path of a module.
  if (bases === undefined && typeof name === 'string' && isSystemPath(name)) return fields;

  const { rebasePaths, withAbsolutePaths } = await import('../plan/paths.ts');
  if (bases === undefined) return withAbsolutePaths(fields, resolve());

  // A base that is no file may be the name of a built-in plan.
  const locate = (base: unknown): unknown =>
    typeof base === 'string' && existsSync(base) ? resolve(base) : base;
  return rebasePaths(
    { ...fields, extends: Array.isArray(bases) ? bases.map(locate) : locate(bases) },
    resolve(),
    out,
  );
}

/** The file stays, because the output refers to it. Its name depends on its text, so that parallel tests do not collide. */
async function savePlan(fields: PlanFields, out: string): Promise<string> {
  const { stringify } = await import('yaml');
  const text = stringify(await withPathsFor(out, withShortRuns(expandFields(fields))));
  const file = join(out, `plan-${createHash('sha256').update(text).digest('hex').slice(0, 8)}.yaml`);

  mkdirSync(out, { recursive: true });
  storeFile(file, text);
  return file;
}
