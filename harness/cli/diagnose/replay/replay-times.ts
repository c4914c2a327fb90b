/**
 * Replays a run several times on a nondeterministic host and counts how often the violation occurs. This confirms that
 * a simulated failure also happens on real processes.
 */
import { existsSync, readFileSync } from 'node:fs';
import { relative } from 'node:path';
import type { RecordedFault } from '../../../../nemesis/index.ts';
import type { Plan } from '../../../plan/index.ts';
import { runPlan, type RunOutcome } from '../../../run/plan/run.ts';
import type { Finding } from '../../../judge/findings/finding.ts';
import { findingsOf } from '../../../judge/findings.ts';
import { matchingFinding, violationText } from '../../../diagnose/shrink/violation.ts';
import type { RunFolder } from '../../../store/run-folder.ts';
import { runVerdictSchema, type RunVerdict } from '../../../store/verdict.ts';
import { EXIT, type ExitCode } from '../../exit-codes.ts';
import { stdout } from '../../output.ts';
import { printableLine } from '../../../../platform/text/printable.ts';
import { shellWord } from '../../../../platform/text/shell-words.ts';
import { elideMiddle } from '../../../../platform/text/text.ts';
import { plainPrinter } from '../../../views/terminal/plain.ts';
import type { VerboseOptions } from '../../../views/terminal/verbose.ts';

export interface RepeatedReplayOptions extends VerboseOptions {
  readonly times: number;
  readonly out: string;
  readonly json: boolean;
  readonly signal: AbortSignal;
  readonly write: (line: string) => void;
  /** The recorded faults, if the plan has no `schedule` of its own. */
  readonly schedule: readonly RecordedFault[] | undefined;
}

interface Outcome {
  readonly folder: string;
  readonly verdict: RunVerdict['verdict'];
  readonly shown: boolean;
  /** A one-line summary of the check result. */
  readonly summary: string;
}

/** Returns exit code 0 if the violation occurred at least once, and 1 otherwise. */
export async function replayTimes(
  run: RunFolder,
  plan: Plan,
  options: RepeatedReplayOptions,
): Promise<ExitCode> {
  const { times, out, json, signal, write, schedule } = options;
  const targetFinding = violationOfRun(run);
  const outcomes: Outcome[] = [];
  for (let nth = 1; nth <= times && !signal.aborted; nth++) {
    const outcome = await runPlan(plan, {
      resultsFolder: out,
      signal,
      onEvent: options.verbose ? plainPrinter(write, options) : () => undefined,
      ...(schedule && { schedule }),
      reproduce: (folder) => [
        `faultline replay ${shellWord(relative(process.cwd(), folder) || '.')}`,
        `faultline replay ${shellWord(relative(process.cwd(), run.path) || '.')} --host ${plan.host} -n ${times}`,
      ],
    });
    if (signal.aborted) break;
    const classification = classifyRun(outcome, targetFinding);
    outcomes.push(classification);
    const mark = classification.shown ? '✗' : classification.verdict === 'unknown' ? '?' : '✓';
    const path = relative(process.cwd(), classification.folder);
    write(
      `${mark} run ${nth} of ${times}: ${classification.verdict} · ${printableLine(elideMiddle(classification.summary))} · ${path}`,
    );
  }
  const reproducedCount = outcomes.filter((outcome) => outcome.shown).length;
  const findingText = targetFinding === undefined ? 'a violation' : violationText(targetFinding);
  write(
    `${reproducedCount} of ${outcomes.length} run${outcomes.length === 1 ? '' : 's'} showed it: ${printableLine(findingText)}, on host ${plan.host}`,
  );
  if (json) {
    stdout.json({
      host: plan.host,
      violation:
        targetFinding === undefined ? null : { checker: targetFinding.checker, kinds: [targetFinding.kind] },
      shown: reproducedCount,
      runs: outcomes,
    });
  }
  if (signal.aborted) return EXIT.interrupted;
  return reproducedCount > 0 ? EXIT.met : EXIT.violated;
}

function classifyRun({ folder, verdict }: RunOutcome, targetFinding: Finding | undefined): Outcome {
  const found = verdict.checks.find((check) => check.verdict === verdict.verdict) ?? verdict.checks[0];
  return {
    folder,
    verdict: verdict.verdict,
    shown:
      targetFinding === undefined
        ? verdict.verdict === 'invalid'
        : matchingFinding(verdict, targetFinding) !== undefined,
    summary: found?.summary ?? '',
  };
}

/** Returns the violation of the recorded run, so that a different violation does not count as a reproduction. */
function violationOfRun(run: RunFolder): Finding | undefined {
  if (!existsSync(run.verdict)) return undefined;
  try {
    const read = runVerdictSchema.safeParse(JSON.parse(readFileSync(run.verdict, 'utf8')));
    if (!read.success) return undefined;
    return findingsOf(read.data)[0];
  } catch {
    // A killed run may have a truncated verdict. Any violation counts in that case.
    return undefined;
  }
}
