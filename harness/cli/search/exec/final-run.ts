/** Ends `exec` with one run on the real files, so that the command's output files appear. */
import { printableLine } from '../../../../platform/text/printable.ts';
import { formatWithCommas, plural } from '../../../../platform/text/text.ts';
import type { KnownSignatures } from '../../../judge/findings/known.ts';
import { determineCommandOutcome } from '../../../run/command/command-findings.ts';
import { findObstacle, type Obstacle } from '../../../run/command/final-run.ts';
import { lastLines } from '../../../run/command/output-file.ts';
import type { TracedRuns } from '../../../run/command/traced-runs.ts';
import type { SeedOptions } from '../../options/seed-options.ts';
import { humanOutput, printError, stderr } from '../../output.ts';
import { matchesAnySignature } from '../../../judge/findings/finding.ts';

const SHOWN_LINES = 10;
/** After an interruption, a short command may still finish, instead of leaving its files half written. */
const GRACE_MS = 3000;
const REMEDY = 'If you do not need its files, pass --discard-changes.';

export interface FileOptions {
  readonly discardChanges?: boolean;
  readonly shareFiles?: boolean;
}

/** Returns false if the files that a later step may expect were not written. */
export async function runOnRealFiles(
  runs: TracedRuns,
  options: FileOptions & SeedOptions & { readonly failOnCrash?: boolean },
  known: KnownSignatures,
  signal: AbortSignal,
): Promise<boolean> {
  const { seeds = options.for === undefined ? 1 : Infinity, discardChanges, json, timeout } = options;
  const chosen = discardChanges === true ? undefined : runs.files.finalSeed(seeds === 1);
  if (chosen === undefined || chosen.changes.length === 0) return true;
  const { seed, changes, end } = chosen;
  const obstacle = findObstacle(changes);
  if (obstacle !== undefined || end.kind === 'unsupported') {
    const reason = obstacle ? obstacleText(obstacle) : 'the tracer cannot run the command to its end';
    printError(printableLine(`no file was changed, because ${reason}. ${REMEDY}`));
    return false;
  }
  if (seeds > 1)
    humanOutput(json).line(
      `running seed ${seed} once more on the real files, because it changes ${plural(changes.length, 'file')}`,
    );
  const killer = new AbortController();
  const kill = (): void => {
    printError('the command was killed while it ran on the real files, which may be partly changed');
    killer.abort();
  };
  let grace: NodeJS.Timeout | undefined;
  signal.addEventListener('abort', () => void (grace = setTimeout(kill, GRACE_MS).unref()));
  return runs
    .runOnRealFiles(chosen, killer.signal, (run) => {
      if (run.hasPassed || (!chosen.hasPassed && run.end.kind === end.kind)) return true;
      const { status, reason, findings, missing } = determineCommandOutcome(
        run,
        timeout,
        options.failOnCrash === true,
      );
      // The real time and paths can give the seed another schedule, in which a known flaky test fails.
      if (
        status === 'failed' &&
        missing === undefined &&
        findings.every((one) => matchesAnySignature(one, known))
      )
        return true;
      printError(
        printableLine(
          `seed ${seed} failed when it ran once more on the real files (${reason}), which are as it left them. ${REMEDY}`,
        ),
      );
      for (const line of lastLines(run.outputFile, SHOWN_LINES)) stderr.printProgramOutput(line);
      return false;
    })
    .finally(() => clearTimeout(grace));
}

function obstacleText(obstacle: Obstacle): string {
  if (obstacle.kind === 'live lock file')
    return `the command would change ${obstacle.path}, which names the running process ${obstacle.pid}`;
  return `the command needs ${formatWithCommas(obstacle.needed)} bytes of space in ${obstacle.path}, where ${formatWithCommas(obstacle.free)} are free`;
}
