/** What a simulation of a user's system could not keep apart, or could not reach. */
import type { Caveat } from '../../../../checkers/caveats.ts';

const MAX_NAMED_HOSTS = 3;
const REAL_TIMERS = {
  part: 'timers',
  reason: 'a timer was not simulated, because it was started while a system with a top-level `await` loaded',
  remedy: "start it in the node's function",
};

export function simulationCaveats(
  sharedPackages: Iterable<[name: string, cause: string]>,
  outsideHosts: Iterable<string>,
  hasRealTimers = false,
): readonly Caveat[] {
  const shared = [...sharedPackages].map(([name, cause]) => ({
    part: name,
    reason: `all nodes share any state of the package ${name}, because ${cause}`,
    remedy: 'if it keeps data, run the plan on the host `process` too',
  }));
  const outside = [...outsideHosts].slice(0, MAX_NAMED_HOSTS).map((host) => ({
    part: host,
    reason: `a node could not reach ${host}, which is outside the simulation`,
    remedy: 'run that server on a node, whose ID is its host name',
  }));
  return [...shared, ...outside, ...(hasRealTimers ? [REAL_TIMERS] : [])].map((caveat) => ({
    check: 'host',
    cause: 'host-limit',
    ...caveat,
  }));
}
