/** The result of `faultline exec`, as JSON. */
import { dirname } from 'node:path';
import type { FinishedCampaign } from '../../../campaign/folder/campaign-folder.ts';
import { verdictOf } from '../../../campaign/report/campaign-result.ts';
import { listedFindings } from '../../../campaign/tests/test-findings.ts';
import { isReproduced, type ExaminedFailure } from '../../../diagnose/replay/confirm.ts';
import { decisiveSeeds, type SeedResult } from './exec-lines.ts';

/** `results` is in order of seeds, and `examined` has the seeds that ran again, by their folders. */
export function execJson(
  command: readonly string[],
  { report, folder }: FinishedCampaign,
  results: readonly SeedResult[],
  examined: ReadonlyMap<string, ExaminedFailure>,
  rerunCommand: (run: SeedResult) => string,
): object {
  const examinedOf = (output: string | undefined): ExaminedFailure | undefined =>
    examined.get(dirname(output ?? ''));
  const [first] = decisiveSeeds(results, report);
  const { shrunk, dumps = [] } = examinedOf(first?.output) ?? {};
  const failureJson = (run: SeedResult): object => {
    const { seed, status, reason, virtualMs, steps, hash, output, holds, holdsDropped } = run;
    return {
      ...{ seed, status, reason, virtualMs, steps, hash, output, holds, holdsDropped },
      earlier: run.comparisonWithEarlier,
      repeat: rerunCommand(run),
      reproduced: isReproduced(examinedOf(output)),
      ...(run === first && { shrunk, stacks: dumps.length === 0 ? undefined : dumps }),
    };
  };
  return {
    command,
    verdict: verdictOf(report),
    runs: results.length,
    interrupted: report.interrupted,
    elapsedMs: report.elapsed,
    findings: listedFindings(report).map((finding) => ({
      ...finding,
      reproduced: isReproduced(examinedOf(finding.output)),
    })),
    failures: results.filter(({ status }) => status !== 'passed').map(failureJson),
    hashes: Object.fromEntries(results.map(({ seed, hash }) => [seed, hash])),
    notes: report.tests?.holdNotes,
    campaign: folder,
    earlierFindings: report.earlier?.findings,
  };
}
