/** A stored plan keeps its own credentials, which a replay needs. Whatever shows the plan hides them. */
import { readFileSync } from 'node:fs';
import { parseDocument } from 'yaml';
import { secretsOf } from './secrets.ts';

export function readPlanToShow(file: string): string {
  const text = readFileSync(file, 'utf8');
  const plan = (parseDocument(text).toJS() ?? {}) as Parameters<typeof secretsOf>[0];
  // Unlike `***`, this is valid YAML without quotes.
  return secretsOf(plan).hide(text).replaceAll('***', '(hidden)');
}
