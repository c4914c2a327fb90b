/**
 * Saves a recording for each finding of crash testing: a run folder from which `replay` repeats the first fault that showed it.
 *
 * A finding names a file and the rule that it breaks, such as "has its old or its new contents". A formatter that empties 500
 * files therefore has 500 findings. Once three files have broken a rule for the same cause, such as a missing sync, further
 * findings of that rule refer to the third recording.
 */
import { join } from 'node:path';
import { signatureOf } from '../../judge/findings/finding.ts';
import { saveCrash, type Fault } from '../../store/crash.ts';
import { keepSeed, type SavedCommand } from '../command/saved-command.ts';
import type { TracedRun } from '../command/traced-runs.ts';
import { examineFault } from './examine.ts';
import { cpuLimitOf } from './runner.ts';
import type { StateFinding, Trials } from './trials.ts';

const FILES_PER_CAUSE = 3;
/** Later findings are recorded as they were found. `shrink` reduces them. */
const MAX_REDUCED_FINDINGS = 30;

const ruleOf = ({ checker, breach }: StateFinding): string => `${checker} ${breach?.rule}`;

/** Decides which findings have a recording, their own or another's. */
export class RecordingIndex {
  readonly #bySignature = new Map<string, string>();
  readonly #byRule = new Map<string, string>();
  readonly #filesByCause = new Map<string, number>();

  get reducesNext(): boolean {
    return this.#bySignature.size < MAX_REDUCED_FINDINGS;
  }

  folderOf(finding: StateFinding): string | undefined {
    return this.#bySignature.get(signatureOf(finding)) ?? this.#byRule.get(ruleOf(finding));
  }

  add(finding: StateFinding, causeName: string | undefined, folder: string): void {
    this.#bySignature.set(signatureOf(finding), folder);
    const cause = `${ruleOf(finding)} ${causeName}`;
    const files = (this.#filesByCause.get(cause) ?? 0) + 1;
    this.#filesByCause.set(cause, files);
    if (finding.breach !== undefined && files >= FILES_PER_CAUSE) this.#byRule.set(ruleOf(finding), folder);
  }
}

export class Recordings {
  readonly #command: Omit<SavedCommand, 'seed'>;
  readonly #parent: string;
  readonly #index = new RecordingIndex();

  constructor(command: Omit<SavedCommand, 'seed'>, parent: string) {
    this.#command = command;
    this.#parent = parent;
  }

  folderOf(finding: StateFinding): string | undefined {
    return this.#index.folderOf(finding);
  }

  /** Reduces and explains the fault, runs the command again to record it, and returns the new folder. */
  async add(trials: Trials, fault: Fault, finding: StateFinding, reduces: boolean): Promise<string> {
    const { runner, seed, holds, normal } = trials;
    const { runs, signal } = runner;
    const { argv, settings } = this.#command;
    const reduction = reduces && this.#index.reducesNext ? 'wanted' : 'none';
    const record = await examineFault(trials, fault, { finding, reduction, explains: true });
    const keep = ({ folder }: TracedRun): string => {
      saveCrash(folder, record);
      return keepSeed(
        folder,
        join(this.#parent, `seed-${seed}-${finding.checker}`),
        { ...this.#command, seed },
        runs,
      ).path;
    };
    const kept = await runner.withFolder((folder) =>
      runs.runWithHolds(argv, seed, holds, signal, keep, {
        tools: { fileLog: { folder, error: fault.error } },
        cpuLimit: cpuLimitOf(settings, normal.summary.cpuMs),
      }),
    );
    this.#index.add(finding, record.explanation?.cause?.name, kept);
    return kept;
  }
}
