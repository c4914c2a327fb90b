/** Recognizes a failed assertion in a user's invariant or check. It reports a violation, unlike any other exception. */
import { stripVTControlCharacters } from 'node:util';

/** Returns the message on one line. `node:assert`, Chai and Vitest throw an `AssertionError`, and Jest adds `matcherResult`. */
export function describeFailedAssertion(error: unknown): string | undefined {
  const { name, message, matcherResult } = Object(error) as Partial<Error> & { matcherResult?: unknown };
  if (name !== 'AssertionError' && matcherResult === undefined) return undefined;
  return stripVTControlCharacters(String(message)).replaceAll(/\s+/g, ' ').trim();
}
