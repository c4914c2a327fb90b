/** The campaign of `exec` or `go-test`: the tests and seeds that its strategy chooses. */
import { crc32 } from 'node:zlib';
import { hasFaults, optionsOf, type TestSubject } from '../../run/command/test-subject.ts';
import { localExecutor } from '../executor.ts';
import { CampaignFolder, type FinishedCampaign } from '../folder/campaign-folder.ts';
import { findStart, type CampaignStart } from '../folder/start.ts';
import { runLifeCycle, type Examination } from '../life-cycle.ts';
import type { CampaignReport } from '../report/report.ts';
import { shardName } from '../shards/shard.ts';
import { queuedTestExecutor, type TestExecutor } from './test-executor.ts';
import { SetupError } from '../../../platform/node/setup-error.ts';
import { TestSearch } from './test-search.ts';
import { FIRST_SEED, type TestCampaignSettings, type TestHooks } from './test-settings.ts';

/** What happens after the search; see `CampaignStages`. */
export interface TestStages<Examined extends Examination, Published> {
  onReport(campaign: FinishedCampaign): void;
  examine(report: CampaignReport): Promise<Examined>;
  publish(campaign: FinishedCampaign & Examined): Published;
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
    listener,
    duration: settings.for,
    openExecutor: () =>
      queue === undefined || journal === undefined
        ? localExecutor(subject, settings.jobs)
        : queuedTestExecutor(subject, queue, journal, { signal, onNote: listener.onNote }),
    search: (search) =>
      new TestSearch({ ...search, subject, settings, hooks, start, journal }).run().finally(listener.clear),
    onReport,
    examine: (report, { wait }) => wait('examining the results', examine(report)),
    publish,
  });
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
