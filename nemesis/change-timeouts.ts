/**
 * Wraps a host so that every change has a timeout. An unresponsive host would otherwise keep the run from ending and
 * its faults from being undone.
 */
import type { Clock } from './clock.ts';
import type { NemesisHost } from './host.ts';

/** Timeout in ms, far longer than any successful change, including a node's recovery from a long log. */
const CHANGE_TIMEOUT_MS = 30_000;
/** Abort reason. Without a reason, `abort()` allocates an error with a stack trace. */
const ABORT_REASON = 'over';

export function withChangeTimeouts(host: NemesisHost, clock: Clock): NemesisHost {
  const within = async <T>(what: string, change: Promise<T>): Promise<T> => {
    // Skip the timer if the change settles immediately, as it does in a simulation.
    let isSettled = false;
    const settle = (): void => void (isSettled = true);
    change.then(settle, settle);
    await undefined;
    if (isSettled) return change;
    const over = new AbortController();
    const late = clock.sleepUntil(clock.now() + CHANGE_TIMEOUT_MS, over.signal).then((): never => {
      throw new Error(`${what} was not done within ${CHANGE_TIMEOUT_MS / 1000} s`);
    });
    try {
      return await Promise.race([change, late]);
    } finally {
      // Cancel the timer and ignore the resulting timeout error.
      late.catch(() => undefined);
      over.abort(ABORT_REASON);
    }
  };
  return {
    nodes: host.nodes,
    groups: host.groups,
    confirmsCuts: host.confirmsCuts,
    ...(host.onsetOf && { onsetOf: (fault, parts) => host.onsetOf!(fault, parts) }),
    cut: (links, mode) => within('cutting links', host.cut(links, mode)),
    heal: (links) => within('healing links', host.heal(links)),
    shape: (links, shape) => within('shaping links', host.shape(links, shape)),
    counters: (links) => within('reading counters', host.counters(links)),
    pause: (node) => within(`pausing ${node}`, host.pause(node)),
    resume: (node) => within(`resuming ${node}`, host.resume(node)),
    crash: (node) =>
      within<unknown>(`crashing ${node}`, host.crash(node)) as ReturnType<NemesisHost['crash']>,
    ...(host.powerLoss && {
      powerLoss: (node, loses, seed) =>
        within(`cutting the power of ${node}`, host.powerLoss!(node, loses, seed)),
    }),
    ...(host.shutdown && {
      shutdown: (node) => within(`shutting down ${node}`, host.shutdown!(node)),
    }),
    ...(host.upgrade && {
      upgrade: (node, to) => host.upgrade!(node, to),
      hasRun: (node, release) => host.hasRun?.(node, release) ?? false,
    }),
    restart: (node) => within(`restarting ${node}`, host.restart(node)),
    state: (node) => host.state(node),
    status: (node, timeout) => host.status(node, timeout),
    reached: (mark, signal) => host.reached(mark, signal),
    ...(host.holdAt && { holdAt: (...given) => host.holdAt!(...given) }),
    ...(host.fileTraces && { fileTraces: () => within('reading file operations', host.fileTraces!()) }),
    ...(host.skew && {
      skew: (node, skew) => within(`setting the clock of ${node}`, host.skew!(node, skew)),
    }),
    ...(host.clockError && {
      clockError: (node) => within(`reading the clock of ${node}`, host.clockError!(node)),
    }),
    ...(host.trouble && {
      trouble: (node, trouble) => within(`changing the disk of ${node}`, host.trouble!(node, trouble)),
    }),
    ...(host.diskCounters && {
      diskCounters: (node) => within(`reading the disk counters of ${node}`, host.diskCounters!(node)),
    }),
    ...(host.act && { act: (node, action) => within(`${action} on ${node}`, host.act!(node, action)) }),
    ...(host.flip && { flip: (node, where) => within(`flipping a bit of ${node}`, host.flip!(node, where)) }),
  };
}
