/** The faults and bursts of a search over a list of requests. The runner strikes each write, at one occurrence of a moment after another. */
import type { FaultName, NemesisEntry } from '../../../nemesis/faults/index.ts';
import type { Random } from '../../../nemesis/random.ts';
import { nemesisEntry } from '../../plan/fill-in.ts';
import type { Plan } from '../../plan/index.ts';
import { seesCallsToOthers, seesOwnFiles } from '../../plan/requests/moments.ts';
import { RequestList } from '../../plan/requests/scenarios.ts';
import type { HostEntry } from '../../plan/fields/catalogue.ts';
import { INTERRUPTING_FAULTS } from '../../plan/requests/fields.ts';

/** A power loss is left out, because few services promise to sync before they reply. */
const DEFAULT_FAULTS: readonly FaultName[] = ['partition', 'crash'];

const COPIES = 32;

const FILE_MOMENTS = [{ before: 'write' }, { after: 'write' }, { before: 'rename' }, { before: 'remove' }];

/** Returns undefined if the plan keeps its own faults. A running system has only those for which the plan has commands. */
export function requestFaultsOf(plan: Plan, host: HostEntry): readonly FaultName[] | undefined {
  const { explore = {}, nemesis, system } = plan;
  if (explore.faults === undefined && nemesis.length > 0) return undefined;
  // A default fault that has no write to strike would leave every seed unknown.
  if (explore.faults === undefined && !new RequestList(plan).hasStruckWrites) return [];

  const { at, faults: commands = {} } = system.described ?? system.extension ?? {};
  const wanted = explore.faults === 'all' ? INTERRUPTING_FAULTS : (explore.faults ?? DEFAULT_FAULTS);
  return wanted.filter(
    (fault): fault is FaultName =>
      fault !== 'forget' &&
      host.available &&
      host.faults.includes(fault) &&
      (at === undefined || fault in commands),
  );
}

/** Returns the size of the bursts that every seed of a plain list has. */
export function burstsOf({ workload: { requests, copies = COPIES } }: Plan): { readonly copies?: number } {
  return requests === undefined || requests.some(({ race }) => race) ? {} : { copies };
}

/** Bursts follow the faults, and need what `prepare` has made. A service without a store may lose that, so every other seed spares it. */
export function requestFaultsAt(
  seed: number,
  plan: Plan,
  families: readonly FaultName[],
): readonly FaultName[] {
  const { prepare = [] } = plan.system.described ?? plan.system.extension ?? {};
  const isFragile = [prepare].flat().length > 0 && !seesCallsToOthers(plan) && Boolean(burstsOf(plan).copies);
  return isFragile && seed % 2 === 0 ? families.filter((fault) => fault === 'partition') : families;
}

/** Returns the entries for one of `families`. */
export function drawRequestFaults(
  plan: Plan,
  families: readonly FaultName[],
  random: Random,
): readonly NemesisEntry[] {
  const callsOthers = seesCallsToOthers(plan);

  const fieldsOf = (fault: FaultName): readonly object[] => {
    // A reply that is lost on its way to the client leaves the request whole.
    if (fault === 'partition')
      return callsOthers
        ? [{ fault, shape: 'one', mode: 'reset', on: { before: 'send', replyTo: '*' }, for: '20ms' }]
        : [];

    const moments = [
      ...(callsOthers ? [{ before: 'send', request: '*' }] : []),
      ...(seesOwnFiles(plan) ? FILE_MOMENTS : []),
    ];
    return [...moments.map((on) => ({ fault, on })), ...(callsOthers ? [] : [{ fault }])];
  };
  const choices = families.map(fieldsOf).filter((some) => some.length > 0);
  return choices.length === 0 ? [] : choices[random.int(choices.length)]!.map(nemesisEntry);
}
