/** Implements `faultline exec`. */
import { basename, dirname } from 'node:path';
import type { KnownSignatures } from '../../../judge/findings/known.ts';
import { findExecutable } from '../../../../platform/os/executables.ts';
import { lockstepAvailability } from '../../../hosts/programs/lockstep/support.ts';
import { sandboxEnvironment } from '../../../../platform/sandbox/enter.ts';
import {
  commandEngine,
  commandFolder,
  prepareCommand,
  type CommandEngine,
  type CommandRun,
} from '../../../run/command/command-engine.ts';
import { HoldSettingsError } from '../../../run/command/hold-settings.ts';
import { BuildError, needsBuildStep } from '../../../run/runners/build/build-tests.ts';
import { shellWord } from '../../../../platform/text/shell-words.ts';
import { elideMiddle } from '../../../../platform/text/text.ts';
import { EXIT, type ExitCode } from '../../exit-codes.ts';
import { listenForInterruption } from '../../interruption.ts';
import { humanOutput, printError, stderr, stdout } from '../../output.ts';
import { runCampaign } from '../../shared/seed-campaign.ts';
import { type SeedOptions } from '../../options/seed-options.ts';
import {
  finishCampaign,
  listedFindings,
  prepareVerdict,
  type TestSubject,
} from '../../shared/seed-verdict.ts';
import { formatExecCommand } from './rerun-command.ts';
import {
  campaignLines,
  crashNotes,
  decisiveSeeds,
  MAX_LISTED_SEEDS,
  perSeedLines,
  skipNotes,
  type SeedResult,
} from './summary.ts';
import { isReproduced, type ExaminedFailure } from '../../../diagnose/replay/confirm.ts';
import { failedSeedLines, repetitionLines } from '../../../views/terminal/seed-lines.ts';
import { examineFailures } from '../examine-failures.ts';

export interface ExecOptions extends SeedOptions {
  readonly failOnCrash?: boolean;
}

export async function exec(argv: readonly string[], options: ExecOptions): Promise<ExitCode> {
  const prepared = (await whyCannotRun(argv[0]!)) ?? prepareVerdict(options);
  if ('problem' in prepared) {
    printError(prepared.problem);
    return EXIT.usage;
  }
  const interrupt = listenForInterruption((line) => stderr.line(line));
  const { signal } = interrupt;
  const output = humanOutput(options.json);
  const parent = commandFolder(argv, options.out);
  let engine: CommandEngine | undefined;
  try {
    if (needsBuildStep(argv)) output.line('building once, outside the seeds');
    const command = await prepareCommand(argv, parent, signal);
    const onOutput = options.seeds === undefined ? output.printProgramOutput : undefined;
    engine = commandEngine(command, options, { parent, onOutput });
    return await runAndReport({ engine, argv, knownSignatures: prepared.knownSignatures, signal }, options);
  } catch (error) {
    if (signal.aborted) return EXIT.interrupted;
    if (!(error instanceof BuildError || error instanceof HoldSettingsError)) throw error;
    stderr.printProgramOutput(`faultline: ${error.message}`);
    return EXIT.usage;
  } finally {
    await engine?.close();
    interrupt.dispose();
  }
}

interface Context {
  readonly engine: CommandEngine;
  /** The command as the user gave it. */
  readonly argv: readonly string[];
  readonly knownSignatures: KnownSignatures;
  readonly signal: AbortSignal;
}

async function runAndReport(context: Context, options: ExecOptions): Promise<ExitCode> {
  const { engine, argv, knownSignatures, signal } = context;
  const output = humanOutput(options.json);
  const isCampaign = options.seeds !== undefined;
  const results: SeedResult[] = [];
  const campaign = await runCampaign(engine, options, {
    unit: 'seed',
    knownSignatures,
    signal,
    onRun(run, { result, counts, print }) {
      results.push({ ...run, result });
      if (
        isCampaign &&
        (result === 'failed' || result === 'unknown') &&
        counts.failed + counts.unknown <= MAX_LISTED_SEEDS
      )
        print().line(`seed ${run.seed}: ${elideMiddle(run.reason)}`);
    },
  });
  results.sort((a, b) => a.seed - b.seed);

  const subject: TestSubject = {
    name: argv.map(shellWord).join(' '),
    notes: [...crashNotes(results), ...skipNotes(results)],
    outputOf: ({ seed }) => results.find((run) => run.seed === seed)!.output!,
    rerunCommandFor: ({ seed }) => formatExecCommand(argv, seed, options),
  };
  output.lines((isCampaign ? campaignLines : perSeedLines)(results, campaign, subject));
  const [first] = decisiveSeeds(results, campaign);
  const newGroups = campaign.groups.filter(({ isKnown }) => !isKnown);
  const failedSeeds = [...(first ? [first] : []), ...newGroups.map(({ firstCase }) => firstCase)].map(
    (run) => ({
      folder: dirname(subject.outputOf(run)),
      name: `seed ${run.seed}`,
      shrinks: run === first && isCampaign && options.shrink === true,
    }),
  );
  const examined = await examineFailures(failedSeeds, options.out, signal);
  const examinedOf = (outputFile: string | undefined): ExaminedFailure | undefined =>
    examined.get(dirname(outputFile ?? ''));
  const { shrunk, dumps = [] } = examinedOf(first?.output) ?? {};
  const stacks = dumps.length === 0 ? undefined : dumps;
  if (first !== undefined)
    output.lines(failedSeedLines(first, examinedOf(first.output)!, subject.rerunCommandFor(first), options));
  for (const { folder, name } of failedSeeds.filter(
    (seed, at) => at > 0 && failedSeeds.findIndex((other) => other.folder === seed.folder) === at,
  ))
    output.lines(repetitionLines(examined.get(folder)!, name));
  const { ineffectiveOptionError, lines: notes } = engine.runs.notes;
  output.lines(notes);
  if (ineffectiveOptionError !== undefined) printError(ineffectiveOptionError);
  if (options.json === true) {
    const { verdict, wasInterrupted, elapsedMs } = campaign;
    const failures = results
      .filter(({ status }) => status !== 'passed')
      .map((run) => ({
        ...failureJson(run, subject),
        reproduced: isReproduced(examinedOf(run.output)),
        ...(run === first && { shrunk, stacks }),
      }));
    const hashes = Object.fromEntries(results.map(({ seed, hash }) => [seed, hash]));
    const findings = listedFindings(campaign, subject).map((finding) => ({
      ...finding,
      reproduced: isReproduced(examinedOf(finding.output)),
    }));
    stdout.json({
      command: argv,
      verdict,
      runs: results.length,
      interrupted: wasInterrupted,
      elapsedMs,
      findings,
      failures,
      hashes,
      notes,
    });
  }
  const code = finishCampaign(campaign, subject, options);
  return code === EXIT.met && ineffectiveOptionError !== undefined ? EXIT.usage : code;
}

function failureJson(run: CommandRun, subject: TestSubject): object {
  const { seed, status, reason, virtualMs, steps, hash, output, comparisonWithEarlier, holds, holdsDropped } =
    run;
  return {
    seed,
    status,
    reason,
    virtualMs,
    steps,
    hash,
    output,
    earlier: comparisonWithEarlier,
    holds,
    holdsDropped,
    repeat: subject.rerunCommandFor(run),
  };
}

async function whyCannotRun(program: string): Promise<{ readonly problem: string } | undefined> {
  const availability = await lockstepAvailability();
  if (!availability.available) return { problem: `exec is not available: ${availability.why}` };
  const found = program.includes('/')
    ? findExecutable(basename(program), dirname(program))
    : findExecutable(program, sandboxEnvironment()['PATH'] ?? '');
  if (found !== undefined) return undefined;
  const problem = program.includes('/')
    ? `${program} does not exist or is not executable`
    : `${program} was not found on PATH; for a program in this directory, write ./${program}`;
  return { problem };
}
