/** Implements `replay --nearby`: runs other seeds around a recorded failure, to see whether a fix holds. */
import { rmSync } from 'node:fs';
import { relative } from 'node:path';
import { readHistory } from '../../../../history/reader.ts';
import { addBranch, type Branch } from '../../../../nemesis/branching.ts';
import { signatureOf, type Finding } from '../../../judge/findings/finding.ts';
import { resolveExecutionMode } from '../../../hosts/execution.ts';
import { enableTracerReuse } from '../../../../tracer/index.ts';
import { runPlan } from '../../../run/plan/run.ts';
import { inputsChangedOnDisk } from '../../../store/inputs.ts';
import { RunFolder } from '../../../store/run-folder.ts';
import { readWhy } from '../../../store/why.ts';
import { commandOutcome } from '../../../diagnose/why/command-subject.ts';
import { planOutcome } from '../../../diagnose/why/plan-subject.ts';
import type { Observation } from '../../../diagnose/why/subject.ts';
import { printableLine } from '../../../../platform/text/printable.ts';
import { shellWord } from '../../../../platform/text/shell-words.ts';
import { statusLine } from '../../../../platform/text/status-line.ts';
import { plural } from '../../../../platform/text/text.ts';
import { EXIT, type ExitCode } from '../../exit-codes.ts';
import { stderr, stdout } from '../../output.ts';
import type { OpenedCommand, OpenedPlan } from '../../shared/recording.ts';
import { changedInputLines } from '../../../views/terminal/change-lines.ts';
import { rerunSeed } from './replay-command.ts';
import type { ExactReplayOptions } from './replay-exact.ts';

interface NearbyRun {
  readonly folder: string;
  readonly outcome: Observation['outcome'];
}

export interface NearbyRuns {
  readonly recording: string;
  readonly finding: Finding;
  /** The time of the failure in ms, or 0 if no prefix can be kept. */
  readonly end: number;
  run(branch: Branch, options: ExactReplayOptions): Promise<NearbyRun>;
}

/** Only the first folders of runs that did not pass are kept. */
const MAX_KEPT_FOLDERS = 3;
const LOG_EVERY_MS = 10_000;

export function nearbyRunsForPlan({ run, plan }: OpenedPlan, finding: Finding): NearbyRuns {
  const ops = [...readHistory(run.history)];
  const last = ops.find(({ f }) => f === 'final-reads') ?? ops.at(-1);
  return {
    recording: run.path,
    finding,
    end: resolveExecutionMode(plan).isDeterministic ? (last?.time ?? 0) / 1e6 : 0,
    async run(branch, { out, signal }) {
      const { folder, verdict } = await runPlan(addBranch(plan, branch), {
        resultsFolder: out,
        signal,
        isLatest: false,
        recording: run.path,
        usesOwnVariables: true,
        onEvent: () => undefined,
        reproduce: (path) => [`faultline replay ${shellWord(relative(process.cwd(), path))}`],
      });
      const history = [...readHistory(new RunFolder(folder).history)];
      return { folder, outcome: planOutcome({ ...verdict, history }, finding) };
    },
  };
}

export function nearbyRunsForSeed({ folder, command, summary }: OpenedCommand, finding: Finding): NearbyRuns {
  return {
    recording: folder,
    finding,
    end: summary.virtualMs,
    async run(branch, options) {
      const nearby = { ...command, settings: addBranch(command.settings, branch) };
      const suffix = `nearby-${branch.seed}`;
      const run = await rerunSeed(
        { recording: folder, command: nearby, usesOwnVariables: true, suffix },
        options,
      );
      return { folder: run.folder, outcome: commandOutcome(run, finding) };
    },
  };
}

/** Each run keeps the recording's choices until some time, mostly shortly before the failure, and draws the rest anew. */
export async function replayNearby(
  near: NearbyRuns,
  count: number,
  options: ExactReplayOptions,
): Promise<ExitCode> {
  const { signal, write } = options;
  changedInputLines(inputsChangedOnDisk(near.recording)).forEach((line) => write(line));
  const anchor = readWhy(near.recording)?.timeline?.interval?.from.at ?? near.end;
  const status = statusLine(stderr, { logEveryMs: LOG_EVERY_MS });
  const counts = { failed: 0, passed: 0, undecided: 0 };
  const keptRuns: NearbyRun[] = [];
  const releaseTracers = enableTracerReuse();
  try {
    for (let seed = 1; seed <= count && !signal.aborted; seed++) {
      status.show(() => `nearby seed ${seed} of ${count} · ${counts.failed} failed`);
      const at = Math.floor(anchor * (1 - (seed / count) ** 2) * 1000) / 1000;
      const { folder, outcome } = await near.run({ at, seed }, options);
      if (!signal.aborted && ++counts[outcome] <= MAX_KEPT_FOLDERS && outcome !== 'passed')
        keptRuns.push({ folder, outcome });
      else rmSync(folder, { recursive: true, force: true, maxRetries: 3 });
    }
  } finally {
    status.clear();
    await releaseTracers();
  }
  const { failed, passed, undecided } = counts;
  const signature = signatureOf(near.finding);
  if (options.json) stdout.json({ finding: signature, ...counts, kept: keptRuns });
  for (const { folder, outcome } of keptRuns)
    write(`${outcome === 'failed' ? '✗' : '?'} ${relative(process.cwd(), folder)}`);
  write(
    `${failed} of ${plural(failed + passed + undecided, 'nearby seed')} showed the finding: ${printableLine(signature)}`,
  );
  if (undecided > 0) write(`${undecided} of them were unknown or had another finding`);
  if (signal.aborted) return EXIT.interrupted;
  return failed > 0 ? EXIT.violated : undecided > 0 ? EXIT.unknown : EXIT.met;
}
