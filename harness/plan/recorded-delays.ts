/** Version 0.6.0 gave every simulation the delays of a search, without naming them in its plan. Its runs repeat only with them. */
import { readFileSync } from 'node:fs';
import { basename, dirname, join, resolve, win32 } from 'node:path';
import { isMap, parseDocument } from 'yaml';
import { hasDelaysInPlan, recordedBuildOf } from '../store/about-run.ts';
import { isSafeFile } from '../store/run-files.ts';

const DELAYS_OF_RELEASE = { reorderDelay: { min: '10ms', max: '100ms' }, slowFileCalls: true };

/** Returns `text` unchanged unless `file` is the plan of a simulation that 0.6.0 has recorded. */
export function addRecordedDelays(text: string, file: string): string {
  const lacksDelays = (run: string): boolean =>
    recordedBuildOf(run)?.split(' ')[0] === '0.6.0' && !hasDelaysInPlan(run);
  if (!runsStoredWith(file).some(lacksDelays)) return text;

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
  const report = join(folder, 'report.json');
  if (!/^\d+\.yaml$/.test(basename(file)) || !isSafeFile(folder, report)) return [];

  try {
    const { recorded } = JSON.parse(readFileSync(report, 'utf8')) as { recorded: { folder: string }[] };
    // The path may have the separators of any system.
    return recorded.map((run) => resolve(folder, '..', win32.basename(run.folder)));
  } catch {
    return []; // the campaign has not finished, or another tool wrote the report
  }
}
