/** Tells students when a failure depends on faults that the tests of their course never inject. */
import type { Plan } from '../../plan/index.ts';

/** Returns a one-line note if a shrunk plan of lab code or Maelstrom nodes has faults that the course never injects. */
export function nonCourseFaultLines(
  { system, network, nemesis, schedule = [] }: Plan,
  isMinimal: boolean,
): readonly string[] {
  const protocol = system.described?.protocol;
  if (protocol === undefined) return [];
  const faults = [...nemesis, ...schedule.map(({ effect }) => effect)];
  const has = (name: string): boolean => faults.some(({ fault }) => fault === name);
  const duplicates =
    (network?.duplicate ?? 0) > 0 || faults.some((one) => one.fault === 'packet' && one.duplicate > 0);
  const reorders =
    (network?.reorder ?? 0) > 0 || faults.some((one) => one.fault === 'packet' && one.reorder > 0);
  const stalls = faults.some((one) => one.fault === 'partition' && one.mode === 'stall');
  const extraFaults = [
    ...(duplicates ? ['duplicate a message'] : []),
    ...(stalls ? ['deliver a message that a partition has blocked'] : []),
    ...(protocol === 'labrpc' && reorders ? ['delay a request by more than 27 ms'] : []),
    ...(has('pause') ? ['pause a server'] : []),
    ...(protocol === 'maelstrom' && has('crash') ? ['crash a server'] : []),
  ];
  if (extraFaults.length === 0) return [];
  const tests = protocol === 'labrpc' ? "the course's tests" : 'the Gossip Glomers challenges';
  return [
    `this case ${isMinimal ? 'needs' : 'may need'} more than ${tests} do: they never ${extraFaults.join(' or ')}`,
  ];
}
