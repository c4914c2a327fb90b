/** The page of a recording of any kind. */
import type { StoredRecording } from '../../diagnose/recording/locate.ts';
import type { Links } from '../html/links.ts';
import { seedPageHtml } from '../html/seed-page.ts';
import { renderRunReport, type ReplayPermission } from './run-report.ts';

export async function renderRecording(
  stored: StoredRecording,
  links: Links,
  replay?: ReplayPermission,
): Promise<string> {
  return stored.kind === 'plan'
    ? renderRunReport(stored.run, links, replay)
    : seedPageHtml(stored.seed, links);
}
