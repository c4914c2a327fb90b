/** Extracts proofs of isolation violations from a run's checks, one for each of the weakest violated levels. */
import { detailsOf } from '../../../checkers/details.ts';
import { titleOf } from '../../../checkers/transactions/explain.ts';
import type { TransactionsDetails } from '../../../checkers/transactions/transactions.ts';
import type { CheckResult } from '../../../checkers/types.ts';
import { formatWithCommas } from '../../../platform/text/text.ts';
import type { Explanation } from '../../store/verdict.ts';

/** A run with an SQL client adds the `statements` of the proof's transactions. */
export type Proof = TransactionsDetails['broken'][number] & { readonly statements?: readonly string[] };

/** Returns a suffix such as ` · 3 more like it`, or '' if `similarCount` is 0. */
export function similarCountSuffix(similarCount = 0): string {
  return similarCount === 0 ? '' : ` · ${formatWithCommas(similarCount)} more like it`;
}

/** Formats the heading of a proof, such as `write skew (G2-item)`. */
export function headingOf(proof: Proof): string {
  return `${titleOf(proof)}${proof.adya === undefined ? '' : ` (${proof.adya})`}`;
}

/** Returns the sentences of an explanation that a view still needs if it shows the checks' summaries and the proofs of transactions. */
export function sentencesBesideProof(
  { sentences, topics }: Explanation,
  checks: Parameters<typeof extractTransactionProofs>[0],
): readonly string[] {
  const first = sentences[0] ?? '';
  if (sentences.length === 1 && first.startsWith('Result: ')) return [];
  if (extractTransactionProofs(checks)[0]?.sentences[0] !== first) return sentences;
  return sentences.filter((_, at) => (topics?.[at] ?? 'finding') !== 'finding');
}

/** Returns no proofs if the `transactions` check found nothing or did not run. */
export function extractTransactionProofs(
  checks: readonly Pick<CheckResult, 'checker' | 'details'>[],
): readonly Proof[] {
  const { broken = [], others = [] } = detailsOf(checks, 'transactions') ?? {};
  return [...broken, ...others];
}
