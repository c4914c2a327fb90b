/** Summarizes each run and campaign for the list of results. */
import { existsSync, readFileSync } from 'node:fs';
import { basename } from 'node:path';
import { parseStartTime } from '../../campaign/folder/find-campaigns.ts';
import { campaignStatus } from '../html/campaign/campaign-status.ts';
import { testFindingTitle } from '../html/campaign/test-finding-section.ts';
import { isFinished, readCampaign } from '../html/campaign/stored-campaign.ts';
import { signatureOf } from '../../judge/findings/finding.ts';
import type { Links } from '../html/links.ts';
import type { ResultRow } from '../html/results-page.ts';
import { runStatus } from '../html/run-status.ts';
import { NoRunError } from '../report/run-report.ts';
import { readVerdict } from '../../store/read-verdict.ts';
import { isSafeFile } from '../../store/run-files.ts';
import { RunFolder } from '../../store/run-folder.ts';
import type { RunVerdict } from '../../store/verdict.ts';
import { isSeedFolder } from '../../store/seed-folders.ts';
import { MISSING_HISTORY, readRunState, type RunLocation } from '../tui/inspect/runs.ts';

const SEED_RESULTS = { valid: 'passed', invalid: 'failed', unknown: 'unknown' } as const;

export function runRow(location: RunLocation, links: Links): ResultRow {
  const { path, name, startedAt } = location;
  const row = { name, startedAt, files: links.folder(path) };
  if (isSeedFolder(path)) {
    const state = readRunState(location);
    if ('problem' in state) return { ...row, ...missingResultFields(state.problem) };
    const { verdict, host, pattern } = state.headline;
    return {
      ...row,
      page: links.run(path),
      status: { text: SEED_RESULTS[verdict], tone: verdict },
      host,
      findings: pattern === null ? [] : [pattern],
    };
  }
  const folder = new RunFolder(path);
  if (!existsSync(folder.history)) return { ...row, ...missingResultFields(MISSING_HISTORY) };

  const read = readVerdict(folder.verdict);
  if (!('verdict' in read))
    return { ...row, ...missingResultFields(read.isMissing ? undefined : read.problem) };
  const { verdict } = read;
  const host = verdict.host;
  const size = verdict.ops;
  const findings = findingsOf(verdict);
  return {
    ...row,
    page: links.run(path),
    status: runStatus(verdict, existsSync(folder.shrink)),
    system: systemOf(folder),
    host,
    size,
    findings,
  };
}

export function campaignRow(path: string, name: string, page: string, links: Links): ResultRow {
  const row = { name, startedAt: parseStartTime(path), files: links.folder(path) };
  try {
    const { report } = readCampaign(path);
    return {
      ...row,
      page,
      status: campaignStatus(report),
      system: report.system,
      host: report.host,
      size: report.tally.seeds,
      findings: [
        ...new Set(
          [...report.failures, ...(report.known ?? [])].map(report.tests ? testFindingTitle : signatureOf),
        ),
      ],
    };
  } catch (error) {
    if (!(error instanceof NoRunError)) throw error;
    return { ...row, ...missingResultFields(isFinished(path) ? error.message : undefined) };
  }
}

/** A run writes its plan in one form, and parsing hundreds of plans would slow down the list. */
function systemOf({ path, plan }: RunFolder): string | undefined {
  const text = isSafeFile(path, plan) ? readFileSync(plan, 'utf8') : '';
  const name = /^system:\s+(?:\{ )?name: ["']?([^\n,}"']+)/m.exec(text)?.[1]?.trim();
  return name && basename(name);
}

function missingResultFields(problem: string | undefined): Pick<ResultRow, 'page' | 'status' | 'findings'> {
  const text = problem === undefined ? 'not finished' : 'unreadable';
  return {
    page: undefined,
    status: { text, tone: 'neutral' },
    findings: problem === undefined ? [] : [problem],
  };
}

/** A node's unexpected exit, such as a panic, comes first, because it usually explains the other results. */
function findingsOf({ verdict, checks, explanation, findings = [] }: RunVerdict): readonly string[] {
  const exit = checks.find((check) => check.checker === 'nodes' && check.verdict !== 'valid');
  const decisive = checks.find((check) => check.verdict === verdict);
  const main = exit?.summary ?? explanation?.pattern ?? (verdict === 'valid' ? undefined : decisive?.summary);
  return main === undefined ? [] : [main, ...findings.slice(1).map(({ signature }) => signature)];
}
