/**
 * Tries faults on one seed. The states after crashes and power losses all follow from the seed's normal run. Only a disk
 * error needs another run of the command. Every method rejects with `Undecided` if it cannot tell.
 */
import { crc32 } from 'node:zlib';
import { addDigests } from '../../../platform/disk/log/contents.ts';
import { plural } from '../../../platform/text/text.ts';
import type { HoldOptions } from '../../../tracer/index.ts';
import type { Finding } from '../../judge/findings/finding.ts';
import type { Fault, FaultName } from '../../store/crash.ts';
import { LoggedRun, Undecided, type StoppedRun } from './logged-run.ts';
import { Recent } from './recent.ts';
import { Rules, type Breach } from './rules.ts';
import type { CheckResult, CrashRunner } from './runner.ts';

/** A run holds its data in memory. The cases that need one run follow each other. */
const KEPT = { runs: 4, results: 20_000 } as const;

export interface StateFinding extends Finding {
  readonly breach?: Breach;
}

export interface Judgement {
  readonly findings: readonly StateFinding[];
  readonly checkOutput: readonly string[];
}

/** The command, and then the check if a second fault stops it. */
export type StoppedRuns = readonly [StoppedRun] | readonly [StoppedRun, StoppedRun];

export class Trials {
  readonly runner: CrashRunner;
  readonly seed: number;
  readonly holds: HoldOptions | undefined;
  readonly normal: LoggedRun;
  /** Undefined if there is a check. */
  readonly rules: Rules | undefined;
  readonly #errorRuns = new Recent<Promise<LoggedRun>>(KEPT.runs);
  readonly #recoveries = new Recent<Promise<CheckResult>>(KEPT.runs);
  readonly #results = new Recent<Promise<CheckResult>>(KEPT.results);
  #usualCheckMs: number | undefined;

  constructor(runner: CrashRunner, seed: number, holds: HoldOptions | undefined, normal: LoggedRun) {
    this.runner = runner;
    this.seed = seed;
    this.holds = holds;
    this.normal = normal;
    this.rules = runner.command.settings.check === undefined ? new Rules(normal) : undefined;
  }

  /** Call first. A check that fails without a fault says nothing about faults. */
  async verifyCheck(): Promise<void> {
    if (this.rules !== undefined) return;
    const after = await this.#check([this.normal.stoppedAt()]);
    if (after.failure !== undefined) throw new Undecided(`without any fault, ${after.failure.summary}`);
    this.#usualCheckMs = after.cpuMs;
    const { failure } = await this.#check([this.normal.stoppedAt({ moment: 0 })]);
    if (failure !== undefined)
      throw new Undecided(
        `on the files from before the command, ${failure.summary}. A crash can leave those, so the check must accept them while its input is empty`,
      );
  }

  async stoppedRuns({ error, stop, secondStop }: Fault): Promise<StoppedRuns> {
    const rerun = (): Promise<LoggedRun> =>
      this.runner.runCommand(this.seed, this.holds, { error }, this.normal.summary.cpuMs);
    const run = error === undefined ? this.normal : await this.#errorRuns.get(JSON.stringify(error), rerun);
    if (error !== undefined && run.firstError < 0)
      throw new Undecided('the disk error did not take place, because the command made other calls');
    const command = run.stoppedAt(stop);
    if (secondStop === undefined) return [command];
    const recovery = await this.recoveryFrom(command);
    if (recovery instanceof LoggedRun) return [command, recovery.stoppedAt(secondStop)];
    throw recovery ?? new Undecided('the check fails before the second fault');
  }

  /** Returns the logged run of the check in a state, or undefined if it fails there. */
  async recoveryFrom(command: StoppedRun): Promise<CheckResult['run']> {
    return (await this.#recover(command)).run;
  }

  /** Two states with the same key have the same judgement. */
  keyOf(stopped: StoppedRuns): string {
    const files = stopped.map(({ run, state }) => run.digestOfChanges(state)).reduce(addDigests);
    const [{ run, stop }] = stopped;
    return `${files.toString(36)} ${this.rules === undefined ? crc32(run.history.printedAt(stop.moment)).toString(36) : ''}`;
  }

  async judge(fault: Fault, known?: StoppedRuns): Promise<Judgement> {
    const stopped = known ?? (await this.stoppedRuns(fault));
    const checker = faultNameOf(fault);
    if (this.rules === undefined) {
      const { failure, output } = await this.#check(stopped);
      const kind = `${fault.secondStop === undefined ? '' : 'in the recovery, '}${failure?.kind}`;
      const findings =
        failure === undefined
          ? []
          : [{ checker, kind, summary: `after ${describeFault(fault)}, ${failure.summary}` }];
      return { findings, checkOutput: output };
    }
    const [{ run, state }] = stopped;
    const isSilent =
      fault.stop === undefined &&
      run.hasSucceeded &&
      run.record.errorOutput === this.normal.record.errorOutput;
    const breaches = this.rules.breaches(
      run.initial,
      state,
      fault.error === undefined ? 'none' : isSilent ? 'silent' : 'reported',
    );
    const findings = breaches.map((breach) => {
      const name = this.runner.nameOf(breach.path);
      return {
        checker,
        breach,
        kind: `${breach.rule} ${name}${breach.isEmptied ? ', rewritten in place' : ''}`,
        summary: `after ${describeFault(fault)}, ${describeBreach(breach, name)}`,
      };
    });
    return { findings, checkOutput: [] };
  }

  #recover(command: StoppedRun): Promise<CheckResult> {
    return this.#recoveries.get(this.keyOf([command]), () =>
      this.runner.runCheck([command], {}, this.#usualCheckMs),
    );
  }

  #check(stopped: StoppedRuns): Promise<CheckResult> {
    return this.#results.get(this.keyOf(stopped), async () => ({
      ...(await (stopped.length === 1
        ? this.#recover(stopped[0])
        : this.runner.runCheck(stopped, undefined, this.#usualCheckMs))),
      run: undefined,
    }));
  }
}

function faultNameOf({ error, stop, secondStop }: Fault): FaultName {
  return error === undefined ? ((secondStop ?? stop)?.kind ?? 'crash') : 'disk';
}

function describeFault({ error, stop, secondStop }: Fault): string {
  return [
    error && (error.trouble === 'full' ? 'a full disk' : 'an I/O error'),
    stop && `a ${stop.kind.replace('-', ' ')}`,
    secondStop && `a ${secondStop.kind.replace('-', ' ')} in the recovery`,
  ]
    .filter(Boolean)
    .join(' and ');
}

function describeBreach({ rule, found, expected }: Breach, name: string): string {
  if (rule === 'lost input') return `${name} is gone, and its output is not complete`;
  const size =
    found?.size === 0
      ? 'is empty'
      : `has ${plural(found?.size ?? 0, 'byte')} instead of ${expected.size.toLocaleString('en')}`;
  if (rule === 'silent failure') return `the command exits with 0, but ${name} ${size}`;
  const damage = found === undefined ? 'is missing' : found.size === expected.size ? 'is damaged' : size;
  return `${name} ${damage}, and no file has its old or new contents`;
}
