/** Runs the cases of `exec` or `go-test`, decides when to stop, and collects what the report needs. */
import { relative } from 'node:path';
import { formatWithCommas } from '../../../platform/text/text.ts';
import { MAX_UNKNOWN_FRACTION } from '../../judge/findings/gate.ts';
import type { TestCase } from '../../run/command/engine.ts';
import { hasFaults, type JudgedTest, type TestSubject } from '../../run/command/test-subject.ts';
import { runCampaign, type CampaignResults, type CountedCase } from '../campaign.ts';
import { CarryOver } from '../folder/carry-over.ts';
import type { Journal } from '../folder/journal.ts';
import type { CampaignStart } from '../folder/start.ts';
import type { SearchContext, SearchResult } from '../life-cycle.ts';
import { EMPTY_TALLY } from '../report/tally.ts';
import { WHOLE_CAMPAIGN } from '../shards/shard.ts';
import { stateNotes } from '../report/searched-states.ts';
import { MAX_KEPT_RUNS, whyTestsStop } from '../stop-rules.ts';
import { CrashStrategy } from './crash-strategy.ts';
import type { TestExecutor } from './test-executor.ts';
import { buildTestReport } from './test-report.ts';
import { SuiteStrategy } from './suite-strategy.ts';
import { everyTestWithEverySeed, seedsOfShard, testCaseCodec, type TestStrategy } from './test-strategy.ts';
import { TimeLimit } from './time-limit.ts';
import { withTimingTriage } from './timing-triage.ts';
import { Coverage } from '../report/coverage.ts';
import { SuiteAccount } from './suite-account.ts';
import { FIRST_SEED, type TestCampaignSettings, type TestHooks } from './test-settings.ts';

interface Context<Details> extends SearchContext<TestExecutor<Details>> {
  readonly subject: TestSubject<Details>;
  readonly settings: TestCampaignSettings;
  readonly hooks: TestHooks<Details>;
  readonly start: CampaignStart;
  readonly journal: Journal | undefined;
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

export class TestSearch<Details> {
  readonly #context: Context<Details>;
  readonly #cases: Cases;
  readonly #account: SuiteAccount;
  readonly #holdNotes: TestSubject['holdNotes'];
  readonly #timeLimit: TimeLimit;
  readonly #duration: number;
  /** The number of runs, or of seeds for a suite, whose runs are not known in advance. */
  readonly #limit: number;
  /** The number of runs from before `--resume`. */
  readonly #replayed: number;
  readonly #coverage = new Coverage({});
  readonly #hungTests = new Set<string>();
  readonly #examinedCases = new Set<TestCase>();
  #tally = EMPTY_TALLY;
  #nextSeed: number;
  #keptRuns = 0;
  /** Whether the search has gone on to the tests that it had left out. */
  #isClosing = false;

  constructor(context: Context<Details>) {
    const { subject, settings, start, executor, journal } = context;
    this.#context = context;
    this.#cases = chooseCases(context);
    this.#account = new SuiteAccount(subject);
    this.#holdNotes = subject.holdNotes?.emptyCopy();
    this.#duration = settings.for ?? Infinity;
    this.#limit = this.#cases.suite ? this.#cases.seeds : this.#cases.strategy.total;
    this.#replayed = journal?.size ?? 0;
    this.#nextSeed = start.firstSeed ?? FIRST_SEED;
    // The workers of a queue finish the batches that they hold.
    this.#timeLimit = new TimeLimit(
      executor.queue === undefined ? this.#duration : Infinity,
      subject.spec.command === 'go-test',
    );
  }

  async run(): Promise<SearchResult> {
    const { settings, executor, journal, signal } = this.#context;
    const { strategy, suite } = this.#cases;
    const limited = this.#timeLimit.applyTo(executor, (testCase) => this.#mayOutlastLimit(testCase));
    this.#showProgress();
    const running = runCampaign<TestCase, JudgedTest<Details>>({
      subject: withTimingTriage(limited, settings.knownSignatures, this.#examinedCases),
      strategy,
      signal,
      knownSignatures: settings.knownSignatures,
      jobs: executor.jobs,
      duration: this.#duration,
      closingMs: () => (suite !== undefined && this.#wantsClosing() ? suite.closingMs : 0),
      journal,
      groupLimits: { groups: MAX_KEPT_RUNS },
      describe: ({ testCase: { test, seed, selection }, outcome }) => ({
        test,
        seed,
        ...(selection && { selection }),
        ...('output' in outcome && { output: outcome.output }),
      }),
      endsAt: ({ status }) => settings.failFast === true && status === 'invalid',
      closingCases: () => this.#closingCases(),
      omits: ({ test }) => this.#hungTests.has(test),
      isOver: () => this.#isOver(),
      onCase: (counted, soFar) => this.#add(counted, soFar),
    });
    const results = await this.#context.watch(running, {
      showProgress: () => this.#showProgress(),
      hasRequiredCases: () => this.#isClosing || this.#tally.seeds < strategy.required,
    });
    return this.#result(results);
  }

  /** A fault has its own limit, and may have failed already and be under examination. */
  #mayOutlastLimit({ seed, crash }: TestCase): boolean {
    const { strategy, carryOver } = this.#cases;
    const isRerun =
      this.#tally.seeds < strategy.required && carryOver.reruns.some((rerun) => rerun.seed === seed);
    return crash?.fault !== undefined || isRerun;
  }

  /** Slow tests must not delay the report of a failure, but a file of known findings needs theirs too. */
  #wantsClosing(): boolean {
    const { updateKnown, failFast } = this.#context.settings;
    return this.#tally.invalid === 0 || (updateKnown === true && failFast !== true);
  }

  #closingCases(): ReturnType<SuiteAccount['closingCases']> | undefined {
    const { signal, hooks } = this.#context;
    this.#isClosing = this.#wantsClosing();
    if (!this.#isClosing || signal.aborted) return undefined;
    return this.#account.closingCases(this.#cases.suite?.closingCases() ?? [], hooks.listener.onNote);
  }

  #isOver(): boolean {
    const { shard = WHOLE_CAMPAIGN, maxUnknown = MAX_UNKNOWN_FRACTION } = this.#context.settings;
    const reason = whyTestsStop({
      tally: this.#tally,
      hasSeedLimit: this.#limit < Infinity,
      total: this.#cases.strategy.total,
      tests: this.#context.subject.tests.length,
      hungTests: this.#hungTests.size,
      keptRuns: this.#keptRuns,
      maxUnknown,
      isShard: shard.of > 1,
    });
    return reason !== undefined;
  }

  #add(counted: CountedCase<TestCase, JudgedTest<Details>>, soFar: CampaignResults): void {
    const { index, testCase, outcome, status } = counted;
    const { strategy, crashes, carryOver } = this.#cases;
    const { hooks } = this.#context;
    this.#tally = soFar.tally;
    if (outcome.kind !== 'judged') return;
    if (index >= strategy.required) {
      // A known hang must not keep the other seeds from showing something new.
      if (outcome.isHung && status === 'invalid') this.#hungTests.add(testCase.test);
      this.#nextSeed = Math.max(this.#nextSeed, testCase.seed + 1);
    }
    if (outcome.folder !== undefined && ++this.#keptRuns === MAX_KEPT_RUNS && this.#limit === Infinity)
      hooks.listener.onNote(
        `stopping early, because ${formatWithCommas(MAX_KEPT_RUNS)} runs have not passed`,
      );
    strategy.add?.(testCase, outcome);
    this.#account.add(testCase, outcome);
    this.#coverage.add(outcome.marks ?? {});
    for (const note of outcome.holdNotes ?? []) this.#holdNotes?.addNote(note);
    carryOver.add(counted);
    hooks.onRun({ ...counted, outcome }, soFar);
    if (index === strategy.required - 1 && crashes === undefined)
      hooks.listener.onRerun(carryOver.rerunFindings);
    this.#showProgress();
  }

  #showProgress(): void {
    const { suite, crashes } = this.#cases;
    this.#context.hooks.listener.onProgress({
      isTimeUp: this.#context.isTimeUp(),
      total: crashes && this.#duration === Infinity ? crashes.planned : this.#limit,
      replayed: this.#replayed,
      tally: this.#tally,
      suite,
      examinedSeed: [...this.#examinedCases][0]?.seed,
      workerStatus: this.#context.executor.queue?.workerStatus(),
    });
  }

  #result(results: CampaignResults): SearchResult {
    const { subject, settings, hooks, executor, start } = this.#context;
    const { strategy, suite, crashes, carryOver } = this.#cases;
    const { shard = WHOLE_CAMPAIGN, maxUnknown = MAX_UNKNOWN_FRACTION } = settings;
    const { firstSeed = FIRST_SEED, earlier, request } = start;
    const { command } = request;
    const { total } = strategy;
    const fields = {
      maxUnknown,
      first: firstSeed,
      marks: this.#coverage.marks,
      interrupted: hooks.signal.aborted,
      jobs: executor.threads(),
      elapsed: Math.round(this.#context.elapsedMs()),
      tests: {
        command: subject.spec.command,
        folder: relative(settings.out, subject.folder),
        ...(total < Infinity && { total }),
        ...(suite && { searched: this.#account.corrected(suite.searched) }),
        gap:
          this.#isClosing || this.#tally.invalid === 0
            ? (this.#account.gap ?? this.#holdNotes?.gap)
            : undefined,
        notes: hooks.notes(),
        doubt: hooks.doubt?.(),
        ...(crashes && {
          states: crashes.searched,
          notes: [...crashes.notes, ...stateNotes(crashes.searched)],
        }),
        holdNotes: this.#holdNotes?.lines ?? [],
        overdue: this.#timeLimit.overdue,
        optionError: this.#tally.seeds === 0 ? undefined : this.#holdNotes?.ineffectiveOptionError,
      },
      earlier: earlier && { findings: carryOver.earlierFindings, parents: { rerun: 0, kept: 0 } },
    };
    return {
      report: buildTestReport(subject, results, fields, hooks.rerunCommand),
      corpus: {
        command,
        subject: request.subject,
        isShard: shard.of > 1,
        nextSeed: this.#nextSeed,
        findings: carryOver.findings,
        parents: [],
        features: {},
      },
    };
  }
}
