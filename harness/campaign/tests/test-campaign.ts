/** The campaign of `exec` or `go-test`: the tests and seeds that its strategy chooses. */
import { relative } from 'node:path';
import { crc32 } from 'node:zlib';
import { formatWithCommas } from '../../../platform/text/text.ts';
import { MAX_UNKNOWN_FRACTION } from '../../judge/findings/gate.ts';
import type { KnownSignatures } from '../../judge/findings/known.ts';
import type { TestCase } from '../../run/command/engine.ts';
import { hasFaults, optionsOf, type JudgedTest, type TestSubject } from '../../run/command/test-subject.ts';
import { runCampaign, type CampaignResults, type CountedCase } from '../campaign.ts';
import { localExecutor } from '../executor.ts';
import { CampaignFolder, type FinishedCampaign } from '../folder/campaign-folder.ts';
import { CarryOver } from '../folder/carry-over.ts';
import type { Journal } from '../folder/journal.ts';
import { findStart, type CampaignStart } from '../folder/start.ts';
import { runLifeCycle, type Examination, type SearchContext, type SearchResult } from '../life-cycle.ts';
import type { CampaignReport, EarlierFinding } from '../report/report.ts';
import { EMPTY_TALLY, type Tally } from '../report/tally.ts';
import { shardName, WHOLE_CAMPAIGN, type Shard } from '../shards/shard.ts';
import { stateNotes } from '../report/searched-states.ts';
import { MAX_KEPT_RUNS, whyTestsStop } from '../stop-rules.ts';
import { CrashStrategy } from './crash-strategy.ts';
import type { ExaminationListener } from './examine-failures.ts';
import { queuedTestExecutor, type TestExecutor } from './test-executor.ts';
import { buildTestReport } from './test-report.ts';
import { SuiteStrategy, type SuiteProgress } from './suite-strategy.ts';
import { everyTestWithEverySeed, seedsOfShard, testCaseCodec, type TestStrategy } from './test-strategy.ts';
import { TimeLimit } from './time-limit.ts';
import { withTimingTriage } from './timing-triage.ts';
import { SetupError } from '../../../platform/node/setup-error.ts';
import { Coverage } from '../report/coverage.ts';
import { SuiteAccount } from './suite-account.ts';

const FIRST_SEED = 1;

export interface TestCampaignSettings {
  readonly seed?: number;
  /** The number of seeds across all shards. Infinite if only `for` limits it. */
  readonly seeds: number;
  readonly for?: number;
  readonly jobs: number;
  /** The results folder. */
  readonly out: string;
  readonly failFast?: boolean;
  readonly updateKnown?: boolean;
  /** The tolerated share of unknown runs. */
  readonly maxUnknown?: number;
  readonly knownSignatures: KnownSignatures;
  readonly shard?: Shard;
  /** URL of the Redis server from which workers take the cases. */
  readonly queue?: string | undefined;
  readonly resume?: boolean;
  readonly from?: string;
  /** Whether the holds of failures are shrunk, and their causes searched for. */
  readonly shrink?: boolean;
  /** Set for the run of a single seed, which has no campaign folder. */
  readonly isSingleSeed?: boolean;
}

export type CountedTest<Details> = CountedCase<TestCase, JudgedTest<Details>> & {
  readonly outcome: JudgedTest<Details>;
};

export interface TestProgress {
  readonly tally: Tally;
  /** The number of runs that were asked for, or of seeds for a suite. */
  readonly total: number;
  /** The number of runs that a journal provides. */
  readonly replayed: number;
  readonly suite: { readonly progress: SuiteProgress } | undefined;
  /** The failed seed that `--allow-timing` is rerunning, to decide whether a timer causes its failure. */
  readonly examinedSeed?: number | undefined;
  readonly workerStatus: string | undefined;
}

export interface TestListener extends ExaminationListener {
  onNote(line: string): void;
  onProgress(progress: TestProgress): void;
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

/** What happens after the search; see `CampaignStages`. */
export interface TestStages<Examined extends Examination, Published> {
  onReport(campaign: FinishedCampaign): void;
  examine(report: CampaignReport): Promise<Examined>;
  publish(campaign: FinishedCampaign & Examined): Published;
}

interface Context<Details> extends SearchContext<TestExecutor<Details>> {
  readonly subject: TestSubject<Details>;
  readonly settings: TestCampaignSettings;
  readonly hooks: TestHooks<Details>;
  readonly start: CampaignStart;
  readonly journal: Journal | undefined;
}

/** Rejects with `SetupError` if `resume` or `from` cannot be followed, and with `QueueUnusable`. */
export async function runTestCampaign<Details, Examined extends Examination, Published>(
  subject: TestSubject<Details>,
  settings: TestCampaignSettings,
  hooks: TestHooks<Details> & TestStages<Examined, Published>,
): Promise<Published> {
  const { queue, knownSignatures: known } = settings;
  const { signal, listener, onReport, examine, publish } = hooks;
  const start = startOf(subject, settings);
  if (start.note !== undefined) listener.onNote(start.note);
  const storage = settings.isSingleSeed
    ? undefined
    : CampaignFolder.begin(start, { seed: start.firstSeed ?? FIRST_SEED, known });
  const journal = storage?.journal;
  return runLifeCycle<TestExecutor<Details>, Examined, Published>({
    storage,
    signal,
    duration: settings.for,
    openExecutor: () =>
      queue === undefined || journal === undefined
        ? localExecutor(subject, settings.jobs)
        : queuedTestExecutor(subject, queue, journal, { signal, onNote: listener.onNote }),
    search: (search) =>
      runTests({ ...search, subject, settings, hooks, start, journal }).finally(listener.clear),
    onReport,
    examine,
    publish,
  });
}

interface Cases {
  readonly strategy: TestStrategy;
  /** Set if the command's tests are searched one by one. */
  readonly suite: SuiteStrategy | undefined;
  /** Set if the command runs with crashes or I/O errors. */
  readonly crashes: CrashStrategy | undefined;
  readonly carryOver: CarryOver<TestCase>;
  /** The number of seeds of this shard. */
  readonly seeds: number;
}

function chooseCases<Details>({ subject, settings, hooks, start }: Context<Details>): Cases {
  const { shard = WHOLE_CAMPAIGN, maxUnknown = MAX_UNKNOWN_FRACTION, for: duration = Infinity } = settings;
  const { firstSeed = FIRST_SEED, earlier } = start;
  const carryOver = new CarryOver(earlier?.findings ?? [], testCaseCodec(subject), shard);
  const range = { firstSeed, seeds: settings.seeds, shard };
  const suite =
    subject.suite && seedsOfShard(range) + carryOver.reruns.length > 0
      ? new SuiteStrategy(subject.tests[0]!, subject.suite, range, carryOver.reruns, hooks.listener.onNote)
      : undefined;
  const crashes = hasFaults(subject.spec)
    ? new CrashStrategy({
        ...range,
        test: subject.tests[0]!,
        maxUnknown,
        hasTimeLimit: duration < Infinity,
        reduces: settings.shrink !== false,
        reruns: carryOver.reruns,
      })
    : undefined;
  const strategy = crashes ?? suite ?? everyTestWithEverySeed(subject.tests, range, carryOver);
  return { strategy, suite, crashes, carryOver, seeds: seedsOfShard(range) };
}

async function runTests<Details>(context: Context<Details>): Promise<SearchResult> {
  const { subject, settings, hooks, start, executor, journal } = context;
  const { shard = WHOLE_CAMPAIGN, maxUnknown = MAX_UNKNOWN_FRACTION, for: duration = Infinity } = settings;
  const cases = chooseCases(context);
  const { strategy, suite, crashes, carryOver, seeds } = cases;
  const { total, required } = strategy;
  const holdNotes = subject.holdNotes?.emptyCopy();
  const account = new SuiteAccount(subject);
  const coverage = new Coverage({});
  const hungTests = new Set<string>();
  const examinedCases = new Set<TestCase>();
  let tally = EMPTY_TALLY;
  let nextSeed = start.firstSeed ?? FIRST_SEED;
  let keptRuns = 0;
  let isClosing = false;
  // A seed of a suite has many runs, whose number is not known in advance.
  const limits = { total: suite ? seeds : total, replayed: journal?.size ?? 0 };
  const showProgress = (): void =>
    hooks.listener.onProgress({
      ...limits,
      ...(crashes && duration === Infinity && { total: crashes.planned }),
      tally,
      suite,
      examinedSeed: [...examinedCases][0]?.seed,
      workerStatus: executor.queue?.workerStatus(),
    });
  // The workers of a queue finish the batches that they hold.
  const timeLimit = new TimeLimit(
    executor.queue === undefined ? duration : Infinity,
    subject.spec.command === 'go-test',
  );
  const limited = timeLimit.applyTo(
    executor,
    // A fault has its own limit, and may have failed already and be under examination.
    ({ seed, crash }) =>
      crash?.fault !== undefined ||
      (tally.seeds < required && carryOver.reruns.some((rerun) => rerun.seed === seed)),
  );
  // Slow tests must not delay the report of a failure, but a file of known findings needs theirs too.
  const wantsClosing = (): boolean =>
    tally.invalid === 0 || (settings.updateKnown === true && settings.failFast !== true);
  showProgress();
  const running = runCampaign<TestCase, JudgedTest<Details>>({
    subject: withTimingTriage(limited, settings.knownSignatures, examinedCases),
    strategy,
    signal: context.signal,
    knownSignatures: settings.knownSignatures,
    jobs: executor.jobs,
    duration,
    closingMs: () => (suite !== undefined && wantsClosing() ? suite.closingMs : 0),
    journal,
    groupLimits: { groups: MAX_KEPT_RUNS },
    describe: ({ testCase: { test, seed, selection }, outcome }) => ({
      test,
      seed,
      ...(selection && { selection }),
      ...('output' in outcome && { output: outcome.output }),
    }),
    endsAt: ({ status }) => settings.failFast === true && status === 'invalid',
    closingCases() {
      isClosing = wantsClosing();
      return isClosing && !context.signal.aborted
        ? account.closingCases(suite?.closingCases() ?? [], hooks.listener.onNote)
        : undefined;
    },
    omits: ({ test }) => hungTests.has(test),
    isOver: () =>
      whyTestsStop({
        tally,
        hasSeedLimit: limits.total < Infinity,
        total,
        tests: subject.tests.length,
        hungTests: hungTests.size,
        keptRuns,
        maxUnknown,
        isShard: shard.of > 1,
      }) !== undefined,
    onCase(counted, soFar) {
      const { index, testCase, outcome, status } = counted;
      ({ tally } = soFar);
      if (outcome.kind !== 'judged') return;
      // A known hang must not keep the other seeds from showing something new.
      if (outcome.isHung && status === 'invalid' && index >= required) hungTests.add(testCase.test);
      if (outcome.folder !== undefined && ++keptRuns === MAX_KEPT_RUNS && limits.total === Infinity)
        hooks.listener.onNote(`stopping early, because ${formatWithCommas(keptRuns)} runs have not passed`);
      if (index >= required) nextSeed = Math.max(nextSeed, testCase.seed + 1);
      suite?.add(testCase, outcome);
      account.add(testCase, outcome);
      coverage.add(outcome.marks ?? {});
      for (const note of outcome.holdNotes ?? []) holdNotes?.addNote(note);
      crashes?.add(testCase, outcome);
      carryOver.add(counted);
      hooks.onRun({ ...counted, outcome }, soFar);
      if (index === required - 1 && crashes === undefined) hooks.listener.onRerun(carryOver.rerunFindings);
      showProgress();
    },
  });
  const results = await context.watch(running, {
    showProgress,
    hasRequiredCases: () => isClosing || tally.seeds < required,
  });
  return searchResult(context, cases, {
    results,
    tally,
    account,
    coverage,
    holdNotes,
    timeLimit,
    nextSeed,
    isClosing,
  });
}

/** What a search has collected when it ends. */
interface Collected {
  readonly results: CampaignResults;
  readonly tally: Tally;
  readonly account: SuiteAccount;
  readonly coverage: Coverage;
  readonly holdNotes: TestSubject['holdNotes'];
  readonly timeLimit: TimeLimit;
  readonly nextSeed: number;
  /** Whether the search went on to the tests that it had left out. */
  readonly isClosing: boolean;
}

function searchResult<Details>(
  context: Context<Details>,
  { strategy: { total }, suite, crashes, carryOver }: Cases,
  { results, tally, account, coverage, holdNotes, timeLimit, nextSeed, isClosing }: Collected,
): SearchResult {
  const { subject, settings, hooks, executor } = context;
  const { shard = WHOLE_CAMPAIGN, maxUnknown = MAX_UNKNOWN_FRACTION } = settings;
  const { firstSeed = FIRST_SEED, earlier, request } = context.start;
  const { command } = request;
  const fields = {
    maxUnknown,
    first: firstSeed,
    marks: coverage.marks,
    interrupted: hooks.signal.aborted,
    jobs: executor.threads(),
    elapsed: Math.round(context.elapsedMs()),
    tests: {
      command: subject.spec.command,
      folder: relative(settings.out, subject.folder),
      ...(total < Infinity && { total }),
      ...(suite && { searched: account.corrected(suite.searched) }),
      gap: isClosing || tally.invalid === 0 ? account.gap : undefined,
      notes: hooks.notes(),
      ...(crashes && {
        states: crashes.searched,
        notes: [...crashes.notes, ...stateNotes(crashes.searched)],
      }),
      holdNotes: holdNotes?.lines ?? [],
      overdue: timeLimit.overdue,
      optionError: tally.seeds === 0 ? undefined : holdNotes?.ineffectiveOptionError,
    },
    earlier: earlier && { findings: carryOver.earlierFindings, parents: { rerun: 0, kept: 0 } },
  };
  return {
    report: buildTestReport(subject, results, fields, hooks.rerunCommand),
    corpus: {
      command,
      subject: request.subject,
      isShard: shard.of > 1,
      nextSeed,
      findings: carryOver.findings,
      parents: [],
      features: {},
    },
  };
}

function startOf(
  { spec, name, folder, sources, suite }: TestSubject,
  settings: TestCampaignSettings,
): CampaignStart {
  const { seed, shard, resume, from } = settings;
  const identity = {
    ...Object.fromEntries(
      Object.entries(optionsOf(spec)).map(([option, value]) => [`--${option}`, String(value)]),
    ),
    ...(sources !== undefined && { 'the source code': sources }),
    ...(hasFaults(spec) && {
      '--seeds': String(settings.seeds),
      'the use of --for': String(settings.for !== undefined),
    }),
    ...(shard && { 'the shard': shardName(shard) }),
    // The journal has outcomes by the index of their case, and these decide the cases of a suite.
    ...(suite && {
      'the list of tests': String(crc32(JSON.stringify(suite.tests))),
      '--seeds': String(settings.seeds),
    }),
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
  if ('problem' in start) throw new SetupError(start.problem);
  return start;
}
