/**
 * A finding is one kind of anomaly, log template, assertion, crash or stall that a run showed. Every command decides its
 * exit code from findings, and groups seeds by their signatures.
 */
import { matchesButForSecrets } from '../../secrets/comparison.ts';

export interface Finding {
  /** The check that reported it, such as `linearizable` or `nodes`. */
  readonly checker: string;
  /** What went wrong, without the values, ids and times that vary between runs. */
  readonly kind: string;
  /** A one-line description of this occurrence. */
  readonly summary: string;
  /** See `Anomaly`. */
  readonly stopsService?: true | undefined;
  /** The other signatures by which a file of known findings may list it. */
  readonly aliases?: readonly string[] | undefined;
  /** Those of the aliases that other defects have too, such as the signature without its function. */
  readonly wideAliases?: readonly string[] | undefined;
}

export function signatureOf({ checker, kind }: Pick<Finding, 'checker' | 'kind'>): string {
  return `${checker}: ${kind}`;
}

const AFTER_CRASH = ', after a crash';

/** A finding that may follow from a crash has a kind of its own, so that its entry as a known finding hides no independent one. */
export const afterCrash = (kind: string): string => kind + AFTER_CRASH;

/** Returns the kind or signature that the finding would have in a run without a crash. */
export const withoutCause = (text: string): string =>
  text.endsWith(AFTER_CRASH) ? text.slice(0, -AFTER_CRASH.length) : text;

/** What is accepted by itself is also accepted after a crash. */
const ownSignatures = (finding: Finding): readonly string[] => [
  signatureOf(finding),
  withoutCause(signatureOf(finding)),
];

/** Returns a signature as a YAML scalar, which can be pasted into a plan or a file of known findings. */
export function quotedSignature(finding: Pick<Finding, 'checker' | 'kind'>): string {
  return `'${signatureOf(finding).replaceAll("'", "''")}'`;
}

/** Returns an alias that matches only if all of the signatures are listed. */
export const allOf = (signatures: readonly string[]): string => signatures.join('\0');

/** Beside a signature in a set, this says that it matches no alias. */
export const exactMark = (signature: string): string => `exactly ${signature}`;

export function matchesAnySignature(finding: Finding, signatures: ReadonlySet<string>): boolean {
  return (
    ownSignatures(finding).some(
      (own) => signatures.has(own) || signatures.values().some((listed) => matchesButForSecrets(listed, own)),
    ) || matchingAliases(finding, signatures).length > 0
  );
}

/** Returns the listed signatures that match a finding and may match other defects too. */
export function wideEntriesOf(finding: Finding, signatures: ReadonlySet<string>): readonly string[] {
  // `--allow-timing` is meant to match every finding of timing.
  return finding.checker === 'timing' || ownSignatures(finding).some((own) => signatures.has(own))
    ? []
    : matchingAliases(finding, signatures);
}

function matchingAliases({ aliases = [] }: Finding, signatures: ReadonlySet<string>): readonly string[] {
  // A file may list a text that the finding hides.
  const asListed = (part: string): string =>
    part.includes('***') && !signatures.has(part)
      ? ([...signatures].find((listed) => matchesButForSecrets(listed, part)) ?? part)
      : part;
  const matching = aliases
    .map((alias) => alias.split('\0').map(asListed))
    .filter((parts) => parts.every((part) => signatures.has(part) && !signatures.has(exactMark(part))));
  return [...new Set(matching.flat())];
}

/** Derives a kind from a summary, by removing its values, ids, counts and times. */
export function deriveFindingKind(summary: string): string {
  return summary
    .replaceAll(/"(?:[^"\\]|\\.)*"/g, '…')
    .replaceAll(/, and \d+ more.*$/gs, '')
    .replaceAll(/\d+(?:[.,]\d+)*/g, '#')
    .slice(0, 160);
}
