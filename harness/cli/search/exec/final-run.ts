/** Ends `exec` with one run on the real files, so that the command's output files appear. */
import { printableLine } from '../../../../platform/text/printable.ts';
import { formatWithCommas, plural } from '../../../../platform/text/text.ts';
import type { SeedResult } from '../../../campaign/tests/examine-command.ts';
import { matchesAnySignature } from '../../../judge/findings/finding.ts';
import type { KnownSignatures } from '../../../judge/findings/known.ts';
import { determineCommandOutcome } from '../../../run/command/command-findings.ts';
import { findObstacle, type Obstacle } from '../../../run/command/final-run.ts';
import { lastLines } from '../../../run/command/output-file.ts';
import type { WholeRun } from '../../../run/command/seed-files.ts';
import type { CommandSubject } from '../../../run/command/subject.ts';
import type { TracedRun } from '../../../run/command/traced-runs.ts';
import type { SeedOptions } from '../../options/seed-options.ts';
import { humanOutput, printError, stderr } from '../../output.ts';

const SHOWN_LINES = 10;
/** After an interruption, a short command may still finish, instead of leaving its files half written. */
const GRACE_MS = 3000;

export interface FileOptions {
  readonly discardChanges?: boolean;
  readonly shareFiles?: boolean;
}

type FinalRunOptions = FileOptions & SeedOptions & { readonly failOnCrash?: boolean };

interface Context {
  readonly seeds: number;
  readonly knownSignatures: KnownSignatures;
  readonly signal: AbortSignal;
}

/** Returns why the files that a later step may expect were not written, or undefined if there is no such problem. */
export async function runOnRealFiles(
  subject: CommandSubject,
  results: readonly SeedResult[],
  options: FinalRunOptions,
  { seeds, knownSignatures, signal }: Context,
): Promise<string | undefined> {
  if (options.discardChanges === true || options.shareFiles === true) return undefined;
  // The changes of the seeds from before `--resume` are no longer known.
  const passed = results.find(({ status, selection }) => status === 'passed' && selection === undefined);
  if (options.resume === true && passed !== undefined)
    await subject.run({ test: passed.test, seed: passed.seed }, signal);
  const chosen = subject.runs.files.finalSeed(seeds === 1);
  if (chosen === undefined || chosen.changes.length === 0) return undefined;
  if (signal.aborted) return 'no file was changed, because exec was interrupted';
  const { seed, changes, end } = chosen;
  const obstacle = findObstacle(changes);
  if (obstacle !== undefined) return announce(`no file was changed, because ${obstacleText(obstacle)}`);
  if (end.kind === 'unsupported')
    return announce('no file was changed, because the tracer cannot run the command to its end');
  if (seeds > 1)
    humanOutput(options.json).line(
      `running seed ${seed} once more on the real files, because it changes ${plural(changes.length, 'file')}`,
    );
  const killer = new AbortController();
  let grace: NodeJS.Timeout | undefined;
  signal.addEventListener('abort', () => void (grace = setTimeout(() => killer.abort(), GRACE_MS).unref()));
  try {
    return await subject.runs.runOnRealFiles(chosen, killer.signal, (run) =>
      judgeFinalRun(run, chosen, options, knownSignatures),
    );
  } catch (error) {
    if (!killer.signal.aborted) throw error;
    return announce('the command was killed while it ran on the real files, which may be partly changed');
  } finally {
    clearTimeout(grace);
  }
}

function judgeFinalRun(
  run: TracedRun,
  chosen: WholeRun,
  { timeout, failOnCrash = false }: FinalRunOptions,
  known: KnownSignatures,
): string | undefined {
  if (run.hasPassed || (!chosen.hasPassed && run.end.kind === chosen.end.kind)) return undefined;
  const { status, reason, findings, missing } = determineCommandOutcome(run, timeout, failOnCrash);
  // The real time and paths can give the seed another schedule, in which a known flaky test fails.
  if (
    status === 'failed' &&
    missing === undefined &&
    findings.every((one) => matchesAnySignature(one, known))
  )
    return undefined;
  const problem = announce(
    `seed ${chosen.seed} failed when it ran once more on the real files (${reason}), which are as it left them`,
  );
  for (const line of lastLines(run.outputFile, SHOWN_LINES)) stderr.printProgramOutput(line);
  return problem;
}

function announce(problem: string): string {
  printError(printableLine(`${problem}. If you do not need its files, pass --discard-changes.`));
  return problem;
}

function obstacleText(obstacle: Obstacle): string {
  if (obstacle.kind === 'live lock file')
    return `the command would change ${obstacle.path}, which names the running process ${obstacle.pid}`;
  return `the command needs ${formatWithCommas(obstacle.needed)} bytes of space in ${obstacle.path}, where ${formatWithCommas(obstacle.free)} are free`;
}
