/** The page of a recording of any kind. */
import type { StoredRecording } from '../../diagnose/recording/locate.ts';
import type { Links } from '../html/links.ts';
import { seedPageHtml } from '../html/seed-page.ts';
import { renderRunReport } from './run-report.ts';

export async function renderRecording(stored: StoredRecording, links: Links): Promise<string> {
  return stored.kind === 'plan' ? renderRunReport(stored.run, links) : seedPageHtml(stored.seed, links);
}
