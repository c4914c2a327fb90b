/** Finds the procedures of a plan, and the faults for which their host must prepare. */
import { readFileSync, statSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import type { Effect, NemesisEntry } from '../../nemesis/faults/index.ts';
import { callOf, type ProcedureCall } from '../../nemesis/faults/procedure.ts';
import { sourceFiles } from '../../platform/node/modules/source-files.ts';
import { hosts, type HostName } from '../hosts/registry.ts';

/** A host provides for these before its nodes start: with disks of its own, a shaper of packets, a name server, or other executables. */
export const PREPARED_FAULTS: readonly string[] = [
  'power-loss',
  'disk',
  'flip',
  'delay',
  'packet',
  'move',
  'dns',
  'upgrade',
];

export interface PossibleFault {
  readonly fault: string;
  readonly to?: string;
}

export interface PlannedFaults {
  readonly nemesis?: readonly NemesisEntry[];
  readonly schedule?: readonly { readonly effect: Effect }[] | undefined;
}

/** Returns whether a procedure is a file other than a module of JavaScript or TypeScript. */
export function isScript(module: string): boolean {
  return !/\.[cm]?[jt]s$/.test(module) && statSync(module, { throwIfNoEntry: false })?.isFile() === true;
}

export const scriptsOf = (plan: PlannedFaults): readonly string[] =>
  procedureModulesOf(plan).filter(isScript);

/** Returns each procedure with the arguments of its first entry. */
export function procedureCallsOf({ nemesis = [], schedule = [] }: PlannedFaults): readonly ProcedureCall[] {
  const calls = [...nemesis, ...schedule.map(({ effect }) => effect)].flatMap((one) =>
    one.fault === 'procedure' ? callOf(one) : [],
  );
  return calls.filter((call) => call === calls.find(({ module }) => module === call.module));
}

/** Includes the scripts. */
export function procedureModulesOf(plan: PlannedFaults): readonly string[] {
  return procedureCallsOf(plan).map(({ module }) => module);
}

/**
 * A recorded schedule has the absolute paths of the machine that ran it, such as a worker or a CI runner. Returns it with
 * the modules of its plan: for each, the one whose path ends most alike.
 */
export function withLocalProcedures<Fault extends { readonly effect: Effect }>(
  schedule: readonly Fault[],
  plan: PlannedFaults,
): readonly Fault[] {
  const modules = procedureModulesOf(plan);
  return schedule.map((fault) => {
    const { effect } = fault;
    if (effect.fault !== 'procedure') return fault;
    const likeness = (module: string): number => commonEndLength(module, effect.module);
    const [module = effect.module] = modules.toSorted((one, other) => likeness(other) - likeness(one));
    return { ...fault, effect: { ...effect, module } };
  });
}

/** Counts the last names that two paths share. */
function commonEndLength(one: string, other: string): number {
  const [names, others] = [one, other].map((path) => path.split(/[\\/]/).reverse());
  const difference = names!.findIndex((name, index) => name !== others![index]);
  return difference < 0 ? names!.length : difference;
}

function modulesOf(faults: readonly (NemesisEntry | Effect)[]): readonly string[] {
  return [...new Set(faults.flatMap((one) => (one.fault === 'procedure' ? one.module : [])))];
}

/** Returns what the procedures among `faults` may inject on `host`. Only the strings in their source can tell that before they run. */
export function faultsOfProcedures(
  faults: readonly (NemesisEntry | Effect)[],
  host: HostName,
): readonly PossibleFault[] {
  const supported: readonly string[] = hosts[host].faults;
  return modulesOf(faults)
    .flatMap(possibleFaultsOf)
    .filter(({ fault }) => supported.includes(fault));
}

export function possibleFaultsOf(module: string): readonly PossibleFault[] {
  if (isScript(module)) return [];
  const source = sourceFiles([module])
    .map((file) => readFileSync(file, 'utf8'))
    .join('\n');
  const releases = [...source.matchAll(/\bto['"]?:\s*['"`]([^'"`\n]+)/g)].map(([, to]) =>
    releaseFolder(module, to!),
  );
  // Machines need root for a partition. They check that at the start if they know of one, and otherwise at the first cut.
  return ['partition', ...PREPARED_FAULTS]
    .filter((fault) => new RegExp(`['"\`]${fault}['"\`]`).test(source))
    .flatMap((fault) => (fault === 'upgrade' ? releases.map((to) => ({ fault, to })) : { fault }));
}

export const releaseFolder = (module: string, to: string): string => resolve(dirname(module), to);
