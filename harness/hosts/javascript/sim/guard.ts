/**
 * Restricts simulated node code to its `Env`. A node that used a real clock, real randomness or asynchronous work would
 * behave differently in each run for no visible reason, so the first such use ends the run with a stack trace.
 *
 * The first simulation installs guards on this thread's globals. Outside a node's handler they behave as usual.
 */

/** Node code used a nondeterministic API, which invalidates the run. */
export class NondeterminismError extends Error {
  constructor(node: string, apiName: string, advice: string) {
    super(
      `node code of ${node} used ${apiName}, which a simulation cannot repeat; ${advice} (systems/contract.ts)`,
    );
    this.name = 'NondeterminismError';
  }
}

/** The node whose handler is running. */
let runningNode: string | undefined;
/** The first violation, saved because the node may catch the thrown error. */
let pendingViolation: NondeterminismError | undefined;
let areGlobalsWrapped = false;

/** Runs node code. Throws `NondeterminismError` if the code used a guarded API, even if it caught the error. */
export function runAsNode<A>(node: string, code: (firstArg: A) => unknown, firstArg: A): void;
export function runAsNode<A, B, C>(
  node: string,
  code: (firstArg: A, secondArg: B, last: C) => unknown,
  firstArg: A,
  secondArg: B,
  last: C,
): void;
export function runAsNode<A, B, C>(
  node: string,
  code: (firstArg: A, secondArg: B, last: C) => unknown,
  firstArg: A,
  secondArg?: B,
  last?: C,
): void {
  if (!areGlobalsWrapped) wrapGlobals();
  const outer = runningNode;
  runningNode = node;
  pendingViolation = undefined;
  try {
    const result = code(firstArg, secondArg as B, last as C);
    if (result !== undefined && isThenable(result)) {
      reportViolation('a promise', 'handlers are synchronous and end when they return');
    }
  } finally {
    runningNode = outer;
    if (pendingViolation !== undefined) throwPendingViolation();
  }
}

/** Runs harness code from within a node's handler, with the guards disabled. */
export function runAsHarness(code: () => void): void {
  const outer = runningNode;
  runningNode = undefined;
  try {
    code();
  } finally {
    runningNode = outer;
  }
}

/** Throws unless one of the node's handlers is running. Detects `Env` calls from a promise continuation. */
export function assertInHandler(node: string, apiName: string): void {
  if (runningNode === node) return;
  throw new NondeterminismError(node, `env.${apiName} outside of a handler`, 'handlers are synchronous');
}

function throwPendingViolation(): never {
  const thrown = pendingViolation;
  pendingViolation = undefined;
  throw thrown as NondeterminismError;
}

function reportViolation(apiName: string, advice: string): never {
  pendingViolation ??= new NondeterminismError(runningNode ?? 'a node', apiName, advice);
  throw pendingViolation;
}

function isThenable(value: unknown): boolean {
  return typeof value === 'object' && value !== null && 'then' in value && typeof value.then === 'function';
}

function wrapGlobals(): void {
  areGlobalsWrapped = true;
  const clock = 'use env.now()';
  const timers = 'use env.setTimer(ms)';
  const random = 'use env.random(label)';
  guardFunction(Date, 'now', 'Date.now()', clock);
  guardFunction(performance, 'now', 'performance.now()', clock);
  guardFunction(process.hrtime, 'bigint', 'process.hrtime.bigint()', clock);
  guardFunction(process, 'hrtime', 'process.hrtime()', clock);
  guardFunction(Math, 'random', 'Math.random()', random);
  guardFunction(crypto, 'getRandomValues', 'crypto.getRandomValues()', random);
  guardFunction(crypto, 'randomUUID', 'crypto.randomUUID()', random);
  for (const name of ['setTimeout', 'setInterval', 'setImmediate', 'queueMicrotask'] as const) {
    guardFunction(globalThis, name, `${name}()`, timers);
  }
  guardFunction(process, 'nextTick', 'process.nextTick()', timers);
  guardFunction(globalThis, 'fetch', 'fetch()', 'use env.send(node, message)');
  wrapThen();
  wrapDate(clock);
}

/**
 * Makes a function throw while a node's handler runs. Uses an accessor instead of replacing the function, because other
 * code also replaces and restores these functions (test runners sometimes in the wrong order), which must not remove
 * the guard.
 *
 * Properties of the function (`setTimeout[promisify.custom]`, `hrtime.bigint`) are preserved.
 */
function guardFunction<K extends PropertyKey>(
  owner: Record<K, unknown>,
  name: K,
  apiName: string,
  advice: string,
): void {
  const original = owner[name];
  if (typeof original !== 'function') return;
  guardProperty(owner, name, (current) => {
    if (typeof current !== 'function') return current;
    return new Proxy(current, { apply: () => reportViolation(apiName, advice) });
  });
}

/** Guards `then` with a replacement function, not an accessor, because libraries loaded later copy the property. */
function wrapThen(): void {
  const property = Object.getOwnPropertyDescriptor(Promise.prototype, 'then')!;
  const originalThen = property.value as typeof Promise.prototype.then;
  Object.defineProperty(Promise.prototype, 'then', {
    ...property,
    value: new Proxy(originalThen, {
      apply(_, promise: Promise<unknown>, given: Parameters<typeof originalThen>) {
        if (runningNode !== undefined)
          reportViolation('a promise', 'handlers are synchronous and end when they return');
        return Reflect.apply(originalThen, promise, given);
      },
    }),
  });
}

/** `new Date()` reads the clock, `new Date(ms)` does not. */
function wrapDate(advice: string): void {
  guardProperty(globalThis, 'Date', (current) => {
    return new Proxy(current as DateConstructor, {
      construct(target, args, newTarget) {
        if (args.length === 0) reportViolation('new Date()', advice);
        return Reflect.construct(target, args, newTarget) as object;
      },
      apply: () => reportViolation('Date()', advice),
    });
  });
}

/** Defines an accessor that returns `inNode(current)` to node code and the current value to all other code. */
function guardProperty<K extends PropertyKey>(
  owner: Record<K, unknown>,
  name: K,
  inNode: (current: unknown) => unknown,
): void {
  let current: unknown = owner[name];
  Object.defineProperty(owner, name, {
    configurable: true,
    enumerable: Object.getOwnPropertyDescriptor(owner, name)?.enumerable ?? true,
    get: () => (runningNode === undefined ? current : inNode(current)),
    set(this: object, value: unknown) {
      if (this === owner) current = value;
      // A subclass, such as the `Date` of fake timers, gets its own property, as it would without the accessor.
      else Object.defineProperty(this, name, { value, writable: true, enumerable: true, configurable: true });
    },
  });
  // A getter puts the object into V8's dictionary mode, making `Math.max` ten times slower. Using the object as a
  // prototype restores fast properties.
  Object.create(owner as object);
}
