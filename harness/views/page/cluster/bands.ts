/** The rules of the role bands, which the dashboard shares with the cluster view. */
import type { BandFault, BandSection, Fields } from './data.ts';

const LEADING_ROLE = /^(leader|primary|master|coordinator)$/i;

/** Returns the section that a node's state begins, or undefined if `last` continues. */
export function nextSection(
  last: BandSection | undefined,
  from: number,
  node: string,
  fields: Fields,
): BandSection | undefined {
  const section = { from, ...describeState(node, fields) };
  return section.labels[0] === last?.labels[0] && section.tone === last?.tone ? undefined : section;
}

export function describeState(node: string, fields: Fields): Omit<BandSection, 'from'> {
  const { state = 'up', leader, epoch, term = epoch } = fields;
  if (state === 'paused') return { tone: 'paused', labels: ['paused'] };
  if (state !== 'up') return { tone: 'down', labels: [String(state)] };
  const role = String(fields['role'] ?? '');
  if (role === '') return { tone: 'unknown', labels: [] };
  const tone =
    LEADING_ROLE.test(role) || leader === node ? 'leader' : /candidate/i.test(role) ? 'candidate' : 'member';
  const task = String(fields['task'] ?? '');
  if (tone === 'member' && task !== '')
    return { tone: 'busy', labels: [task, task.replace(/^(.)\S* /u, '$1'), [...task][0]!.toUpperCase()] };
  const letter = tone === 'member' ? [...role][0]! : [...role][0]!.toUpperCase();
  if (term === undefined || term === 0) return { tone, labels: [role, letter] };
  const name = 'term' in fields ? 'term' : 'epoch';
  return { tone, labels: [`${role}, ${name} ${term}`, `${role} ${term}`, `${letter}${term}`, letter] };
}

/** Distributes faults over rows, so that those of a row do not overlap. */
export function stackFaults(faults: readonly BandFault[]): readonly (readonly BandFault[])[] {
  const rows: BandFault[][] = [];
  for (const fault of faults.toSorted((a, b) => a.from - b.from)) {
    const row = rows.find((one) => one.at(-1)!.until <= fault.from);
    if (row === undefined) rows.push([fault]);
    else row.push(fault);
  }
  return rows;
}
