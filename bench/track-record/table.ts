/** Formats the rows of docs/reference/track-record.md. */
import { isSwarm, type Row } from './rows.ts';
import type { Search } from './search.ts';

export function tableRow(row: Row, bug: readonly Search[], control: Search | undefined): string {
  const { name, title, source, release, command } = row;
  const controlName = row.control && [row.control.release, ...(row.control.arguments ?? [])].join(' ');
  const result = control === undefined ? 'not run' : `${control.outcome} after ${control.seconds} s`;
  const cells = [
    `\`${name}\``,
    `[${title}](${source})`,
    row.package === undefined ? `${release} (Debian)` : release,
    isSwarm(row) ? 'swarm' : 'aimed plan',
    `\`${command}\``,
    bug.map(({ outcome, seconds }) => (outcome === 'found' ? `${seconds} s` : 'missed')).join(', '),
    controlName === undefined ? 'none' : `${controlName}: ${result}`,
  ];
  return `| ${cells.join(' | ')} |`;
}

/** Replaces the row with this name, or appends the row to the page's first table. */
export function withRow(page: string, name: string, line: string): string {
  const lines = page.split('\n');
  const existing = lines.findIndex((one) => one.startsWith(`| \`${name}\``));
  const end = lines.findIndex((one, at) => !one.startsWith('|') && lines[at - 1]?.startsWith('|'));
  return (existing < 0 ? lines.toSpliced(end, 0, line) : lines.with(existing, line)).join('\n');
}
