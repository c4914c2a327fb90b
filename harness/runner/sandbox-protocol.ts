/**
 * IPC messages between the harness and the sandbox process, sent as structured clones. The program, its clients, the
 * faults and the recorder run in the sandbox. The terminal output and the verdict stay outside.
 */
import type { NemesisEntry } from '../../nemesis/faults.ts';
import type { RecordedFault } from '../../nemesis/index.ts';
import type { SeenViolation } from '../judge/watch-protocol.ts';
import type { Plan } from '../plan/index.ts';
import type { RunEvent } from './events.ts';
import type { RunHandle } from './live.ts';
import type { Ending } from './running.ts';

export type ToSandbox =
  | {
      readonly kind: 'run';
      readonly plan: Plan;
      /** The run folder. */
      readonly folder: string;
      readonly schedule: readonly RecordedFault[] | undefined;
      /** Whether there is a live observer. If `asks` is true, the observer is asked before a violation ends the run. */
      readonly looksOn: boolean;
      readonly asks: boolean;
    }
  /** Ends the run early. */
  | { readonly kind: 'end' }
  | { readonly kind: 'may-end'; readonly ends: boolean }
  | { readonly kind: 'start-fault'; readonly id: number; readonly entry: NemesisEntry }
  | { readonly kind: 'call'; readonly call: Exclude<keyof RunHandle, 'startFault'> };

export type FromSandbox =
  | { readonly kind: 'event'; readonly event: RunEvent }
  /** The run is ready to accept commands. */
  | { readonly kind: 'handle' }
  | { readonly kind: 'may-end'; readonly violation: SeenViolation }
  | { readonly kind: 'fault-started'; readonly id: number; readonly isStarted: boolean }
  | { readonly kind: 'over'; readonly ending: Ending }
  | { readonly kind: 'failed'; readonly failure: Failure };

/** An error serialized for another process. */
export interface Failure {
  readonly name: string;
  readonly message: string;
  readonly stack: string | undefined;
  readonly code: string | undefined;
}
