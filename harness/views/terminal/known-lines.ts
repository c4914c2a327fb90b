/** Warns of known findings that may hide other defects. */
import chalk from 'chalk';
import { printableLine } from '../../../platform/text/printable.ts';

interface MatchedFinding {
  readonly signature: string;
  readonly wideEntries?: readonly string[] | undefined;
}

/** Signatures that say neither what has failed nor where. */
const VAGUE_SIGNATURE =
  /^stall: (?!.*\(in (?!script:)\S+\)$)|^recovery: (?:writes )?stuck$|unnamed failures? \(output@\w+\)$/;
const BURST_SIGNATURE = /^races: .* in a burst/;

export function knownWarnings(known: readonly MatchedFinding[]): readonly string[] {
  const wide = new Set(
    known.flatMap(({ signature, wideEntries = [] }) =>
      wideEntries.map((entry) => wideText(entry, signature)),
    ),
  );
  const vague = new Set(
    known.map(({ signature }) => signature).filter((signature) => VAGUE_SIGNATURE.test(signature)),
  );
  return [
    ...wide,
    ...[...vague].map(
      (entry) => `the known finding '${entry}' names no test or function, so it may hide other defects`,
    ),
    ...(known.some(({ signature }) => signature.startsWith('linearizable: '))
      ? [
          'a known violation of linearizability may hide later ones on the same key; with more keys, it hides fewer',
        ]
      : []),
  ].map((text) => chalk.yellow(`warning: ${printableLine(text)}`));
}

function wideText(entry: string, signature: string): string {
  return BURST_SIGNATURE.test(signature) && !BURST_SIGNATURE.test(entry)
    ? `'${signature}' counts as known, because the trials cannot tell it from '${entry}'; it may be a defect of its own, so look at it, and then list it with --update-known`
    : `the known finding '${entry}' is too wide, and may hide other defects; a search with --update-known narrows it`;
}

export const narrowedLine = (entry: string): string =>
  `narrowed '${printableLine(entry)}' to the findings that it has matched`;
