/** Runs the command with a log of its operations, and the check in a state. Each run has a view of its own. */
import { mkdirSync, realpathSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join, relative } from 'node:path';
import { subSeed } from '../../../nemesis/random.ts';
import { writeState } from '../../../platform/disk/log/write-state.ts';
import { elideMiddle } from '../../../platform/text/text.ts';
import {
  fromBytePath,
  removeStore,
  Scratch,
  toBytePath,
  type FileLogOptions,
  type HoldOptions,
} from '../../../tracer/index.ts';
import type { Finding } from '../../judge/findings/finding.ts';
import { isWithin, replaceFolderInPaths } from '../../store/project.ts';
import { describeEnd, determineCommandOutcome } from '../command/command-findings.ts';
import type { RunSettings } from '../command/engine.ts';
import { endedInSpinLoop } from '../command/loop-runs.ts';
import { lastLines } from '../command/output-file.ts';
import type { SeedSettings, TracedRun, TracedRuns } from '../command/traced-runs.ts';
import { LoggedRun, Undecided, type StoppedRun } from './logged-run.ts';

/** After a fault, a run may take `--limit` plus this many times its usual CPU time. */
const MAX_SLOWDOWN = 20;
/** Each restart gets process ids of its own, and begins this many ms after the run before it has ended. */
const RESTART = { pids: 10_000, ms: 1000 } as const;
const SHOWN_CHECK_LINES = 8;

export interface CrashCommand {
  readonly argv: readonly string[];
  readonly cwd: string;
  readonly settings: SeedSettings;
}

export interface CheckResult {
  readonly failure: Omit<Finding, 'checker'> | undefined;
  readonly output: readonly string[];
  readonly cpuMs: number;
  /** Present if it was asked for, and the check has passed. */
  readonly run?: LoggedRun | Undecided | undefined;
}

type LogRequest = Omit<FileLogOptions, 'folder'>;

export class CrashRunner {
  readonly runs: TracedRuns;
  readonly command: CrashCommand;
  readonly signal: AbortSignal | undefined;
  readonly #scratch = new Scratch();
  readonly #shownCwd: string;

  constructor(runs: TracedRuns, command: CrashCommand, signal: AbortSignal | undefined) {
    const { alias } = runs.surroundings;
    const cwd = realpathSync(command.cwd);
    this.runs = runs;
    this.command = command;
    this.signal = signal;
    this.#shownCwd = alias ? replaceFolderInPaths(cwd, alias.path, alias.shownAs) : cwd;
  }

  /** Returns a path of a log in a form that is the same on every machine. */
  readonly nameOf = (logged: string): string => {
    const path = fromBytePath(logged);
    const project = this.runs.surroundings.project?.shownAs ?? this.#shownCwd;
    if (isWithin(path, project)) return relative(this.#shownCwd, path) || '.';
    return homedir() !== '/' && isWithin(path, homedir()) ? join('~', relative(homedir(), path)) : path;
  };

  /** Gives `use` a private folder for logs and states, which hold the contents of the user's files. */
  async withFolder<Result>(use: (folder: string) => Promise<Result>): Promise<Result> {
    const folder = this.#scratch.createStore();
    try {
      return await use(folder);
    } finally {
      removeStore(folder);
    }
  }

  /** Throws `Undecided` if a run without a fault has not passed. */
  readNormalRun(folder: string, traced: TracedRun): LoggedRun {
    const { timeout, failOnCrash = false } = this.command.settings;
    const { status, reason, findings } = determineCommandOutcome(traced, timeout, failOnCrash);
    if (status === 'failed')
      throw new Undecided(`the command fails without a fault: ${findings[0]?.summary ?? reason}`);
    if (status !== 'passed') throw new Undecided(reason);
    return LoggedRun.read({ folder }, traced, 'the command', this.nameOf);
  }

  /** A command that hangs after a disk error is killed, and the files that it leaves are judged. */
  runCommand(
    seed: number,
    holds: HoldOptions | undefined,
    request: LogRequest,
    usualCpuMs?: number,
  ): Promise<LoggedRun> {
    const { argv, settings } = this.command;
    return this.withFolder((folder) => {
      const read = (traced: TracedRun): LoggedRun => {
        if (request.error === undefined) return this.readNormalRun(folder, traced);
        if (traced.end.kind === 'unsupported' && !isEndless(traced)) throw new Undecided(traced.end.reason);
        return LoggedRun.read({ folder }, traced, 'the command', this.nameOf);
      };
      const variation = {
        tools: { fileLog: { ...request, folder } },
        cpuLimit: cpuLimitOf(settings, usualCpuMs),
      };
      return this.runs.runWithHolds(argv, seed, holds, this.signal, read, variation);
    });
  }

  /** `stopped` has the command, and then the earlier run of the check, if there was one. */
  runCheck(
    stopped: readonly [StoppedRun, ...StoppedRun[]],
    request: LogRequest | undefined,
    usualCpuMs?: number,
    holds?: HoldOptions,
  ): Promise<CheckResult> {
    const { settings } = this.command;
    return this.withFolder((folder) => {
      const input = join(folder, 'input');
      writeFileSync(input, stopped[0].run.history.printedAt(stopped[0].stop.moment), { mode: 0o600 });
      const substitutes = stopped.flatMap(({ run, state }, index) => {
        mkdirSync(join(folder, String(index)));
        return writeState(run.initial, state, toBytePath(join(folder, String(index))));
      });
      const time = Math.ceil(stopped.at(-1)!.run.summary.virtualMs) + RESTART.ms;
      const restart = { substitutes, input, time, firstPid: stopped.length * RESTART.pids };
      const read = (traced: TracedRun): CheckResult => {
        const failure = failureOfCheck(traced, settings);
        const output =
          failure === undefined
            ? []
            : lastLines(traced.outputFile, SHOWN_CHECK_LINES).map((line) => elideMiddle(line));
        const isLogged = request !== undefined && failure === undefined;
        return {
          failure,
          output,
          cpuMs: traced.cpuMs,
          run: isLogged ? readLogOfCheck(folder, traced, this.nameOf) : undefined,
        };
      };
      // With the command's seed, the check would draw the names of the temporary files that the command has left.
      const seed = subSeed(stopped.length, 'check') >>> 0;
      return this.runs.runWithHolds(['/bin/sh', '-c', settings.check!], seed, holds, this.signal, read, {
        tools: { restart, fileLog: request && { ...request, folder } },
        timeout: time + settings.timeout,
        cpuLimit: cpuLimitOf(settings, usualCpuMs),
      });
    });
  }

  close(): void {
    this.#scratch.close();
  }
}

export const cpuLimitOf = ({ limit }: RunSettings, usualMs: number | undefined): number | undefined =>
  usualMs === undefined ? undefined : limit + MAX_SLOWDOWN * usualMs;

const isEndless = (traced: TracedRun): boolean =>
  traced.end.kind === 'unsupported' && (traced.end.isCut === true || endedInSpinLoop(traced));

function failureOfCheck(
  traced: TracedRun,
  { timeout, failOnCrash = false }: SeedSettings,
): CheckResult['failure'] {
  if (isEndless(traced))
    return {
      kind: 'the check hangs',
      summary: 'the check hangs: it computes for longer than --limit allows',
    };
  if (traced.end.kind === 'timeout' || traced.end.kind === 'deadlock')
    return { kind: 'the check hangs', summary: `the check hangs: ${describeEnd(traced.end, timeout)}` };
  const { status, reason, findings } = determineCommandOutcome(traced, timeout, failOnCrash);
  if (status === 'passed') return undefined;
  if (status !== 'failed' || findings[0] === undefined)
    throw new Undecided(`the check has no result: ${reason}`);
  return { kind: `the check fails: ${findings[0].kind}`, summary: `the check fails: ${findings[0].summary}` };
}

function readLogOfCheck(
  folder: string,
  traced: TracedRun,
  nameOf: (path: string) => string,
): LoggedRun | Undecided {
  try {
    return LoggedRun.read({ folder }, traced, 'the check', nameOf);
  } catch (error) {
    if (error instanceof Undecided) return error;
    throw error;
  }
}
