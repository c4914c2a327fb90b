/** The page of a recording of any kind. */
import type { StoredRecording } from '../../diagnose/recording/locate.ts';
import type { Links } from '../html/links.ts';
import { seedPageHtml } from '../html/seed-page.ts';
import { stageRunReport, type ReplayPermission, type StagedPage } from './run-report.ts';

export async function stageRecording(
  stored: StoredRecording,
  links: Links,
  replay?: ReplayPermission,
): Promise<StagedPage> {
  if (stored.kind === 'plan') return stageRunReport(stored.run, links, replay);
  const html = await seedPageHtml(stored.seed, links);
  return { start: () => html, rest: () => Promise.resolve(''), whole: () => Promise.resolve(html) };
}
