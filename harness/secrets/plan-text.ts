/** A stored plan keeps its own credentials, which a replay needs. Whatever shows the plan hides them. */
import { readFileSync } from 'node:fs';
import { parseDocument } from 'yaml';
import { Secrets } from './secrets.ts';

export function readPlanToShow(file: string): string {
  const text = readFileSync(file, 'utf8');
  const { system = {} } = (parseDocument(text).toJS() ?? {}) as { readonly system?: object };
  // Unlike `***`, this is valid YAML without quotes.
  return new Secrets(system).hide(text).replaceAll('***', '(hidden)');
}
