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
  const withTimeout = async <T>(description: string, change: Promise<T>): Promise<T> => {
    // Skip the timer if the change settles immediately, as it does in a simulation.
    let isSettled = false;
    const settle = (): void => void (isSettled = true);
    change.then(settle, settle);
    await undefined;
    if (isSettled) return change;
    const timerController = new AbortController();
    const whenTimedOut = clock
      .sleepUntil(clock.now() + CHANGE_TIMEOUT_MS, timerController.signal)
      .then((): never => {
        throw new Error(`${description} was not done within ${CHANGE_TIMEOUT_MS / 1000} s`);
      });
    try {
      return await Promise.race([change, whenTimedOut]);
    } finally {
      // Cancel the timer and ignore the resulting timeout error.
      whenTimedOut.catch(() => undefined);
      timerController.abort(ABORT_REASON);
    }
  };
  return {
    nodes: host.nodes,
    groups: host.groups,
    standIns: host.standIns,
    operator: host.operator,
    confirmsCuts: host.confirmsCuts,
    mayBypassLinks: host.mayBypassLinks,
    ...(host.onsetOf && { onsetOf: (fault, parts) => host.onsetOf!(fault, parts) }),
    cut: (links, mode) => withTimeout('cutting links', host.cut(links, mode)),
    heal: (links) => withTimeout('healing links', host.heal(links)),
    shape: (links, shape) => withTimeout('shaping links', host.shape(links, shape)),
    counters: (links) => withTimeout('reading counters', host.counters(links)),
    pause: (node) => withTimeout(`pausing ${node}`, host.pause(node)),
    resume: (node) => withTimeout(`resuming ${node}`, host.resume(node)),
    crash: (node, keepsWrites) =>
      withTimeout<unknown>(`crashing ${node}`, host.crash(node, keepsWrites)) as ReturnType<
        NemesisHost['crash']
      >,
    ...(host.powerLoss && {
      powerLoss: (node, loses, seed, isSilent) =>
        withTimeout(`cutting the power of ${node}`, host.powerLoss!(node, loses, seed, isSilent)),
    }),
    ...(host.shutdown && {
      shutdown: (node) => withTimeout(`shutting down ${node}`, host.shutdown!(node)),
    }),
    ...(host.upgrade && {
      upgrade: (node, to) => host.upgrade!(node, to),
      hasRun: (node, release) => host.hasRun?.(node, release) ?? false,
    }),
    ...(host.move && { move: (node) => withTimeout(`moving ${node}`, host.move!(node)) }),
    ...(host.failLookups && {
      failLookups: (node, areFailing) => host.failLookups!(node, areFailing),
      failedLookups: (node) => host.failedLookups!(node),
    }),
    restart: (node) => withTimeout(`restarting ${node}`, host.restart(node)),
    state: (node) => host.state(node),
    status: (node, timeout) => host.status(node, timeout),
    reached: (mark, signal) => host.reached(mark, signal),
    ...(host.holdAt && { holdAt: (...args) => host.holdAt!(...args) }),
    ...(host.sendKinds && { sendKinds: () => host.sendKinds!() }),
    ...(host.fileTraces && { fileTraces: () => withTimeout('reading file operations', host.fileTraces!()) }),
    ...(host.skew && {
      skew: (node, skew) => withTimeout(`setting the clock of ${node}`, host.skew!(node, skew)),
    }),
    ...(host.clockError && {
      clockError: (node) => withTimeout(`reading the clock of ${node}`, host.clockError!(node)),
    }),
    ...(host.trouble && {
      trouble: (node, diskFault) =>
        withTimeout(`changing the disk of ${node}`, host.trouble!(node, diskFault)),
    }),
    ...(host.diskCounters && {
      diskCounters: (node) => withTimeout(`reading the disk counters of ${node}`, host.diskCounters!(node)),
    }),
    ...(host.act && {
      act: (node, action, values) => withTimeout(`${action} on ${node}`, host.act!(node, action, values)),
    }),
    ...(host.beginMemberChange && { beginMemberChange: (node) => host.beginMemberChange!(node) }),
    ...(host.flip && {
      flip: (node, relativePosition, options) =>
        withTimeout(`flipping a bit of ${node}`, host.flip!(node, relativePosition, options)),
    }),
  };
}
