/** What a debugger and the tracer exchange during one replay, each message as a line of JSON. */
import type { TracerEnd } from './protocol.ts';

/** Identifies a stretch (`tracer/schedule/tool.ts`) in every replay of a run. */
export interface Stretch {
  readonly step: number;
  /** Counts the stretches of the step from 0. */
  readonly index: number;
}

/** A range of 1, 2, 4 or 8 bytes that is aligned to its length, as the processor's debug registers require. */
export interface WatchedRange {
  readonly address: number;
  readonly length: number;
  readonly includesReads: boolean;
}

/** Runs a thread until an event has occurred `count` times. */
export type ThreadMove = { readonly count: number } & (
  | { readonly kind: 'instruction' | 'signal' }
  | { readonly kind: 'address'; readonly address: number }
  | { readonly kind: 'watch'; readonly watch: WatchedRange }
);

/**
 * A point of a run: the start of a stretch, and the moves from there. No counter of instructions is needed to find it
 * again, and it does not depend on the breakpoints that are set.
 */
export interface Position extends Stretch {
  readonly moves: readonly ThreadMove[];
}

/** After the last step, while the remaining processes still exist. */
export const END_POSITION: Position = { step: Number.MAX_SAFE_INTEGER, index: 0, moves: [] };

export interface Traps {
  readonly breakpoints: readonly number[];
  readonly watches: readonly WatchedRange[];
}

/**
 * The debugged threads: those of all processes of a node that run one executable. Addresses are not randomized, so
 * those processes have their code in the same place.
 */
export interface Target {
  /** Absent for a command. */
  readonly node?: string | undefined;
  /** A path or a file name. Defaults to the node's busiest program at the first stop. */
  readonly program?: string | undefined;
}

/** The first step that has this number, or that begins after this virtual time in ms. */
export type Moment = { readonly step: number } | { readonly time: number };

/** Each order lets the run continue, and is answered by a `DebugReport`. */
export type DebugCommand =
  | { readonly kind: 'seek'; readonly moment: Moment }
  | {
      readonly kind: 'go to';
      readonly position: Position;
      /** Lists the hits of these traps on the way. */
      readonly traps?: Traps | undefined;
      /** Single-steps the last move of the replay, to count its instructions. */
      readonly counts?: boolean;
    }
  | ResumeCommand
  /** Lets the run end without further stops. */
  | { readonly kind: 'finish' };

export interface ResumeCommand {
  readonly kind: 'resume';
  readonly traps: Traps;
  /** The thread that stops after one instruction. */
  readonly stepped?: number | undefined;
  /** The only thread that may stop. The others still run, because the schedule is fixed. */
  readonly only?: number | undefined;
  /** The crash signals that do not stop a thread. */
  readonly passed: readonly number[];
}

/** `go to` reports at least this many of the latest hits. */
export const MAX_HITS = 1000;

export interface TrapHit {
  readonly position: Position;
  readonly watch?: WatchedRange | undefined;
}

export interface StopReport {
  readonly kind: 'stop';
  readonly reason: 'arrived' | 'breakpoint' | 'watch' | 'instruction' | 'signal' | 'interrupt' | 'end';
  readonly position: Position;
  readonly pid: number;
  readonly tid: number;
  readonly executable: string;
  readonly signal?: number | undefined;
  readonly watch?: WatchedRange | undefined;
  /** The virtual time, in ms. */
  readonly time: number;
  /** The number of completed steps, and the run's hash after the last of them. */
  readonly steps: number;
  readonly hash: string;
  /** How the run has ended, for the reason `end`. */
  readonly end?: TracerEnd | undefined;
  /** The latest hits that `go to` has listed, in order. */
  readonly hits: readonly TrapHit[];
  /** The instructions that `go to` has counted. */
  readonly instructions: number;
}

export interface ObservedProgram {
  readonly executable: string;
  readonly stretches: number;
  readonly isDebugged: boolean;
  /** Its last stretch or crash signal. */
  readonly last: Position;
}

export type DebugReport =
  | StopReport
  /** The stretch of `go to` has ended before its position, or `seek` has found no program. The run waits to be ended. */
  | { readonly kind: 'missed'; readonly instructions: number; readonly previous?: Stretch | undefined }
  | { readonly kind: 'ended'; readonly end: TracerEnd; readonly programs: readonly ObservedProgram[] };

export interface ThreadInfo {
  readonly pid: number;
  readonly tid: number;
  readonly thread: number;
  readonly name: string;
  /** The system call that the thread waits in. */
  readonly call?: string | undefined;
  /** Its last stretch before the current one. */
  readonly previous?: Stretch | undefined;
}

/** What a debugger can ask at a stop. Bytes are in base64. Null stands for a thread or a file that does not exist. */
export interface DebugQueries {
  threads(): readonly ThreadInfo[];
  /** `user_regs_struct`, followed by `user_fpregs_struct`. */
  registers(tid: number): string | null;
  signalInfo(tid: number): string | null;
  /** Without the tracer's breakpoints. Ends at the first byte that is not mapped. */
  memory(tid: number, address: number, length: number): string | null;
  /** The executable and the libraries. */
  code(
    tid: number,
  ): readonly { readonly path: string; readonly start: number; readonly end: number }[] | null;
  /** Reads a file as the thread sees it. `id` identifies the file on this machine. */
  file(
    tid: number,
    path: string,
    offset: number,
    length: number,
  ): { readonly id: string; readonly size: number; readonly bytes: string } | null;
}

/** The first message is the target. Closing the socket ends the run. */
export type DebugRequest =
  | { readonly target: Target }
  | { readonly order: DebugCommand }
  | { readonly query: keyof DebugQueries; readonly args: readonly unknown[] }
  /** Stops a `resume` at the next stretch. It has no answer of its own. */
  | { readonly interrupt: true };
