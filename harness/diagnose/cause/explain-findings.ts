/** Explains the findings of one run, which may have different causes. */
import { signatureOf } from '../../judge/findings/finding.ts';
import { testOf } from '../../run/runners/findings/failure-findings.ts';
import { explains, type Cause } from '../../store/cause.ts';
import type { SeedRecording } from '../recording/seed-recording.ts';
import type { SeedShrinkOptions } from '../shrink/seed-holds.ts';
import { explainSeed, type ExplainedSeed } from './explain-seed.ts';

/** Leaves the rest of the budget to the search for the cause. `faultline shrink` takes longer. */
const MAX_SHRINKING_MS = 30_000;
const MAX_FURTHER_FINDINGS = 4;

export interface ExplainedFindings extends ExplainedSeed {
  /** The signatures of the findings that shrinking has preserved. `cause` and `lack` are about the first. */
  readonly preserved?: readonly string[];
  readonly furtherCauses?: readonly Cause[];
}

/** `signatures` are those of the findings to explain. Without them, only the first finding is explained. */
export async function explainFindings(
  recording: SeedRecording,
  signatures: readonly string[],
  options: Omit<SeedShrinkOptions, 'findings'>,
): Promise<ExplainedFindings> {
  const start = performance.now();
  const wanted = recording.findings.filter((finding) => signatures.includes(signatureOf(finding)));
  const [first = recording.findings[0]!, ...further] = wanted;
  // Few holds can be removed if other tests must keep failing too.
  const isRelated = (test: string | undefined): boolean =>
    wanted.length === 0 || test === undefined || test === testOf(first);
  const findings = [
    first,
    ...recording.findings.filter((other) => other !== first && isRelated(testOf(other))),
  ];
  const common = { ...options, maxShrinkingMs: MAX_SHRINKING_MS };
  const explained = await explainSeed(recording, { ...common, findings });
  const costOfFirst = performance.now() - start;
  const furtherCauses: Cause[] = [];
  for (const finding of further.slice(0, MAX_FURTHER_FINDINGS)) {
    const budget = start + options.budget - performance.now();
    if (explained.cause === undefined || budget < costOfFirst || options.signal.aborted) break;
    if ([explained.cause, ...furtherCauses].some((cause) => explains(cause, signatureOf(finding)))) continue;
    const { cause } = await explainSeed(recording, {
      ...common,
      budget,
      findings: [finding],
      isTemporary: true,
      isSecondary: true,
    });
    if (cause !== undefined) furtherCauses.push(cause);
  }
  return { ...explained, preserved: findings.map(signatureOf), furtherCauses };
}
