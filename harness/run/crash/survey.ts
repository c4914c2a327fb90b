/** Decides from a seed's normal run whether faults can test anything, and lists the faults that follow from others. */
import type { Fault, FaultName } from '../../store/crash.ts';
import { joinWithAnd } from '../../../history/wording.ts';
import {
  faultsAfterFailedSync,
  faultsInRecovery,
  faultsOfSeed,
  type Batch,
  type FaultList,
} from './fault-list.ts';
import { LoggedRun, Undecided, type StoppedRun } from './logged-run.ts';
import type { Rules } from './rules.ts';
import type { Trials } from './trials.ts';

const MAX_NAMED_FILES = 5;

export class Survey {
  readonly trials: Trials;
  readonly faults: FaultList;
  /** Sentences about what the search does not test. */
  readonly notes = new Set<string>();
  /** Why the search cannot pass, although it can still find a violation in other files. */
  problem: string | undefined;
  readonly #names: readonly FaultName[];
  #interruptsCheck = false;

  /** Rejects with `Undecided` if no fault could fail, or if every fault would. */
  static async of(trials: Trials, names: readonly FaultName[]): Promise<Survey> {
    const { changesFiles, record } = trials.normal;
    const inMemory = record.fileInMemory && trials.runner.nameOf(record.fileInMemory);
    if (!changesFiles)
      throw new Undecided(
        `the command changes no file${inMemory ? ` on a disk (${inMemory} is in memory)` : ''}, so nothing was tested`,
      );
    const survey = new Survey(trials, names);
    for (const sentence of trials.normal.summary.missingDetails ?? []) survey.notes.add(sentence);
    if (inMemory)
      survey.notes.add(`Not judged, because in memory: the files in /dev/shm, such as ${inMemory}.`);
    if (trials.rules === undefined) await survey.#examineCheck();
    else {
      survey.#examineRules(trials.rules);
      survey.#noteDoubts(trials.rules);
    }
    return survey;
  }

  private constructor(trials: Trials, names: readonly FaultName[]) {
    this.trials = trials;
    this.faults = faultsOfSeed(trials, names);
    this.#names = names;
  }

  /** Returns the second faults for a first one that has done no harm. */
  async followUps(fault: Fault, command: StoppedRun): Promise<Batch | undefined> {
    const { trials } = this;
    const { run } = command;
    if (fault.error !== undefined) {
      const isFailedSync =
        fault.stop === undefined && run.history.operations[run.firstError]?.kind === 'sync';
      return isFailedSync && this.#names.includes('power-loss')
        ? faultsAfterFailedSync(trials, fault, run).batch(0)
        : undefined;
    }
    if (!this.#interruptsCheck || fault.secondStop !== undefined) return undefined;
    const recovery = await trials.recoveryFrom(command);
    if (recovery instanceof Undecided)
      this.notes.add(`Some recoveries got no second fault: ${recovery.message}.`);
    return recovery instanceof LoggedRun && recovery.changesFiles
      ? faultsInRecovery(trials, this.#names, fault, command, recovery).batch(0)
      : undefined;
  }

  async #examineCheck(): Promise<void> {
    const { trials } = this;
    const { history, record } = trials.normal;
    await trials.verifyCheck();
    if (record.errorOutput !== 0 && history.printedAt(history.end).length === 0)
      this.notes.add("The check's input was always empty: the command printed only to standard error.");
    const lastCall = history.operations.findLastIndex(({ kind }) => kind !== 'print');
    if (
      history.printedAt(lastCall).length === 0 &&
      history.printedAt(history.end).subarray(0, -1).includes('\n')
    )
      this.notes.add(
        "The check's input was empty until the last file operation. If the command prints acknowledgements, it must flush each line.",
      );
    if (this.#names.every((name) => name === 'disk')) return;
    this.#interruptsCheck = (await this.#passesTwice(history.end)) && (await this.#passesTwice(0));
    if (!this.#interruptsCheck)
      this.notes.add(
        'No second fault was tried in the recovery, because the check fails when it runs twice.',
      );
  }

  /** A check that adds a record and expects a count fails after itself, whatever happens in between. */
  async #passesTwice(moment: number): Promise<boolean> {
    const stop = { kind: 'crash', moment } as const;
    const recovery = await this.trials.recoveryFrom(this.trials.normal.stoppedAt(stop));
    if (!(recovery instanceof LoggedRun)) return true;
    return (
      (await this.trials.judge({ stop, secondStop: { ...stop, moment: recovery.history.end } })).findings
        .length === 0
    );
  }

  #examineRules({ editedInPlace, overwritten, guardsOldData, keepsSource, onlyMoves, outputs }: Rules): void {
    const { normal } = this.trials;
    if (onlyMoves)
      this.notes.add('The command only moves files. Whether it may stop halfway, only --check can judge.');
    const isAnyJudged =
      guardsOldData ||
      onlyMoves ||
      (outputs.length > 0 && this.#names.includes('disk')) ||
      (keepsSource && editedInPlace.length === 0);
    if (!isAnyJudged) throw new Undecided(this.#whyUnjudged(editedInPlace, outputs));
    if (overwritten.length > 0) this.problem = this.#whyUnjudged(overwritten, outputs);
    if (editedInPlace.length > 0)
      this.notes.add(`Not judged without --check, because edited in place: ${this.#list(editedInPlace)}.`);
    const newFiles = outputs.filter((path) => !normal.initial.has(path));
    if (newFiles.length > 0 && !guardsOldData && this.#names.some((name) => name !== 'disk'))
      this.notes.add(`Not judged after a crash without --check, because new: ${this.#list(newFiles)}.`);
    const { history, final } = normal;
    const cut = history.journal.find((index) => history.committedAt(index) > history.end);
    const { state } = normal.stoppedAt({ moment: history.end, cut, lost: [{ from: 0 }] });
    const unsynced = outputs.filter(
      (path) => state.get(path)?.contents.digest !== final.get(path)?.contents.digest,
    );
    if (unsynced.length > 0 && this.#names.includes('power-loss'))
      this.notes.add(
        `Not yet durable when the command exits, which alone is no finding: ${this.#list(unsynced)}.`,
      );
  }

  #noteDoubts(rules: Rules): void {
    if (this.#names.every((name) => name === 'disk')) return;
    const doubts = rules.doubtfulInputs(this.#names.includes('power-loss'));
    if (doubts[0] === undefined) return;
    const { nameOf } = this.trials.runner;
    this.notes.add(
      `Not judged without --check, because removed when only some outputs are safe: ${this.#list(doubts.map(({ input }) => input))}. ` +
        `If ${nameOf(doubts[0].output)} holds data of ${nameOf(doubts[0].input)}, a fault can lose that.`,
    );
  }

  #whyUnjudged(editedInPlace: readonly string[], outputs: readonly string[]): string {
    if (editedInPlace.length > 0)
      return `the command edits ${this.#list(editedInPlace)} in place, which only --check can judge`;
    return outputs.length > 0
      ? `the command writes ${this.#list(outputs)} where no data was before, so a crash can break no rule; run it on existing files, or add --check`
      : 'the command leaves no new data in any file, so only --check can judge it';
  }

  #list(paths: readonly string[]): string {
    const more = paths.length > MAX_NAMED_FILES ? [`${paths.length - MAX_NAMED_FILES} more`] : [];
    return joinWithAnd([...paths.slice(0, MAX_NAMED_FILES).map(this.trials.runner.nameOf), ...more]);
  }
}
