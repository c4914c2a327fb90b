/** Implements `faultline repeat`: runs a plan in several processes and compares the histories byte for byte. */
import chalk from 'chalk';
import { execa } from 'execa';
import { createHash } from 'node:crypto';
import { chmodSync, existsSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { readRunChunksSync } from '../../../../history/chunks.ts';
import { builtModule } from '../../../../platform/node/built.ts';
import { compareRuns, type Comparison } from '../../../../tracer/index.ts';
import { isSimulator } from '../../../hosts/registry.ts';
import { selectTrialRunner } from '../../../run/plan/trial/index.ts';
import { stringifyPlan } from '../../../plan/index.ts';
import { firstDivergence, type Divergence } from '../../../run/plan/divergence.ts';
import { RunFolder } from '../../../store/run-folder.ts';
import { EXIT, type ExitCode } from '../../exit-codes.ts';
import { listenForInterruption } from '../../interruption.ts';
import { overridesOf, type OverrideOptions } from '../../options/overrides.ts';
import { printError, stderr, stdout } from '../../output.ts';
import { loadOnBestHost, withLockstepMessages } from '../../options/load-on-host.ts';
import { comparisonLines } from '../../../views/terminal/comparison-lines.ts';
import { fileOfPlan } from '../../options/plan-files.ts';
import { formatWithCommas, plural } from '../../../../platform/text/text.ts';

export interface RepeatOptions extends OverrideOptions {
  readonly times: string;
  readonly json?: boolean;
}

/** The output of one run. */
interface RepeatedRun {
  readonly sha256: string;
  readonly bytes: number;
  readonly trace: string;
  readonly history: string;
  readonly folder: string;
}

const CLI_PATH = fileURLToPath(builtModule(import.meta.url, '../../main'));

export async function repeat(planArgument: string | undefined, options: RepeatOptions): Promise<ExitCode> {
  const times = Number(options.times);
  if (!Number.isInteger(times) || times < 2 || times > 1000) {
    printError(`--times ${options.times}: expected an integer from 2 to 1000`);
    return EXIT.usage;
  }
  const file = fileOfPlan(planArgument);
  const overrides = overridesOf(options);
  const hosted = file && (await loadOnBestHost(file, overrides));
  const loaded = hosted && (await withLockstepMessages(hosted, overrides));
  if (!loaded) return EXIT.usage;
  const { plan, whyRealTime = `host ${plan.host} runs in real time` } = loaded;
  if (!selectTrialRunner(plan).isDeterministic) {
    printError(
      `repeat needs a deterministic host, but ${whyRealTime}; to repeat the operations and faults of a run: faultline replay RUN`,
    );
    return EXIT.usage;
  }
  const scratch = mkdtempSync(join(tmpdir(), 'faultline-repeat-'));
  // Make `scratch` traversable, so that a program that runs as another user can reach its data folder.
  chmodSync(scratch, 0o711);
  const interrupt = listenForInterruption(stderr.line);
  try {
    // Save the resolved plan, so that all runs use the same seed even if it was random.
    const planFile = join(scratch, 'plan.yaml');
    writeFileSync(planFile, stringifyPlan(plan));
    const runs: RepeatedRun[] = [];
    for (let n = 0; n < times; n++) {
      const resultsFolder = join(scratch, String(n));
      const args = ['run', planFile, ...(isSimulator(plan.host) ? ['--trace'] : []), '--out', resultsFolder];
      const commandResult = await execa(process.execPath, [CLI_PATH, ...args], {
        reject: false,
        all: true,
        cancelSignal: interrupt.signal,
      });
      if (interrupt.signal.aborted) return EXIT.interrupted;
      const code = commandResult.exitCode ?? EXIT.harness;
      if (code === EXIT.usage || code === EXIT.harness || code === EXIT.interrupted) {
        stderr.block(commandResult.stderr || commandResult.all);
        return code;
      }
      const folder = new RunFolder(realpathSync(join(resultsFolder, 'latest')));
      const hash = createHash('sha256');
      let bytes = 0;
      for (const chunk of readRunChunksSync(folder.history)) {
        hash.update(chunk);
        bytes += chunk.length;
      }
      const sha256 = hash.digest('hex');
      runs.push({ sha256, bytes, trace: folder.trace, history: folder.history, folder: folder.path });
      stderr.line(`run ${n + 1} of ${times}: ${formatWithCommas(bytes)} bytes, sha256 ${sha256}`);
    }
    const [first, ...others] = runs as [RepeatedRun, ...RepeatedRun[]];
    const other = others.find(({ sha256 }) => sha256 !== first.sha256);
    const divergence =
      other &&
      ((existsSync(first.trace) ? await firstDivergence(first.trace, other.trace) : undefined) ??
        (await firstDivergence(first.history, other.history)));
    const schedule = others
      .map(({ folder }) => compareRuns(first.folder, folder))
      .find((comparison) => comparison?.isExact === false);
    printComparison(first, times, { divergence, schedule }, options.json === true);
    return other === undefined && schedule === undefined ? EXIT.met : EXIT.violated;
  } finally {
    interrupt.dispose();
    rmSync(scratch, { recursive: true, force: true });
  }
}

interface RunDifferences {
  readonly divergence: Divergence | undefined;
  /** Set if runs under the tracer differ in their schedules or in the bytes written. */
  readonly schedule: Comparison | undefined;
}

function printComparison(
  first: RepeatedRun,
  times: number,
  { divergence, schedule }: RunDifferences,
  json: boolean,
): void {
  const identical = divergence === undefined && schedule === undefined;
  if (json) {
    stdout.json({
      identical,
      times,
      sha256: first.sha256,
      divergence: divergence ?? null,
      ...(schedule && { schedule }),
    });
    return;
  }
  if (identical) {
    stdout.line(
      `${chalk.green('✓')} ${plural(times, 'run')}, ${formatWithCommas(first.bytes)} bytes of history: identical, byte for byte`,
    );
    return;
  }
  if (schedule !== undefined) stdout.lines(comparisonLines(schedule, 'the first run'));
  if (divergence !== undefined) stdout.lines(divergenceLines(divergence));
}

function divergenceLines({ line, first, second, before }: Divergence): readonly string[] {
  return [
    `${chalk.red('✗')} the runs differ from line ${formatWithCommas(line)} of their traces on:`,
    ...before.map((commonLine) => chalk.dim(`    ${commonLine}`)),
    `  ${chalk.red('1')} ${first ?? '(had ended)'}`,
    `  ${chalk.red('2')} ${second ?? '(had ended)'}`,
  ];
}
