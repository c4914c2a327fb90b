/**
 * An *order experiment* lists what the threads of a command do in a window of time, and changes the order there. See
 * `tracer/probes/order/README.md`. Times are virtual, in ms.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ThreadName } from '../holds/hold.ts';

/** The tracer writes an `OrderRecord` to this file. */
export const ORDER_FILE = 'order.json';

/** Stops the thread that reaches a point. That ends the pause before it, whose thread then runs first. */
export interface Pause {
  readonly point: number;
  /** The pause ends when no other thread has reached a point for this long. With 0, later points may be skipped unless the run lists its operations. */
  readonly quiet: number;
  /** It does not end before this time. */
  readonly until?: number | undefined;
  /** A held thread whose hold ends with the start of the pause, and which runs first. */
  readonly releases?: ThreadName | undefined;
}

export interface OrderWindow {
  /** Points are numbered from the first step that begins after this time. */
  readonly from: number;
  readonly until: number;
  /** Ends the window soon after this thread has passed a point. The end of the last pause does so too. */
  readonly endsWith?: ThreadName;
  /** Makes the start of each step a point, and no site. This also works in an interpreter, and between processes. */
  readonly isStepwise?: boolean;
}

export interface OrderOptions {
  readonly window?: OrderWindow | undefined;
  readonly pauses?: readonly Pause[] | undefined;
  /** Lists the operations from this time on, which may be before the window. */
  readonly listsFrom?: number | undefined;
  /** Without a window, lists the system calls of the whole run as its operations. */
  readonly listsCalls?: boolean | undefined;
  /** Lists the timers that are pending at some time in this span. */
  readonly timers?: OrderWindow | undefined;
  /**
   * Adds `by` ms to the timer with this `TimerRecord.number`. With `withPeers`, also adds them to each timer of the same
   * duration that another thread sets before the first one expires.
   */
  readonly lengthens?:
    | { readonly timer: number; readonly by: number; readonly withPeers?: boolean | undefined }
    | undefined;
  /** Takes the stacks of the operations with these indices, and of the timer with this number. Later operations may be missing. */
  readonly locates?: { readonly operations?: readonly number[]; readonly timer?: number } | undefined;
  readonly listsSteps?: boolean | undefined;
}

/** A thread, or the goroutine that it runs. */
export interface Actor extends ThreadName {
  readonly goroutine?: number | undefined;
}

export interface CodeFrame {
  readonly function?: string | undefined;
  readonly file?: string | undefined;
  readonly line?: number | undefined;
  /** Such as `account+0x12f4`. */
  readonly address: string;
  /** False in a standard library, a language runtime or a test framework. */
  readonly isOwn: boolean;
}

export interface CodePlace {
  /** Innermost first. */
  readonly stack: readonly CodeFrame[];
  /** The function that the instruction calls. */
  readonly callee?: string | undefined;
  /** The global variable that it uses. */
  readonly variable?: string | undefined;
}

export interface SharedObject {
  /** Equal for all uses of the object in one run. */
  readonly key: string;
  readonly kind: 'memory' | 'descriptor' | 'path';
  /** An address, a number or a path. */
  readonly name: string;
  /** Set for a path whose call also concerns the files in it, if it is a folder: it creates, removes, renames or lists it. */
  readonly includesEntries?: true;
  /** The object's addresses in a process or a shared mapping. Two objects can overlap although their keys differ. */
  readonly range?: { readonly region: string; readonly start: number; readonly end: number };
}

export interface Effect {
  /** `other` is an instruction that uses no shared memory itself. */
  readonly kind: 'read' | 'write' | 'atomic' | 'call' | 'syscall' | 'other';
  readonly objects: readonly SharedObject[];
  readonly isReadOnly: boolean;
  /** A system call with its descriptors and paths, but none of its data. */
  readonly call?: string | undefined;
}

export interface Operation extends Effect {
  readonly actor: Actor;
  /** The last point that the thread has passed, or -1. Several operations can follow one point. */
  readonly point: number;
  readonly time: number;
  readonly step: number;
  readonly place?: CodePlace | undefined;
}

export interface TimerRecord {
  /** The timers of a run are numbered in the order in which they are set. */
  readonly number: number;
  readonly actor: Actor;
  readonly time: number;
  readonly duration: number;
  readonly place?: CodePlace | undefined;
}

export interface PauseRecord {
  readonly actor: Actor;
  readonly time: number;
  /** The number that the point has when the thread continues there. Undefined if it never does. */
  readonly resumedAt?: number | undefined;
}

export interface OrderRecord {
  readonly pointCount: number;
  readonly operations: readonly Operation[];
  readonly pauses: readonly PauseRecord[];
  readonly timers: readonly TimerRecord[];
  /** The time at the end of each step. */
  readonly stepTimes: readonly number[];
  readonly threadCount: number;
  /** Whether an interpreter or a virtual machine had several threads. Its points and timers are not the program's. */
  readonly hasManagedThreads: boolean;
}

export function readOrder(folder: string): OrderRecord {
  return JSON.parse(readFileSync(join(folder, ORDER_FILE), 'utf8')) as OrderRecord;
}
