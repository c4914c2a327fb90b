import type { Verdict } from '../../../checkers/types.ts';
import type { ChangedInput } from '../../store/inputs.ts';
import type { RecordRequest } from '../recording/recording.ts';

/** One run of `--times`. */
export interface Repetition {
  readonly folder: string;
  readonly verdict: Verdict;
  readonly shown: boolean;
  /** A one-line summary of the check result. */
  readonly summary: string;
}

/** The options of `faultline replay`, and the callbacks for its progress. */
export interface ReplayRequest extends Omit<RecordRequest, 'purpose'> {
  /** The recording as the user named it. */
  readonly path: string;
  readonly host?: string;
  readonly bin?: string;
  readonly times?: number;
  readonly nearby?: number;
  /** Whether `onEvent` also gets the events of each repetition. */
  readonly verbose?: boolean | undefined;
  onNote(line: string): void;
  /** Called before the first run, with the inputs that have changed since the recording. */
  onChanges(changes: readonly ChangedInput[]): void;
  /** Called before each nearby run. */
  onNearby(seed: number, failed: number): void;
  onRepetition(repetition: Repetition, nth: number): void;
}
