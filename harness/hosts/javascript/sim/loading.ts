/**
 * Guards the code of a simulated system that runs outside a simulation: a top level with `await`, a shared package, and the import
 * that describes the system. Its files are simulated. What else it reaches is real, and is noted for a caveat.
 */
import { AsyncLocalStorage, createHook } from 'node:async_hooks';
import type { Server, Socket } from 'node:net';
import { SetupError } from '../../../../platform/node/setup-error.ts';
import { thrownText } from '../../../../platform/node/user-error.ts';
import type { FileCalls } from './files/calls.ts';
import { currentNode, LOCKSTEP_ADVICE, refuse, runAsHarness, withFullStack, type Escape } from './guard.ts';

export interface LoadOptions {
  readonly files: FileCalls;
  readonly escapes: Set<Escape>;
  /** If true, what the code has left running cannot open a socket after the load. */
  readonly isSimulated: boolean;
}

interface Load extends LoadOptions {
  isOver: boolean;
  /** Set if the code has turned out not to be simulated. */
  isReleased: boolean;
  /** Whether the code has started real work whose callback may run at any time. */
  mayResume: boolean;
  pendingSteps: number;
  /** The IDs of its calls on real files that have not called back yet. */
  readonly pendingCalls: Set<number>;
  readonly immediates: object[];
  /** The changes to the real process that it has asked for. They are made only if it is released. */
  readonly withheld: (() => void)[];
  /** Undoes its changes to `process.exit` and the output functions. */
  readonly restore: () => void;
  /** Its timers and sockets, which would keep the process alive. */
  readonly handles: { unref(): unknown }[];
}

/** How many passes of the event loop a load gets to finish the calls on files that it did not await. */
const MAX_FINAL_PASSES = 1000;
/** The resources that have no callback after the current pass. */
const BRIEF_RESOURCE = /^(PROMISE|TickObject|Microtask|FILEHANDLE$|Simulated)/;
const FILE_CALL = /^(FSREQ|FILEHANDLECLOSEREQ)/;

/** Has a value only in code that a guarded load has started, so other code in this thread is unaffected. */
const loading = new AsyncLocalStorage<Load | undefined>();
const resourceHook = createHook({
  init(id, type, _, resource) {
    const load = BRIEF_RESOURCE.test(type) ? undefined : currentLoad();
    if (load === undefined) return;
    if (type === 'Timeout') keep(load, resource as NodeJS.Timeout);
    else if (type === 'Immediate' && !load.isOver) load.immediates.push(resource);
    else if (FILE_CALL.test(type)) load.pendingCalls.add(id);
    else load.mayResume = true;
  },
  after: (id) => void loading.getStore()?.pendingCalls.delete(id),
});
/** The number of guarded loads whose code may still run, because they are in progress, have failed or have work pending. */
let activeLoads = 0;

const realSockets = new WeakSet<object>();
/** The files of the code that is running, if that is a shared package or a stray callback of a node. */
let lentFiles: FileCalls | undefined;

/** `isExempt` tells from the result whether the code is not simulated after all, and so needs no further guard. */
export async function loadOutside<T>(
  options: LoadOptions,
  run: () => Promise<T>,
  isExempt?: (result: T) => boolean,
): Promise<T> {
  const load = startLoad(options);
  try {
    const result = await loading.run(load, run);
    load.isReleased = isExempt?.(result) === true;
    await new Promise<void>((resolve) => settle(load, resolve));
    return result;
  } finally {
    if (!load.isReleased) load.restore();
    endLoad(load);
  }
}

/** Like `loadOutside`, for synchronous code. What it starts keeps `files`. */
export function runOutside<T>(files: FileCalls, escapes: Set<Escape>, run: () => T): T {
  const load = startLoad({ files, escapes, isSimulated: false });
  try {
    return loading.run(load, () => withFiles(files, run));
  } finally {
    load.restore();
    leaveLoad(() => settle(load, () => endLoad(load)));
  }
}

/** Gives `files` to code that runs in virtual time beside the nodes, and to all that it starts. Nothing waits for its end. */
export function runBesideNodes<T>(files: FileCalls, escapes: Set<Escape>, run: () => T): T {
  return loading.run(createLoad({ files, escapes, isSimulated: false }), run);
}

function startLoad(options: LoadOptions): Load {
  activeLoads++;
  resourceHook.enable();
  return createLoad(options);
}

function createLoad(options: LoadOptions): Load {
  return {
    ...options,
    isOver: false,
    isReleased: false,
    mayResume: false,
    pendingSteps: 0,
    pendingCalls: new Set(),
    immediates: [],
    withheld: [],
    restore: saveOutputFunctions(),
    handles: [],
  };
}

/** A logger may wrap these, and would then run whenever Faultline prints or exits. */
function saveOutputFunctions(): () => void {
  const places: (readonly [object, string])[] = [
    [process, 'exit'],
    [process.stdout, 'write'],
    [process.stderr, 'write'],
    ...['log', 'info', 'warn', 'error'].map((name) => [console, name] as const),
  ];
  const saved = places.map(([owner, name]) => Reflect.get(owner, name) as unknown);
  return () =>
    places.forEach(
      ([owner, name], at) => Reflect.get(owner, name) === saved[at] || Reflect.set(owner, name, saved[at]),
    );
}

const isPending = (timer: object): boolean => Reflect.get(timer, '_destroyed') === false;

/** Waits for the brief work that a load did not await, and ends the guard if none of its code can run again. */
function settle(load: Load, done: () => void, pass = 1): void {
  setImmediate(() => {
    const isBusy = load.pendingSteps > 0 || load.pendingCalls.size > 0 || load.immediates.some(isPending);
    if (isBusy && pass < MAX_FINAL_PASSES) return runAsHarness(() => settle(load, done, pass + 1));

    const hasTimers = load.handles.some(isPending);
    if (hasTimers && !load.escapes.has('socket')) load.escapes.add('timer');
    if ((load.isReleased || !(hasTimers || load.mayResume || isBusy)) && --activeLoads === 0) {
      // Async hooks slow down every promise, so they are enabled only while they are needed.
      resourceHook.disable();
      loading.disable();
    }
    done();
  });
}

function endLoad(load: Load): void {
  load.isOver = true;
  if (load.isReleased) for (const change of load.withheld) change();
  else for (const handle of load.handles) handle.unref();
}

/**
 * Returns true if the caller must skip `change` to the real process, such as adding a listener, because simulated code has asked for it.
 * The listener would later run without a guard. The change is made after all if the code turns out not to be simulated.
 */
export function withholds(change: () => void): boolean {
  if (filesInUse() === undefined) return false;
  const load = currentLoad();
  if (load?.isOver === false) load.withheld.push(change);
  return true;
}

function currentLoad(): Load | undefined {
  const load = loading.getStore();
  return load?.isReleased === true ? undefined : load;
}

function keep(load: Load, handle: Load['handles'][number]): void {
  if (load.isOver) handle.unref();
  else load.handles.push(handle);
}

/** Call before code outside the nodes opens a socket. */
export function noteRealSocket(socket?: Socket | Server): void {
  const load = currentLoad();
  if (load === undefined) return;
  if (load.isOver && load.isSimulated) throw refusalOutside('a real socket after it had loaded');

  load.escapes.add('socket');
  if (socket === undefined) return;
  realSockets.add(socket);
  keep(load, socket);
}

export const isRealSocket = (socket: Socket): boolean => realSockets.has(socket);

export const noteEscape = (escape: Escape): void =>
  void (currentNode() ?? currentLoad())?.escapes.add(escape);

/** Returns the simulated files of the running code, if it belongs to no node and has any. */
export function filesOutside(): FileCalls | undefined {
  return lentFiles ?? currentLoad()?.files;
}

/** Returns the simulated files of the running code. Returns undefined for code that is not simulated, such as Faultline's own. */
export const filesInUse = (): FileCalls | undefined => currentNode()?.files ?? filesOutside();

/** Gives code that belongs to no node simulated files while it runs. */
export function withFiles<T>(files: FileCalls | undefined, run: () => T): T {
  const outer = lentFiles;
  lentFiles = files;
  try {
    return run();
  } finally {
    lentFiles = outer;
  }
}

/** Like `withFiles`, for hooks that run before and after the code. */
export function lendFiles(files: FileCalls | undefined): void {
  lentFiles = files;
}

/** Runs the harness on behalf of loading code, such as to log its output. The harness's files and timers are real. */
export function leaveLoad<T>(run: () => T): T {
  return withFiles(undefined, loading.getStore() === undefined ? run : () => loading.run(undefined, run));
}

/** Runs a step of an asynchronous call on files in real time. */
export function stepOutside(step: () => void): void {
  const load = currentLoad() ?? { pendingSteps: 0 };
  const files = lentFiles;
  load.pendingSteps++;
  setImmediate(() => {
    load.pendingSteps--;
    withFiles(files, step);
  });
}

/** Like `refuse`, also for simulated code that runs on no node. Another host is always a remedy. */
export function refuseAnywhere(apiName: string, remedy: string): never {
  if (currentNode() === undefined) throw refusalOutside(apiName, remedy);
  refuse(apiName, `${remedy}, or ${LOCKSTEP_ADVICE}`);
}

export function refusalOutside(apiName: string, remedy = "move that into the node's function"): SetupError {
  const attempt = withFullStack(
    () => new Error(`a module that loads outside the simulation used ${apiName}`),
  );
  return new SetupError(`${thrownText(attempt)}; ${remedy}, or use the host \`process\``);
}
