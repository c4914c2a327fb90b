/** The verdict of `exec` or `go-test`: its exit code, its reports, and what both say about findings. */
import chalk from 'chalk';
import { signatureOf } from '../../judge/findings/finding.ts';
import { addKnownFindings, readKnownSignatures, type KnownSignatures } from '../../judge/findings/known.ts';
import { testCaseForFinding, NO_FAILURE, type TestCase as ReportedCase } from '../../views/ci/test-case.ts';
import type { SeedFinding, SeedRun, TestCase } from '../../run/command/engine.ts';
import { lastLines } from '../../run/command/output-file.ts';
import { formatWithCommas, plural } from '../../../platform/text/text.ts';
import { EXIT, type ExitCode } from '../exit-codes.ts';
import { humanOutput } from '../output.ts';
import { report, whyUnwritable } from '../../views/ci/reporters.ts';
import type { Campaign } from './seed-campaign.ts';
import type { SeedOptions } from '../options/seed-options.ts';
import { existsSync } from 'node:fs';

/** What was tested, and where its runs can be found. */
export interface TestSubject {
  /** The command or package. */
  readonly name: string;
  /** Sentences about what was not tested. */
  readonly notes: readonly string[];
  outputOf(testCase: TestCase): string;
  rerunCommandFor(testCase: TestCase): string;
}

/** A finding in the JSON output. `output` and `repeat` are those of the first seed. */
export interface ListedFinding {
  readonly signature: string;
  readonly summary: string;
  readonly known: boolean;
  readonly seeds: readonly number[];
  readonly output: string;
  readonly repeat: string;
}

const MAX_PROOF_LINES = 30;

/** Reads the known findings and checks the report files, so that a mistake is found before the first run. */
export function prepareVerdict(
  options: SeedOptions,
): { readonly knownSignatures: KnownSignatures } | { readonly problem: string } {
  const { known: file, updateKnown = false, reporter } = options;
  if (updateKnown && file === undefined) return { problem: '--update-known requires --known FILE' };
  const problem = whyUnwritable(reporter);
  if (problem !== undefined) return { problem };
  return file === undefined || (updateKnown && !existsSync(file))
    ? { knownSignatures: new Set() }
    : readKnownSignatures(file);
}

export function findingText({ summary, place }: SeedFinding): string {
  return place === undefined ? summary : `${place}: ${summary}`;
}

export function seedList(seeds: readonly number[], maxCount: number): string {
  return [...seeds.slice(0, maxCount), ...(seeds.length > maxCount ? ['…'] : [])].join(', ');
}

export function listedFindings(
  { groups }: Campaign<SeedRun>,
  subject: TestSubject,
): readonly ListedFinding[] {
  return groups.map(({ finding, firstCase, seeds, isKnown }) => ({
    signature: signatureOf(finding),
    summary: findingText(finding),
    known: isKnown,
    seeds,
    output: subject.outputOf(firstCase),
    repeat: subject.rerunCommandFor(firstCase),
  }));
}

/** Returns the lines about known findings, unknown runs and what was not tested. */
export function caveatLines(campaign: Campaign<SeedRun>, { notes }: TestSubject): readonly string[] {
  const { groups, unknown, unit, firstUnknown, inconclusiveReason, maxUnknown } = campaign;
  const tolerance = `${Number((100 * maxUnknown).toFixed(2))}% of the ${unit}s may be unknown (--max-unknown)`;
  return [
    ...groups
      .filter(({ isKnown }) => isKnown)
      .map(({ finding, seeds }) =>
        chalk.dim(`known, in ${plural(seeds.length, 'seed')}: ${signatureOf(finding)}`),
      ),
    ...notes,
    ...(firstUnknown === undefined || campaign.total === 1
      ? []
      : [
          `${plural(unknown, unit)} ${unknown === 1 ? 'was' : 'were'} unknown, such as ${firstUnknown}`,
          `At most ${tolerance}.`,
        ]),
    ...(inconclusiveReason === undefined || campaign.total === 1
      ? []
      : [`No verdict: ${inconclusiveReason}.`]),
  ];
}

/** Writes the reports and the file of known findings, and returns the exit code. */
export function finishCampaign(
  campaign: Campaign<SeedRun>,
  subject: TestSubject,
  options: SeedOptions,
): ExitCode {
  const output = humanOutput(options.json);
  if (options.updateKnown === true && options.known !== undefined) {
    const findings = uniqueBySignature(campaign).filter(({ isKnown }) => !isKnown);
    const added = addKnownFindings(
      options.known,
      findings.map(({ finding }) => finding),
    );
    output.line(`added ${plural(added, 'finding')} to ${options.known}`);
  }
  if (options.reporter.length > 0)
    report(options.reporter, reportedCases(campaign, subject), campaign.startedAt, output);
  if (campaign.verdict === 'invalid') return EXIT.violated;
  return campaign.wasInterrupted ? EXIT.interrupted : campaign.verdict === 'valid' ? EXIT.met : EXIT.unknown;
}

/** Returns one group for each signature. */
function uniqueBySignature({ groups }: Campaign<SeedRun>): Campaign<SeedRun>['groups'] {
  const seen = new Set<string>();
  return groups.filter(({ finding }) => !seen.has(signatureOf(finding)) && seen.add(signatureOf(finding)));
}

/** One test case for each finding, and one that says whether enough was tested. */
function reportedCases(campaign: Campaign<SeedRun>, subject: TestSubject): readonly ReportedCase[] {
  const { runs, passed, unit, wasInterrupted, inconclusiveReason, elapsedMs } = campaign;
  const place = { file: subject.name, suite: subject.name };
  const findings = uniqueBySignature(campaign).map(({ finding, firstCase, seeds, isKnown }) => {
    const file = subject.outputOf(firstCase);
    const failure = {
      reasons: [findingText(finding), `in ${plural(seeds.length, 'seed')}: ${seedList(seeds, 10)}`],
      proof: lastLines(file, MAX_PROOF_LINES),
      commands: [subject.rerunCommandFor(firstCase)],
      folder: file,
    };
    return testCaseForFinding(finding, { ...place, seed: firstCase.seed, isKnown, failure });
  });
  const problem = wasInterrupted ? 'interrupted' : inconclusiveReason;
  const reasons = [...(problem === undefined ? [] : [problem]), ...subject.notes];
  const wholeCase: ReportedCase = {
    ...place,
    name: `enough ${unit}s are conclusive`,
    status: problem === undefined ? 'met' : 'unknown',
    headline:
      problem ?? [`${formatWithCommas(passed)} of ${plural(runs, unit)} passed`, ...subject.notes].join('. '),
    failure: {
      ...NO_FAILURE,
      reasons: [...reasons, ...(campaign.firstUnknown ? [campaign.firstUnknown] : [])],
    },
    seconds: elapsedMs / 1000,
  };
  return [...findings, wholeCase];
}
