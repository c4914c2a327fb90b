/** Computes the exit code of an exploration. */
import {
  campaignResult,
  type CampaignResult,
  type VerdictFields,
} from '../../campaign/report/campaign-result.ts';
import { EXIT, type ExitCode } from '../exit-codes.ts';

const EXIT_BY_STATUS: { readonly [status in CampaignResult['status']]: ExitCode } = {
  met: EXIT.met,
  violated: EXIT.violated,
  unknown: EXIT.unknown,
  failed: EXIT.harness,
  'failed in user code': EXIT.usage,
};

export function campaignExitCode(report: VerdictFields & { readonly interrupted: boolean }): ExitCode {
  return report.interrupted ? EXIT.interrupted : EXIT_BY_STATUS[campaignResult(report).status];
}
