/** The campaign of `exec` or `go-test`: every test with every seed. */
import { existsSync } from 'node:fs';
import { basename, relative } from 'node:path';
import { elideMiddle } from '../../../platform/text/text.ts';
import { MAX_UNKNOWN_FRACTION } from '../../judge/findings/gate.ts';
import type { KnownSignatures } from '../../judge/findings/known.ts';
import type { TestCase } from '../../run/command/engine.ts';
import { lastLines } from '../../run/command/output-file.ts';
import { optionsOf, type JudgedTest, type TestSubject } from '../../run/command/test-subject.ts';
import { runCampaign, type CampaignResults, type CountedCase } from '../campaign.ts';
import { CampaignFolder, type FinishedCampaign } from '../folder/campaign-folder.ts';
import { CarryOver } from '../folder/carry-over.ts';
import { saveCorpus } from '../folder/corpus-file.ts';
import { findStart, type CampaignStart } from '../folder/start.ts';
import type { FailureGroup } from '../report/failures.ts';
import { buildReport, type CampaignReport, type EarlierFinding } from '../report/report.ts';
import { EMPTY_TALLY, type Tally } from '../report/tally.ts';
import { shardName, WHOLE_CAMPAIGN, type Shard } from '../shards/shard.ts';
import { everyTestWithEverySeed, testCaseCodec } from './test-strategy.ts';

/** If this many seeds are unknown before any is conclusive, the cause does not depend on the seed. */
const MAX_INITIAL_UNKNOWN_SEEDS = 5;
/** A campaign without a number of seeds stops after this many runs that did not pass, since each keeps its files. */
const MAX_KEPT_RUNS = 10_000;
const EXCERPT_LINES = 30;
const MAX_EXCERPT_WIDTH = 1000;

export class NoStartError extends Error {
  override readonly name = 'NoStartError';
}

export interface TestCampaignSettings {
  readonly seed?: number;
  /** The number of seeds across all shards. Infinite if only `for` limits it. */
  readonly seeds: number;
  readonly for?: number;
  readonly jobs: number;
  /** The results folder. */
  readonly out: string;
  readonly failFast?: boolean;
  /** The tolerated share of unknown runs. */
  readonly maxUnknown?: number;
  readonly knownSignatures: KnownSignatures;
  readonly shard?: Shard;
  readonly resume?: boolean;
  readonly from?: string;
  /** Set for the run of a single seed, which has no campaign folder. */
  readonly isSingleSeed?: boolean;
}

export type CountedTest<Details> = CountedCase<TestCase, JudgedTest<Details>> & {
  readonly outcome: JudgedTest<Details>;
};

export interface TestListener {
  onNote(line: string): void;
  /** `total` is the number of runs that were asked for, and `replayed` the number that a journal has provided. */
  onProgress(
    tally: Tally,
    limits: { readonly total: number; readonly replayed: number },
    workerStatus?: string,
  ): void;
  /** Called when the earlier findings have been rerun. */
  onRerun(findings: readonly EarlierFinding[]): void;
}

export interface TestHooks<Details> {
  readonly signal: AbortSignal;
  readonly listener: TestListener;
  /** Called in order, also for the runs from before `--resume`. */
  onRun(run: CountedTest<Details>, results: CampaignResults): void;
  rerunCommand(testCase: TestCase): string;
  /** Returns sentences about what the runs have not tested. */
  notes(): readonly string[];
}

export interface TestCampaign extends FinishedCampaign {
  /** Call after everything else is done. Until then, a killed campaign can be resumed. */
  end(): void;
}

/** Throws `NoStartError` if `resume` or `from` cannot be followed. */
export async function runTestCampaign<Details>(
  subject: TestSubject<Details>,
  settings: TestCampaignSettings,
  hooks: TestHooks<Details>,
): Promise<TestCampaign> {
  const { signal, listener } = hooks;
  const { knownSignatures, shard = WHOLE_CAMPAIGN, maxUnknown = MAX_UNKNOWN_FRACTION } = settings;
  const start = startOf(subject, settings);
  const { firstSeed = 1, earlier, request } = start;
  if (start.note !== undefined) listener.onNote(start.note);
  const carryOver = new CarryOver(earlier?.findings ?? [], testCaseCodec(subject), shard);
  const strategy = everyTestWithEverySeed(
    subject.tests,
    { firstSeed, seeds: settings.seeds, shard },
    carryOver,
  );
  const stored = settings.isSingleSeed
    ? undefined
    : CampaignFolder.begin(start, { seed: firstSeed, known: knownSignatures });
  const [startedAt, begin] = [new Date(), performance.now()];
  const limits = { total: strategy.total, replayed: stored?.journal.size ?? 0 };
  const holdNotes = subject.holdNotes?.emptyCopy();
  const hungTests = new Set<string>();
  let nextSeed = firstSeed;
  try {
    listener.onProgress(EMPTY_TALLY, limits);
    const results = await runCampaign<TestCase, JudgedTest<Details>>({
      subject,
      strategy,
      signal,
      knownSignatures,
      jobs: settings.jobs,
      duration: settings.for ?? Infinity,
      journal: stored?.journal,
      groupLimits: { groups: MAX_KEPT_RUNS },
      describe: ({ testCase, outcome }) => ({
        ...testCase,
        ...('output' in outcome && { output: outcome.output }),
      }),
      endsAt: ({ status }) => settings.failFast === true && status === 'invalid',
      omits: ({ test }) => hungTests.has(test),
      isOver: ({ tally }) =>
        (strategy.total === Infinity &&
          (hungTests.size === subject.tests.length ||
            tally.invalid + tally.unknown + (tally.known ?? 0) >= MAX_KEPT_RUNS)) ||
        // A shard runs on, or `merge` would count too few unknown runs.
        (shard.of === 1 && isHopeless(tally, strategy.total, subject.tests.length, maxUnknown)),
      onCase(counted, soFar) {
        const { index, testCase, outcome, status } = counted;
        if (outcome.kind !== 'judged') return;
        // A known hang must not keep the other seeds from showing something new.
        if (outcome.isHung && status === 'invalid' && index >= strategy.required)
          hungTests.add(testCase.test);
        if (index >= strategy.required) nextSeed = testCase.seed + 1;
        for (const note of outcome.holdNotes ?? []) holdNotes?.addNote(note);
        carryOver.add(counted);
        hooks.onRun({ ...counted, outcome }, soFar);
        if (index === strategy.required - 1) listener.onRerun(carryOver.rerunFindings);
        listener.onProgress(soFar.tally, limits);
      },
    });
    const counted = buildReport(results, {
      ...PLAN_FIELDS,
      plan:
        basename(subject.folder)
          .replace(/[^\w.-]/g, '-')
          .replace(/^[^A-Za-z0-9]+/, '') || request.command,
      file: subject.name,
      maxUnknown,
      host: subject.host,
      first: firstSeed,
      interrupted: signal.aborted,
      jobs: settings.jobs,
      elapsed: Math.round((stored?.journal.elapsedMs ?? 0) + performance.now() - begin),
      tests: {
        command: subject.spec.command,
        folder: relative(settings.out, subject.folder),
        ...(strategy.total < Infinity && { total: strategy.total }),
        notes: hooks.notes(),
        holdNotes: holdNotes?.lines ?? [],
        optionError: results.tally.seeds === 0 ? undefined : holdNotes?.ineffectiveOptionError,
      },
      earlier: earlier && { findings: carryOver.earlierFindings, parents: { rerun: 0, kept: 0 } },
    });
    const report = withExamples(counted, hooks);
    const folder = stored?.folder.ensureCreated();
    const { command, subject: name } = request;
    if (folder !== undefined && !report.interrupted)
      saveCorpus(folder, {
        command,
        subject: name,
        nextSeed,
        findings: carryOver.findings,
        parents: [],
        features: {},
      });
    stored?.folder.saveReport(report);
    return {
      report,
      startedAt,
      folder: folder && relative(process.cwd(), folder),
      end: () => stored?.folder.end(stored.journal, report.interrupted ? 'interrupted' : 'finished', false),
    };
  } catch (error) {
    stored?.folder.end(stored.journal, 'failed', false);
    throw error;
  }
}

/** The parts of a report that only a plan fills. */
const PLAN_FIELDS = { expect: 'valid', steered: false, marks: [], met: [], recorded: [] } as const;

function startOf(
  { spec, name, folder, sources }: TestSubject,
  settings: TestCampaignSettings,
): CampaignStart {
  const { seed, shard, resume, from } = settings;
  const identity = {
    ...Object.fromEntries(
      Object.entries(optionsOf(spec)).map(([option, value]) => [`--${option}`, String(value)]),
    ),
    ...(sources !== undefined && { 'the source code': sources }),
    ...(shard && { 'the shard': shardName(shard) }),
  };
  const start = findStart({
    command: spec.command,
    subject: name,
    parent: folder,
    identity,
    seed,
    resume,
    from,
  });
  if ('problem' in start) throw new NoStartError(start.problem);
  return start;
}

/** Whether the remaining runs cannot bring the share of unknown runs down to the tolerated one. */
function isHopeless({ seeds, unknown }: Tally, total: number, tests: number, maxUnknown: number): boolean {
  const isAlwaysUnknown = unknown === seeds && seeds >= MAX_INITIAL_UNKNOWN_SEEDS * tests;
  return maxUnknown < 1 && (unknown / total > maxUnknown || isAlwaysUnknown);
}

/** Adds what a reader of the report needs to see and repeat the first seed of each finding. */
function withExamples(
  report: CampaignReport,
  { rerunCommand }: Pick<TestHooks<unknown>, 'rerunCommand'>,
): CampaignReport {
  const withExample = (group: FailureGroup): FailureGroup => {
    const { seed, output } = group.failures[0]!;
    return {
      ...group,
      repeat: rerunCommand({ test: group.test ?? '', seed }),
      excerpt:
        output !== undefined && existsSync(output)
          ? lastLines(output, EXCERPT_LINES).map((line) => elideMiddle(line, MAX_EXCERPT_WIDTH))
          : [],
    };
  };
  return { ...report, failures: report.failures.map(withExample), known: report.known?.map(withExample) };
}
