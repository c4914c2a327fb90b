/** Computes the exit code of a campaign. */
import {
  campaignResult,
  type CampaignResult,
  type VerdictFields,
} from '../../campaign/report/campaign-result.ts';
import { EXIT, type ExitCode } from '../exit-codes.ts';
import { printError } from '../output.ts';

const EXIT_BY_STATUS: { readonly [status in CampaignResult['status']]: ExitCode } = {
  met: EXIT.met,
  violated: EXIT.violated,
  unknown: EXIT.unknown,
  failed: EXIT.harness,
  'failed in user code': EXIT.usage,
};

export function campaignExitCode(report: VerdictFields & { readonly interrupted: boolean }): ExitCode {
  if (report.interrupted) return EXIT.interrupted;
  const exit = EXIT_BY_STATUS[campaignResult(report).status];
  return exit === EXIT.met && report.tests?.optionError !== undefined ? EXIT.usage : exit;
}

/** Prints why a campaign could not use its queue. Throws any other error again. */
export function campaignErrorExitCode(error: unknown, interruption: AbortSignal): ExitCode {
  if (!(error instanceof Error && error.name === 'QueueUnusable')) throw error;
  if (interruption.aborted) return EXIT.interrupted;
  const isResumable = 'isResumable' in error;
  printError(
    isResumable ? `${error.message}; once that is fixed, run the same command with --resume` : error.message,
  );
  return EXIT.harness;
}
