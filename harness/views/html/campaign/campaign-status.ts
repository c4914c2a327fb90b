/** The label and colour of a campaign's result, which follow the exit code of `explore` and `merge`. */
import { campaignResult } from '../../../campaign/report/campaign-result.ts';
import type { CampaignReport } from '../../../campaign/report/report.ts';
import type { Status } from '../document.ts';

export function campaignStatus(report: CampaignReport): Status {
  const { expect, tally, interrupted, missingShards = [], tests } = report;
  const { status } = campaignResult(report);
  if (status.startsWith('failed')) return { text: 'error', tone: 'invalid' };
  if (status === 'violated' && tally.invalid > 0)
    return { text: tests ? 'failed' : 'invalid', tone: 'invalid' };
  if (interrupted) return { text: 'interrupted', tone: 'unknown' };
  if (missingShards.length > 0) return { text: 'incomplete', tone: 'unknown' };
  if (status === 'unknown') return { text: 'unknown', tone: 'unknown' };
  if (status === 'violated') return { text: 'valid, expected invalid', tone: 'invalid' };
  if (expect === 'invalid') return { text: 'expected violation', tone: 'expected' };
  return tally.known
    ? { text: 'known violation', tone: 'expected' }
    : { text: tests ? 'passed' : 'valid', tone: 'valid' };
}
