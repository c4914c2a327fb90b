/** A stored plan keeps its own credentials, which a replay needs. Whatever shows the plan hides them. */
import { readFileSync } from 'node:fs';
import { isPair, parseDocument, visit, type Document } from 'yaml';
import { isSecretNumber } from './names.ts';
import { secretsOf } from './secrets.ts';

export function readPlanToShow(file: string): string {
  const text = readFileSync(file, 'utf8');
  const doc = parseDocument(text);
  const plan = (doc.toJS() ?? {}) as Parameters<typeof secretsOf>[0];
  // Unlike `***`, this is valid YAML without quotes.
  return secretsOf(plan).hide(hideNumbersInRequests(text, doc)).replaceAll('***', '(hidden)');
}

/** A PIN is too short to be searched for, so it is hidden where it stands. */
function hideNumbersInRequests(text: string, doc: Document): string {
  const ranges: (readonly number[])[] = [];
  visit(doc, {
    Scalar(key, { value, range }, ancestors) {
      const names = ancestors.filter(isPair).map((pair) => String(pair.key));
      const body = names.findIndex((name) => name === 'json' || name === 'form');
      const digits = String(value);
      if (
        key !== 'key' &&
        range &&
        body >= 0 &&
        /^\d+$/.test(digits) &&
        isSecretNumber(names.slice(body + 1), digits)
      )
        ranges.push(range);
    },
  });
  return ranges.reduceRight((shown, [from, to]) => `${shown.slice(0, from)}***${shown.slice(to)}`, text);
}
