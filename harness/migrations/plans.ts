/** Version 0.6.0 gave every simulation the delays of a search, without naming them in its plan. Its runs repeat only with them. */
import { existsSync, readdirSync } from 'node:fs';
import { basename, dirname, join, resolve, win32 } from 'node:path';
import { isMap, parseDocument } from 'yaml';
import { METADATA_FILE } from '../store/about-run.ts';
import { objectsAt, readFields, type Fields } from './fields.ts';

const REPORT_FILE = 'report.json';
const CAMPAIGN_PREFIX = 'explored-';
const DELAYS_OF_RELEASE = { reorderDelay: { min: '10ms', max: '100ms' }, slowFileCalls: true };

/** Returns `text` unchanged unless `file` is the plan of a simulation that 0.6.0 has recorded. A shard's record names its `build`. */
export function migratePlan(text: string, file: string, build?: string): string {
  const lacksDelays = ({ faultline, format, delaysInPlan }: Fields): boolean =>
    String(faultline).split(' ')[0] === '0.6.0' && format === 1 && delaysInPlan !== true;
  const records =
    build === undefined
      ? runsStoredWith(file).map((run) => readFields(run, METADATA_FILE))
      : [{ format: 1, faultline: build }];
  if (!records.some(lacksDelays)) return text;

  const doc = parseDocument(text);
  const sim = doc.get('sim');
  if (doc.errors.length > 0 || doc.get('host') !== 'sim' || !isMap(sim)) return text;

  for (const [field, value] of Object.entries(DELAYS_OF_RELEASE)) if (!sim.has(field)) sim.set(field, value);
  return doc.toString({ lineWidth: 0 });
}

/** A campaign's folder does not name its release, but the runs that it has recorded beside itself do. */
function runsStoredWith(file: string): readonly string[] {
  const folder = dirname(file);
  if (basename(file) === 'plan.yaml') return [folder];
  if (!/^\d+\.yaml$/.test(basename(file))) return [];
  // The path may have the separators of any system.
  return reportsOf(folder)
    .flatMap((report) => objectsAt(report, 'recorded'))
    .map((run) => resolve(folder, '..', win32.basename(String(run['folder']))));
}

/** The `merge` of 0.6.0 left each shard's plans in a folder without a report, which the merged report beside it names. */
function reportsOf(folder: string): readonly Fields[] {
  if (existsSync(join(folder, REPORT_FILE))) return [readFields(folder, REPORT_FILE)];
  const parent = resolve(folder, '..');
  const name = basename(resolve(folder));
  if (!name.startsWith(CAMPAIGN_PREFIX)) return [];
  return readdirSync(parent)
    .filter((other) => other.startsWith(CAMPAIGN_PREFIX))
    .map((other) => readFields(join(parent, other), REPORT_FILE))
    .filter((report) => JSON.stringify(report).split(/[\\/]/).includes(name));
}
