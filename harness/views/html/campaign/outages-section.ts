/** The section of a campaign's page that lists its longest outage after each type of fault. */
import { formatOutageLength } from '../../../../checkers/run/outages/report.ts';
import { shownNameOfFault } from '../../../../history/fault-traits.ts';
import type { CampaignReport } from '../../../campaign/report/report.ts';
import { narrowColumn, note, numberColumn, table } from '../components.ts';
import type { Section } from '../document.ts';

export function outagesSection({ exposure }: CampaignReport): Section | undefined {
  const { outages = [] } = exposure ?? {};
  if (outages.length === 0) return undefined;
  const rows = outages.map(({ fault, ms, seed }) => [shownNameOfFault(fault), formatOutageLength(ms), seed]);
  return {
    id: 'outages',
    title: 'Longest outages',
    label: 'Outages',
    body: [
      note(
        'The longest time in which a healthy majority served no write, by the type of fault that it followed.',
      ),
      table([narrowColumn('After'), numberColumn('Length'), numberColumn('Seed')], rows),
    ],
  };
}
