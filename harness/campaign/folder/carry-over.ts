/** Reruns the findings of an earlier campaign, says which remain, and collects the findings for the next campaign. */
import { matchesAnySignature, signatureOf } from '../../judge/findings/finding.ts';
import type { Judged } from '../../run/subject.ts';
import type { CountedCase } from '../campaign.ts';
import type { EarlierFinding } from '../report/report.ts';
import { belongsToShard, type Shard } from '../shards/shard.ts';
import { CASES_PER_FINDING, type SavedFinding } from './corpus-file.ts';

/** More than this means that signatures vary from seed to seed. */
const MAX_FINDINGS = 500;
/** A finding is dropped after this many campaigns in a row have not seen it. */
const MAX_MISSES = 10;

export interface CaseCodec<Case> {
  save(testCase: Case): unknown;
  /** Returns undefined if the case does not apply to the present subject. */
  restore(saved: unknown): Case | undefined;
}

interface TrackedFinding {
  readonly saved: SavedFinding;
  /** The indexes of its cases in this shard. */
  readonly indexes: readonly number[];
  conclusiveRuns: number;
  hasRecurred: boolean;
}

export class CarryOver<Case> {
  /** The cases to rerun in all shards. */
  readonly allReruns: readonly Case[];
  /** Those of this shard. The strategy must choose them first, in this order. */
  readonly reruns: readonly Case[];
  readonly #codec: CaseCodec<Case>;
  readonly #earlier: readonly TrackedFinding[];
  readonly #found = new Map<string, SavedFinding>();

  constructor(earlier: readonly SavedFinding[], codec: CaseCodec<Case>, shard: Shard) {
    const cases = new Map<string, Case>();
    for (const saved of earlier.flatMap((finding) => finding.cases)) {
      const testCase = cases.get(JSON.stringify(saved)) ?? codec.restore(saved);
      if (testCase !== undefined) cases.set(JSON.stringify(saved), testCase);
    }
    const ownKeys = [...cases.keys()].filter((_, place) => belongsToShard(shard, place));
    this.allReruns = [...cases.values()];
    this.reruns = ownKeys.map((key) => cases.get(key)!);
    this.#codec = codec;
    this.#earlier = earlier.map((saved) => ({
      saved,
      indexes: saved.cases.map((one) => ownKeys.indexOf(JSON.stringify(one))).filter((index) => index >= 0),
      conclusiveRuns: 0,
      hasRecurred: false,
    }));
  }

  add({ index, testCase, outcome }: CountedCase<Case, Judged>): void {
    if (outcome.kind !== 'judged') return;
    for (const { checker, kind, summary } of new Map(
      outcome.findings.map((one) => [signatureOf(one), one]),
    ).values()) {
      const signature = signatureOf({ checker, kind });
      if (!this.#found.has(signature) && this.#found.size < MAX_FINDINGS)
        this.#found.set(signature, { checker, kind, summary, cases: [] });
      const cases = this.#found.get(signature)?.cases;
      if (cases !== undefined && cases.length < CASES_PER_FINDING) cases.push(this.#codec.save(testCase));
    }
    if (index >= this.reruns.length && outcome.findings.length === 0) return;
    for (const earlier of this.#earlier) {
      const signature = new Set([signatureOf(earlier.saved)]);
      earlier.hasRecurred ||= outcome.findings.some((finding) => matchesAnySignature(finding, signature));
      if (outcome.verdict !== 'unknown' && earlier.indexes.includes(index)) earlier.conclusiveRuns++;
    }
  }

  get earlierFindings(): readonly EarlierFinding[] {
    return this.#earlier.map(({ saved, conclusiveRuns, hasRecurred }) => ({
      signature: signatureOf(saved),
      status: hasRecurred ? 'remains' : conclusiveRuns > 0 ? 'not seen' : 'unknown',
      reruns: conclusiveRuns,
    }));
  }

  /** The earlier findings of which this shard reruns a case. */
  get rerunFindings(): readonly EarlierFinding[] {
    return this.earlierFindings.filter((_, nth) => this.#earlier[nth]!.indexes.length > 0);
  }

  /** Another build or option gives a seed another schedule, so a finding that was not seen once may still exist. */
  get findings(): SavedFinding[] {
    const unseen = this.#earlier
      .filter(({ indexes, hasRecurred }) => indexes.length > 0 && !hasRecurred)
      .map(({ saved, conclusiveRuns }) =>
        conclusiveRuns === 0 ? saved : { ...saved, misses: (saved.misses ?? 0) + 1 },
      );
    return [...this.#found.values(), ...unseen.filter(({ misses = 0 }) => misses < MAX_MISSES)];
  }
}
