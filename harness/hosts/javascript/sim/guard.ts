/**
 * Tracks which node's code is running, so that clocks, timers and randomness can belong to it (`globals/`). If that code uses
 * something that a simulation cannot repeat, the first such use ends the run with a stack trace.
 */
import type { EventEmitter } from 'node:events';
import type { FileCalls } from './files/calls.ts';
import { usePatches, type Patches } from './globals/patches.ts';
import type { Tcp } from './tcp/index.ts';

/** What an incarnation has instead of a process (`globals/realm.ts`). */
export interface NodeRealm {
  /** What `globalThis` and `process` mean in the node's modules. */
  readonly global: object;
  readonly process: object;
  readonly ownGlobals: object;
  /** Whether some module can write to the real global object, as an assignment to an undeclared variable does. */
  mayBeBypassed: boolean;
  /** Has the node's listeners for the events of `process`, once there are any. */
  processEvents: EventEmitter | undefined;
  /** Registers the release of something that Node.js would keep, and with it all of the node's memory. */
  onDispose(cleanup: () => void): void;
}

/** Something that simulated code has done and that the simulator cannot follow exactly. Each has a caveat (`caveats.ts`). */
export type Escape = PlainEscape | `patch ${string}`;
export type PlainEscape =
  | 'timer'
  | 'socket'
  | 'process'
  | 'confined process'
  | 'native'
  | 'promise'
  | 'decorators'
  | 'fields';

/** One incarnation of a node, as the replaced globals see it. */
export interface RunningNode {
  readonly id: string;
  readonly isAsynchronous: boolean;
  /** True while the top level of the node's modules runs, which may start timers in any system. */
  isLoading: boolean;
  /** How often the node has read a clock in the current event. */
  clockReads: number;
  /** How many of its timers, sockets and calls would keep a process alive (`references.ts`). */
  referenceCount: number;
  readonly realm: NodeRealm;
  /** Undefined until it loads a module. */
  patches?: Patches | undefined;
  readonly files: FileCalls;
  readonly escapes: Set<Escape>;
  /** Undefined if the node has no network, because it has ended or is not part of a simulation. */
  readonly tcp: Tcp | undefined;
  /** The wall clock in ms since the start of the run. Clock faults affect it. */
  now(): number;
  /** The monotonic clock in ms since the start of the incarnation. */
  uptime(): number;
  /** Returns how far the node's clocks are ahead of virtual time, in ms. Each call counts as a reading, which may raise that (`clock-steps.ts`). */
  readLead(): number;
  /** Whether a list of requests is running, whose racers arrive within microseconds. */
  hasAlignedClients(): boolean;
  /** Returns a multiple of 2⁻³² in [0, 1). */
  random(): number;
  /** Runs `callback` as an event of the node. Returns a function that cancels it. */
  schedule(delay: number, callback: () => void): () => void;
  print(text: string): void;
  /** Reports an uncaught exception, which ends the node unless it listens for those. */
  fail(error: unknown, origin?: 'unhandledRejection'): void;
  /** Ends the node. */
  exit(error: unknown): void;
}

/** Node code used something that a simulation cannot repeat, which invalidates the run. */
export class NondeterminismError extends Error {
  readonly apiName: string;

  constructor(node: string, apiName: string, advice: string) {
    super(`node code of ${node} used ${apiName}, which a simulation cannot repeat; ${advice}`);
    this.name = 'NondeterminismError';
    this.apiName = apiName;
  }
}

/** A process has ended without an uncaught exception. */
export class ProcessExit extends Error {
  readonly code: number | null;
  readonly signal: string | null;

  constructor(message: string, code: number | null, signal: string | null = null) {
    super(message);
    this.code = code;
    this.signal = signal;
  }
}

export const LOCKSTEP_ADVICE = 'run the program unchanged on the host `lockstep`';
export const ASYNCHRONOUS_ADVICE =
  'handlers are synchronous, unless the system has `asynchronous: true` or comes from defineSystem()';

let runningNode: RunningNode | undefined;
/** The first violation, saved because the node may catch the thrown error. */
let pendingViolation: NondeterminismError | undefined;

export const currentNode = (): RunningNode | undefined => runningNode;

/** Runs synchronous node code. Throws `NondeterminismError` after a violation, even if the code caught the error. */
export function runAsNode<A, B, C>(
  node: RunningNode,
  code: (firstArg: A, secondArg: B, last: C) => unknown,
  firstArg: A,
  secondArg: B,
  last: C,
): void {
  const outer = runningNode;
  const outerPatches = usePatches(node.patches);
  enterNode(node);
  try {
    const result = code(firstArg, secondArg, last);
    if (result !== undefined && isThenable(result)) refuse('a promise', ASYNCHRONOUS_ADVICE);
  } finally {
    leaveNode(outer, outerPatches);
  }
}

/** From now on, all code of this thread counts as the node's, also in promise continuations. */
export function enterNode(node: RunningNode): void {
  usePatches(node.patches);
  runningNode = node;
  node.clockReads = 0;
}

/** Throws `NondeterminismError` if there was a violation since `enterNode`. */
export function leaveNode(outer?: RunningNode, outerPatches?: Patches): void {
  usePatches(outerPatches);
  runningNode = outer;
  if (pendingViolation === undefined) return;
  const violation = pendingViolation;
  pendingViolation = undefined;
  throw violation;
}

/** Makes the code that follows count as that of `node`, or as the harness's. A violation is thrown at the end of the next event. */
export function switchToNode(node: RunningNode | undefined): void {
  usePatches(node?.patches);
  runningNode = node;
}

/** Throws the violation of the current event again, in case the node's code has caught it. */
export function throwViolation(): void {
  if (pendingViolation !== undefined) throw pendingViolation;
}

/** Runs harness code from within node code, with the real globals. */
export function runAsHarness<T>(code: () => T): T {
  const outer = runningNode;
  runningNode = undefined;
  try {
    return code();
  } finally {
    runningNode = outer;
  }
}

/** Throws unless the node's own code is running. */
export function assertInNode(node: RunningNode, apiName: string): void {
  if (runningNode?.id === node.id) return;
  const advice = node.isAsynchronous
    ? 'a library probably shares a timer or a promise between the nodes; use the host `process` or `lockstep`'
    : ASYNCHRONOUS_ADVICE;
  const violation = new NondeterminismError(node.id, `env.${apiName} outside of a handler`, advice);
  if (runningNode !== undefined) pendingViolation ??= violation;
  throw violation;
}

/** Ends the run when the current event is over, and stops the node's code by throwing. */
export function refuse(apiName: string, advice: string): never {
  throw noteViolation(apiName, advice);
}

/** Like `refuse`, for a hook that must not throw. */
export function noteViolation(apiName: string, advice: string): NondeterminismError {
  return (pendingViolation ??= withFullStack(
    () => new NondeterminismError(runningNode?.id ?? 'a node', apiName, advice),
  ));
}

/** The user's line can be many calls away, below a library and Node.js's own modules. */
export function withFullStack<E extends Error>(create: () => E): E {
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = 100;
  const error = create();
  Error.stackTraceLimit = stackTraceLimit;
  return error;
}

function isThenable(value: unknown): value is PromiseLike<unknown> {
  return typeof value === 'object' && value !== null && 'then' in value && typeof value.then === 'function';
}
