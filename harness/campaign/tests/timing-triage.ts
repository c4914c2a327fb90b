/** For `--allow-timing`: examines each failing run at once, because one message can come from a timer in one seed and from a race in another. */
import { explainSeed } from '../../diagnose/cause/explain-seed.ts';
import { openSeed } from '../../diagnose/recording/open-seed.ts';
import type { SeedRecording } from '../../diagnose/recording/seed-recording.ts';
import { matchesAnySignature, signatureOf } from '../../judge/findings/finding.ts';
import type { KnownSignatures } from '../../judge/findings/known.ts';
import { readStoredSeed } from '../../run/stored-seed.ts';
import type { TestCase } from '../../run/command/engine.ts';
import type { JudgedTest } from '../../run/command/test-subject.ts';
import type { LocatedFinding, Subject } from '../../run/subject.ts';
import { formatFrame } from '../../../tracer/index.ts';

/** Among the known signatures, this matches every finding that is proven to be one of timing. */
export const ANY_TIMING = 'timing: any';
/** For each finding of a run, in ms. */
const BUDGET_MS = 120_000;

/** `examinedCases` is kept up to date with the cases whose failures are being examined. */
export function withTimingTriage<Details>(
  subject: Subject<TestCase, JudgedTest<Details>>,
  known: KnownSignatures,
  examinedCases = new Set<TestCase>(),
  open = (folder: string): Promise<SeedRecording> => openSeed(readStoredSeed(folder)),
): Subject<TestCase, JudgedTest<Details>> {
  if (!known.has(ANY_TIMING)) return subject;
  /** These already fail the gate, so their other runs need no experiments. */
  const unexcused = new Set<string>();
  return {
    async run(testCase, signal) {
      const outcome = await subject.run(testCase, signal);
      if (outcome.kind !== 'judged' || outcome.verdict !== 'invalid' || outcome.folder === undefined)
        return outcome;
      const findings: LocatedFinding[] = [];
      for (const finding of outcome.findings) {
        const isSettled = matchesAnySignature(finding, known) || unexcused.has(signatureOf(finding));
        if (!isSettled) examinedCases.add(testCase);
        const timing = isSettled
          ? undefined
          : await open(outcome.folder)
              .then((recording) => asTiming(recording, finding, signal))
              .finally(() => examinedCases.delete(testCase));
        if (signal.aborted) return { kind: 'aborted' };
        if (timing === undefined) unexcused.add(signatureOf(finding));
        findings.push(timing ?? finding);
      }
      return { ...outcome, findings };
    },
  };
}

/** Closes the recording. */
async function asTiming(
  recording: SeedRecording,
  finding: LocatedFinding,
  signal: AbortSignal,
): Promise<LocatedFinding | undefined> {
  try {
    recording.useOwnVariables();
    const { cause } = await explainSeed(recording, {
      findings: [finding],
      budget: BUDGET_MS,
      signal,
      isTimingOnly: true,
      isTemporary: true,
    });
    if (cause?.kind !== 'timing') return undefined;
    const [frame] = cause.timer.stack;
    const kind = `${finding.kind}${frame === undefined ? '' : `, after the timer in ${formatFrame(frame)}`}`;
    return { ...finding, checker: 'timing', kind, aliases: [ANY_TIMING] };
  } catch (error) {
    if (signal.aborted) return undefined;
    throw error;
  } finally {
    await recording.close();
  }
}
