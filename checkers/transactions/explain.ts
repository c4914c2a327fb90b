/** Puts a proof into words: the anomaly's name, the transactions involved, and the argument. */
import { formatNsAsSeconds, formatNsInterval } from '../wording.ts';
import type { Proof } from './judge.ts';
import { LOST_APPEND, type AnomalyText } from './proofs/anomaly-text.ts';
import { ProofLabels, type ProofEvidence, type ProofTransaction } from './proofs/labels.ts';
import { describeCycle } from './proofs/cycles.ts';
import { describeMisread } from './proofs/misreads.ts';
import { explainRegisterProof } from './registers/explanation.ts';
import { describePredicateProof } from './proofs/phantoms.ts';

export type Anomaly = { readonly [member in keyof AnomalyText]: AnomalyText[member] } & {
  /** The transactions that the sentences call T1, T2, … */
  readonly transactions: readonly ProofTransaction[];
  /** The index of the invocation of the last transaction whose read the proof cites. */
  readonly failing?: number;
  /** The number of further anomalies of the same kind. */
  readonly more?: number;
};

export function anomalyOf(evidence: ProofEvidence, proof: Proof): Anomaly {
  const labels = new ProofLabels(evidence);
  const account = describeProof(labels, proof);
  const transactions = labels.buildTransactionTable();
  const isLoss = account.title === LOST_APPEND;
  // Omit the count of similar anomalies for a lost append: it counts reads or cycles, but would be mistaken for a count
  // of lost appends.
  const similarCount = 'more' in proof && !isLoss ? proof.more : 0;
  return {
    ...account,
    transactions,
    ...(labels.lastReader !== undefined && { failing: labels.lastReader }),
    ...(similarCount && { more: similarCount }),
  };
}

/** Returns the name to show to people. */
export function titleOf({ name, title }: Pick<Anomaly, 'name' | 'title'>): string {
  return title ?? name;
}

/** `op 4 – 7, n1, 1.200 s – 1.310 s`. Omits what the history does not record. */
export function describeOrigin({ begin, end, node, invoked = 0, completed }: ProofTransaction): string {
  const time = completed ? formatNsInterval(invoked, completed) : formatNsAsSeconds(invoked);
  const parts = [`op ${begin}${end === null ? '' : ` – ${end}`}`, node, (invoked > 0 || completed) && time];
  return parts.filter(Boolean).join(', ');
}

/** Returns a self-contained explanation, for views that have no table. The argument comes first, for small screens. */
export function explanationOf(anomaly: Anomaly): { pattern: string; sentences: readonly string[] } {
  const legend = anomaly.transactions.map(
    (transaction, at) =>
      `T${at + 1}, process ${transaction.process} (${describeOrigin(transaction)}): ${transaction.steps}`,
  );
  return {
    pattern: titleOf(anomaly),
    sentences: [...anomaly.sentences, ...(legend.length > 0 ? [`${legend.join('; ')}.`] : [])],
  };
}

function describeProof(labels: ProofLabels, proof: Proof): AnomalyText {
  if (labels.evidence.predicates !== undefined) return describePredicateProof(labels, proof);
  switch (proof.kind) {
    case 'misread':
      return describeMisread(labels, proof.misread);
    case 'cycle':
    case 'lack':
      return describeCycle(labels, proof);
    case 'forced':
    case 'cases':
    case 'exhausted': {
      const whole = (transaction: number): number => proof.part?.transactions[transaction] ?? transaction;
      const { cycle = [], ...text } = explainRegisterProof(
        proof.part?.history.recording ?? labels.recording,
        proof,
        (transaction) => labels.label(whole(transaction)),
      );
      for (const { reader } of cycle) if (reader !== undefined) labels.noteReader(whole(reader));
      const circle = cycle.map(({ from, before }) => ({
        transaction: labels.tableRowIndex(whole(from)),
        before,
      }));
      return { ...text, ...(circle.length > 1 && { circle }) };
    }
  }
}
