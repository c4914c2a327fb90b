/** What `exec` and `go-test` do alike before and after their campaigns. */
import { plural } from '../../../platform/text/text.ts';
import type { FinishedCampaign } from '../../campaign/folder/campaign-folder.ts';
import { verdictOf } from '../../campaign/report/campaign-result.ts';
import { saveCampaignShard } from '../../campaign/shards/save-shard.ts';
import type { TestCampaignSettings } from '../../campaign/tests/test-settings.ts';
import { testFindings, uniqueBySignature } from '../../campaign/tests/test-findings.ts';
import { ANY_TIMING } from '../../campaign/tests/timing-triage.ts';
import { addKnownFindings, narrowKnownFindings } from '../../judge/findings/known.ts';
import { optionsOf, type TestSubject } from '../../run/command/test-subject.ts';
import { campaignCases } from '../../views/ci/campaign-cases.ts';
import { report as writeReports, whyUnwritable } from '../../views/ci/reporters.ts';
import { pageLine, RESUME_LINE } from '../../views/terminal/campaign/earlier-lines.ts';
import { EXIT, type ExitCode } from '../exit-codes.ts';
import { readKnownOption } from '../options/known-option.ts';
import type { SeedOptions } from '../options/seed-options.ts';
import { humanOutput, printError } from '../output.ts';
import { campaignExitCode } from './campaign-exit.ts';
import { narrowedLine } from '../../views/terminal/known-lines.ts';

/** Reads the known findings and checks the options, so that a mistake is found before the first run. */
export function campaignSettingsOf(
  options: SeedOptions,
  /** The number of seeds without `--seeds` and `--for`. Undefined to run a single seed and show its output. */
  defaultSeeds: number | undefined,
): TestCampaignSettings | { readonly problem: string } {
  const seeds = options.seeds ?? (options.for === undefined ? defaultSeeds : Infinity);
  const needy = (['shard', 'queue', 'resume', 'from'] as const).find((name) => options[name] !== undefined);
  if (seeds === undefined && needy !== undefined) return { problem: `--${needy} requires --seeds or --for` };
  const problem = whyUnwritable(options.reporter);
  const known = problem === undefined ? readKnownOption(options) : { problem };
  if ('problem' in known) return known;
  const knownSignatures = new Set([
    ...known.knownSignatures,
    ...(options.allowTiming === true ? [ANY_TIMING] : []),
  ]);
  return { ...options, knownSignatures, seeds: seeds ?? 1, isSingleSeed: seeds === undefined };
}

/** Writes the known findings, the reports and the record of a shard, and returns the exit code. */
export function finishTestCampaign(
  campaign: FinishedCampaign,
  { spec, name, sources = '' }: TestSubject,
  { knownSignatures, seeds, failFast = false }: TestCampaignSettings,
  options: SeedOptions,
): ExitCode {
  const { report, folder, startedAt } = campaign;
  const { shard, out, known } = options;
  const output = humanOutput(options.json);
  if (folder !== undefined) output.line(report.interrupted ? RESUME_LINE : pageLine(folder));
  if (options.updateKnown === true && known !== undefined) {
    const findings = uniqueBySignature(testFindings(report)).filter(({ isKnown }) => !isKnown);
    if (!report.interrupted) output.lines(narrowKnownFindings(known, report.known ?? []).map(narrowedLine));
    output.line(`added ${plural(addKnownFindings(known, findings), 'finding')} to ${known}`);
  }
  const isEmptyShard = shard !== undefined && seeds < shard.index && report.tests?.total === 0;
  writeReports(options.reporter, isEmptyShard ? [] : campaignCases(report, folder), startedAt, output);
  if (shard !== undefined) {
    // The shards of one campaign start at different times.
    const { date: _, ...runOptions } = optionsOf(spec);
    const shared = {
      ...runOptions,
      'fail-fast': failFast,
      'max-unknown': report.maxUnknown!,
      ...(Number.isFinite(seeds) && { seeds }),
      ...(options.for !== undefined && { for: options.for }),
    };
    const plans = [{ name, seed: report.first, text: sources }];
    output.line(
      saveCampaignShard(
        { command: spec.command, plans, options: shared, shard, out, knownSignatures },
        campaign,
      ),
    );
  }
  if (report.tests?.optionError !== undefined) printError(report.tests.optionError);
  if (isEmptyShard) return EXIT.met;
  return verdictOf(report) === 'invalid' ? EXIT.violated : campaignExitCode(report);
}
