/** Examines the failures of `exec`: one run of each new finding, or else the first run that keeps the campaign from passing. */
import { dirname } from 'node:path';
import { readHolds, readSummary } from '../../../tracer/index.ts';
import { failedTestOf, isolateFailure } from '../../diagnose/cause/isolate.ts';
import { mapConcurrently } from '../../diagnose/recording/concurrently.ts';
import { signatureOf } from '../../judge/findings/finding.ts';
import type { TestCase } from '../../run/command/engine.ts';
import type { CommandDetails, CommandSubject } from '../../run/command/subject.ts';
import { selectionText } from '../../run/runners/suite/suite.ts';
import { verdictOf } from '../report/campaign-result.ts';
import type { CampaignReport } from '../report/report.ts';
import type { Triage } from '../triage.ts';
import {
  examinationDeadline,
  examineFailures,
  type ExaminationOptions,
  type ExaminedTests,
} from './examine-failures.ts';
import {
  examplesOf,
  groupByCause,
  repeatedExamples,
  withCauses,
  type Example,
  type SharedCause,
} from './shared-causes.ts';

/** Further findings only run a second time. */
const MAX_EXPLAINED_RUNS = 20;
/** Of the examination's time, running the failed tests alone may take this share. */
const ISOLATION_SHARE = 1 / 3;

export interface SeedResult extends CommandDetails {
  readonly result: Triage['status'];
}

export interface ExaminedCommand extends ExaminedTests {
  /** The runs that were examined. */
  readonly shown: readonly SeedResult[];
  readonly causes: readonly SharedCause<SeedResult>[];
}

interface CommandExaminationOptions extends ExaminationOptions {
  readonly subject: CommandSubject;
  readonly isSingleSeed?: boolean;
  rerunCommand(testCase: TestCase): string;
}

export const runName = ({ seed, selection }: CommandDetails): string =>
  `seed ${seed}${selectionText(selection)}`;

/** Returns the seeds that keep the campaign from passing. `results` is in order of seeds, here and below. */
export function decisiveSeeds(results: readonly SeedResult[], report: CampaignReport): readonly SeedResult[] {
  const verdict = verdictOf(report);
  return verdict === 'valid'
    ? []
    : results.filter(({ result, output }) =>
        verdict === 'invalid'
          ? result === 'invalid'
          : result === 'unknown' || (result === 'skipped' && output !== undefined),
      );
}

export async function examineCommand(
  report: CampaignReport,
  results: readonly SeedResult[],
  options: CommandExaminationOptions,
): Promise<ExaminedCommand> {
  const deadline = examinationDeadline(report, options);
  const examples = await withIsolatedRuns(examplesOf(report, results), deadline, options);
  const shown =
    examples.length > 0
      ? [...new Set(examples.map(({ runs }) => runs[0]!))]
      : decisiveSeeds(results, report).slice(0, 1);
  const repeated = repeatedExamples(examples);
  const isRepeated = (run: SeedResult): boolean =>
    repeated.size > 0 && examples.every((example) => example.runs[0] !== run || repeated.has(example));
  const failedSeeds = shown
    .toSorted((a, b) => Number(isRepeated(a)) - Number(isRepeated(b)))
    .map((run, index) => ({
      folder: dirname(run.output!),
      name: runName(run),
      signatures: examples.filter(({ runs }) => runs[0] === run).map(({ finding }) => signatureOf(finding)),
      steps: run.steps,
      isRepeated: isRepeated(run),
      shrinks: index < MAX_EXPLAINED_RUNS && !options.isSingleSeed && options.shrink === true,
    }));
  const examined = await examineFailures(failedSeeds, deadline, options);
  const causes =
    examples.length > 0
      ? groupByCause(examples, (run) => examined.get(dirname(run.output!))!)
      : shown.map((run) => ({ name: undefined, findings: [], run, explanation: {} }));
  return { report: withCauses(report, examples, causes, options.rerunCommand), shown, examined, causes };
}

/** Puts a run of the failed test alone before the runs of each finding, if one can be found. */
async function withIsolatedRuns(
  examples: readonly Example<SeedResult>[],
  end: number,
  { subject, shrink, isSingleSeed, jobs, signal, listener }: CommandExaminationOptions,
): Promise<readonly Example<SeedResult>[]> {
  // Without `suite`, the user or the options have ruled out running a part of the tests.
  const { suite } = subject;
  if (suite === undefined || shrink !== true || isSingleSeed === true) return examples;
  const deadline = performance.now() + (end - performance.now()) * ISOLATION_SHARE;
  const options = {
    deadline,
    signal,
    onRun: (test: string, runs: number) => listener.onIsolating?.(test, runs),
  };
  const isolated = new Map<Example<SeedResult>, SeedResult>();
  /** One test can have several findings in a run, and then mostly has them alone too. */
  const isolateAll = async (ofOneRun: readonly Example<SeedResult>[]): Promise<void> => {
    const { seed, selection, output } = ofOneRun[0]!.runs[0]!;
    const folder = dirname(output!);
    const cpuMs = readSummary(folder)?.cpuMs;
    if (cpuMs === undefined) return;
    const failure = { seed, only: selection?.only, cpuMs, held: readHolds(folder)?.held ?? [] };
    const found: SeedResult[] = [];
    const triedTests = new Set<string | undefined>();
    for (const example of ofOneRun) {
      const { finding } = example;
      if (!triedTests.has(failedTestOf(finding))) {
        triedTests.add(failedTestOf(finding));
        const alone = await isolateFailure(subject, suite.tests, { ...failure, finding }, options);
        if (alone !== undefined) found.push({ ...alone, result: 'invalid' });
      }
      const run = found.find(({ findings }) => findings.map(signatureOf).includes(signatureOf(finding)));
      if (run !== undefined) isolated.set(example, run);
    }
  };
  const repeated = repeatedExamples(examples);
  const explained = [...examples.filter((one) => !repeated.has(one)), ...repeated].slice(
    0,
    MAX_EXPLAINED_RUNS,
  );
  const byRun = [...new Set(explained.map(({ runs }) => runs[0]))].map((run) =>
    explained.filter(({ runs }) => runs[0] === run),
  );
  await mapConcurrently(byRun, jobs, isolateAll).finally(listener.clear);
  return examples.map((example) => {
    const alone = isolated.get(example);
    return alone === undefined ? example : { ...example, runs: [alone, ...example.runs] };
  });
}
