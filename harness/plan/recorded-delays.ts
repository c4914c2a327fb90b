/** Version 0.6.0 gave every simulation the delays of a search, without naming them in its plan. Its runs repeat only with them. */
import { basename, dirname } from 'node:path';
import { isMap, parseDocument } from 'yaml';
import { hasDelaysInPlan, recordedBuildOf } from '../store/about-run.ts';

const DELAYS_OF_RELEASE = { reorderDelay: { min: '10ms', max: '100ms' }, slowFileCalls: true };

/** Returns `text` unchanged unless `file` is the plan of a simulation that 0.6.0 has recorded. */
export function addRecordedDelays(text: string, file: string): string {
  const folder = dirname(file);
  const version = basename(file) === 'plan.yaml' ? recordedBuildOf(folder)?.split(' ')[0] : undefined;
  if (version !== '0.6.0' || hasDelaysInPlan(folder)) return text;

  const doc = parseDocument(text);
  const sim = doc.get('sim');
  if (doc.errors.length > 0 || doc.get('host') !== 'sim' || !isMap(sim)) return text;

  for (const [field, value] of Object.entries(DELAYS_OF_RELEASE)) if (!sim.has(field)) sim.set(field, value);
  return doc.toString({ lineWidth: 0 });
}
