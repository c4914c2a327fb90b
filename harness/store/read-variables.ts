/** Remembers enough of the environment variables that a simulation has read to tell a replay which of them have changed. */
import { createHash } from 'node:crypto';
import { isCredentialName } from '../secrets/names.ts';
import { recordedVariablesOf, recordVariables } from './about-run.ts';

/** A short setting, such as `production` or `8080`. Any other value may be a secret, which even a digest would help to guess. */
const SETTING = /^[\w.,:*-]{0,16}$/;

function fingerprintOf(name: string): string {
  const value = process.env[name];
  if (value === undefined) return 'unset';
  return SETTING.test(value) && !isCredentialName(name)
    ? createHash('sha256').update(value).digest('hex').slice(0, 2)
    : 'set';
}

export function storeReadVariables(folder: string, names: readonly string[]): void {
  if (names.length > 0)
    recordVariables(folder, Object.fromEntries(names.toSorted().map((name) => [name, fingerprintOf(name)])));
}

export function changedVariablesOf(folder: string): readonly string[] {
  return Object.entries(recordedVariablesOf(folder)).flatMap(([name, recorded]) =>
    recorded === fingerprintOf(name) ? [] : name,
  );
}
