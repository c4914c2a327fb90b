/** A debugging session: one replay at a time. It goes back by starting another replay. */
import { basename, join } from 'node:path';
import {
  END_POSITION,
  STEPS_FILE,
  hasHashAt,
  isLauncher,
  type Comparison,
  type DebugCommand,
  type DebugReport,
  type Moment,
  type ObservedProgram,
  type ResumeCommand,
  type StopReport,
  type Target,
  type TracerEnd,
} from '../../../tracer/index.ts';
import { SetupError } from '../../../platform/node/setup-error.ts';
import type { Recording } from '../recording/recording.ts';
import { Replay, ReplayClosed } from './replay.ts';

export const START_MOMENT: Moment = { step: 0 };
export const END_MOMENT: Moment = { step: END_POSITION.step };

export class Session {
  readonly recording: Recording;
  /** Where the run stands. Set by `openAt`. */
  stop!: StopReport;
  /** Set once the run has ended. */
  end: TracerEnd | undefined;
  #target: Target;
  /** A folder that only this user can enter. */
  readonly folder: string;
  #replay: Replay | undefined;
  #isClosed = false;

  constructor(recording: Recording, target: Target, folder: string) {
    this.recording = recording;
    this.#target = target;
    this.folder = folder;
  }

  get replay(): Replay {
    return this.#replay!;
  }

  /** Whether the run up to the stop differs from the recording, as it does after a program has been rebuilt. */
  get hasDiverged(): boolean {
    return hasHashAt(join(this.recording.folder, STEPS_FILE), this.stop.steps, this.stop.hash) === false;
  }

  /** Runs to the first point from `moment` on at which the program runs, or else to its last. Rejects if it never runs. */
  async openAt(moment: Moment): Promise<void> {
    let report = await this.restart({ kind: 'seek', moment });
    // No program runs at that moment, so the whole run shows which one matters.
    const isEarly = report.kind === 'missed';
    if (isEarly) report = await this.restart({ kind: 'finish' });
    if (report.kind === 'ended') {
      const { executable, last } = this.#chooseProgram(report.programs, report.end);
      const isElsewhere =
        this.#target.program?.startsWith('/') === true && this.#target.program !== executable;
      this.#target = { ...this.#target, program: executable };
      if (isEarly || isElsewhere) return this.openAt(moment);
      report = await this.restart({ kind: 'go to', position: last });
    }
    this.applyReport(report);
    this.#target = { ...this.#target, program: this.stop.executable };
  }

  /** Resolves with undefined if the run ends. */
  async resume(order: ResumeCommand): Promise<StopReport | undefined> {
    const report = await this.replay.sendCommand(order);
    if (report.kind !== 'ended') return this.applyReport(report);
    this.end = report.end;
    return undefined;
  }

  /** Ends the current replay, and gives a new one its first order. */
  async restart(order: DebugCommand): Promise<DebugReport> {
    await this.#replay?.close();
    this.#replay = await Replay.start(this.recording, this.#target, join(this.folder, 'tracer'));
    if (!this.#isClosed) return this.#replay.sendCommand(order);
    await this.#replay.close();
    throw new ReplayClosed('the session was closed');
  }

  /** Makes a report the current stop. Throws if the replay did not get to where it was sent. */
  applyReport(report: DebugReport): StopReport {
    if (report.kind === 'stop') return (this.stop = report);
    throw new SetupError(
      'two replays of the run differ, so it cannot be debugged; does the program change files that it reads?',
    );
  }

  /** Returns undefined unless the run is known to be the recorded one up to the stop. */
  get comparisonSoFar(): Comparison | undefined {
    const { steps, hash, time } = this.stop;
    const isSame =
      this.end === undefined && hasHashAt(join(this.recording.folder, STEPS_FILE), steps, hash) === true;
    return isSame ? { isExact: true, until: time, steps, hash, difference: null, variables: [] } : undefined;
  }

  /** Lets the run end, and compares it with the recording. */
  async finish(): Promise<Comparison | undefined> {
    if (this.end === undefined) await this.replay.sendCommand({ kind: 'finish' });
    return this.replay.comparison;
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await this.#replay?.close();
  }

  #chooseProgram(programs: readonly ObservedProgram[], end: TracerEnd): ObservedProgram {
    const { node = 'the command', program } = this.#target;
    const hasRun = programs.some(({ isDebugged }) => isDebugged);
    // The build of a downloaded recording runs from a copy, which has only the name of the recorded program.
    const hasName = (executable: string): boolean =>
      program === undefined || basename(program) === basename(executable);
    const [chosen] = programs
      .filter(({ isDebugged, executable }) => (hasRun ? isDebugged : hasName(executable)))
      .sort(
        (a, b) =>
          Number(isLauncher(a.executable)) - Number(isLauncher(b.executable)) || b.stretches - a.stretches,
      );
    if (chosen !== undefined) return chosen;
    const names = programs.map(({ executable }) => basename(executable)).join(', ');
    if (names !== '') throw new SetupError(`${node} never runs ${program}; it runs ${names}`);
    throw new SetupError(`${node} runs no program in the replay${'reason' in end ? `: ${end.reason}` : ''}`);
  }
}
