/** Validates faults against the host and the system. Timing is validated separately. */
import { statSync } from 'node:fs';
import { isScript } from '../procedures.ts';
import { CUT_MODES } from '../../../nemesis/entry.ts';
import type { ValidationContext } from '../faults/definition.ts';
import { faultDefinitions } from '../faults/index.ts';
import type { Catalogue, HostEntry, SystemEntry } from '../fields/catalogue.ts';
import { findHost, HOST_NAMES, isSimulator, runsPrograms } from '../../hosts/registry.ts';
import { systemDisplayPath } from '../../hosts/system-path.ts';
import { findModuleFile } from '../../../platform/node/modules/source-files.ts';
import { checkMoment } from './moments.ts';
import { timeOfEntry } from './rounds.ts';
import { checkTiming } from './timing.ts';
import {
  lookup,
  formatAlternatives,
  ownProperty,
  inBackticks,
  type Diagnostic,
  type Path,
} from '../fields/diagnostic.ts';
import { candidateTargets, checkAmongField, checkTarget, type TargetContext } from './targets.ts';
import { planHostOrDefault } from '../host-of.ts';
import { rawTopology } from '../node-names.ts';
import { correctedFaultName } from '../shape.ts';

export interface NemesisContext extends TargetContext {
  readonly catalogue: Catalogue;
  readonly host: string;
  /** The actions available to the `do` fault; undefined if unknown. */
  readonly actions: readonly string[] | undefined;
  readonly hasMembership: boolean;
  readonly isProgram: boolean;
}

export function checkNemesis(
  data: unknown,
  system: SystemEntry | undefined,
  catalogue: Catalogue,
): Diagnostic[] {
  const entries = ownProperty(data, 'nemesis');
  if (!Array.isArray(entries)) return [];
  return checkEntries(['nemesis'], entries, nemesisContextOf(data, system, catalogue), (entry) =>
    timeOfEntry(data, entry),
  );
}

/** Validates the list of raw entries at `list`. `timeOf` gives the raw duration in which one must start. */
export function checkEntries(
  list: Path,
  entries: readonly unknown[],
  setting: NemesisContext,
  timeOf: (entry: unknown) => unknown,
): Diagnostic[] {
  return entries.flatMap((entry: unknown, index) => {
    const fault = correctedFaultName(entry);
    const path = [...list, index];
    if (typeof entry !== 'object' || entry === null || fault === undefined) return [];
    return [
      ...checkEntryFields(path, fault, entry, setting),
      ...checkMoment(path, entry, setting),
      ...checkTiming(path, fault, entry, timeOf(entry)),
    ];
  });
}

/** Validates the fields of a raw entry other than its timing. */
export function checkEntryFields(
  path: Path,
  fault: string,
  entry: object,
  setting: NemesisContext,
): Diagnostic[] {
  return [
    ...checkHostSupport(path, fault, entry, setting),
    ...(lookup(faultDefinitions, fault)?.validate(entry, validationContextOf(path, entry, setting)) ?? []),
    ...checkProcedureFile(path, entry, setting),
    ...checkAmongField(path, fault, entry, setting),
    // Do not validate the target of a `stall` against the nodes, because it names clients.
    ...(fault === 'stall' ? [] : checkTarget(path, fault, entry, setting)),
  ];
}

/** A recorded run must still open when its procedure is gone. */
export function checkProcedureFile(
  path: Path,
  entry: object,
  { catalogue, host }: Pick<NemesisContext, 'catalogue' | 'host'>,
): Diagnostic[] {
  const module = ownProperty(entry, 'module');
  if (typeof module !== 'string' || catalogue.isForReading) return [];
  const name = systemDisplayPath(module);
  const mistake = (message: string, hint: string, field = 'fault'): Diagnostic[] => [
    { path: [...path, field], at: 'value', message, hint },
  ];
  if (findModuleFile(module).length === 0)
    return mistake(
      `there is no ${/sh$/.test(module) ? 'script' : 'module'} at ${name}`,
      "paths are relative to the plan's folder",
    );
  if (!isScript(module))
    return ['args', 'starts']
      .filter((field) => field in entry)
      .flatMap((field) => mistake(`only a script takes ${inBackticks(field)}`, 'remove this field', field));
  if (findHost(host)?.runsScripts !== true)
    return mistake(
      `host ${inBackticks(host)} cannot run the script ${name}`,
      `supported by: ${HOST_NAMES.filter((one) => findHost(one)?.runsScripts).join(', ')}`,
    );
  const isExecutable = (statSync(module).mode & 0o111) !== 0;
  return isExecutable ? [] : mistake(`the script ${name} is not executable`, `run: chmod +x ${name}`);
}

export function nemesisContextOf(
  data: unknown,
  system: SystemEntry | undefined,
  catalogue: Catalogue,
): NemesisContext {
  return {
    catalogue,
    topology: rawTopology(ownProperty(data, 'system'), system),
    host: String(planHostOrDefault(data, system, catalogue.hosts)),
    roles: system?.roles,
    actions: system?.actions,
    hasMembership: ownProperty(ownProperty(data, 'system'), 'membership') !== undefined,
    isProgram: system?.isProgram === true,
    isSilent: system?.isProgram === true && system.roles?.length === 0,
  };
}

type AvailableHost = Extract<HostEntry, { available: true }>;

export function checkHostSupport(
  path: Path,
  fault: string,
  entry: object,
  { host, catalogue }: Pick<NemesisContext, 'host' | 'catalogue'>,
): Diagnostic[] {
  const mode = ownProperty(entry, 'mode');
  return [
    ...checkWith('fault', fault, ({ faults }) => faults),
    ...(CUT_MODES.some((knownMode) => knownMode === mode)
      ? checkWith('mode', String(mode), ({ modes }) => modes)
      : []),
    ...(ownProperty(entry, 'port') === undefined ? [] : checkPort()),
  ];

  function checkPort(): Diagnostic[] {
    const hostEntry = lookup(catalogue.hosts, host);
    if (!hostEntry?.available || hostEntry.tellsPortsApart) return [];
    const capableHosts = HOST_NAMES.filter((name) => findHost(name)?.tellsPortsApart);
    return [
      {
        path: [...path, 'port'],
        at: 'name',
        message: `host ${inBackticks(host)} does not support \`port\` on a fault`,
        hint: `supported by: ${capableHosts.join(', ')}`,
      },
    ];
  }

  function checkWith(
    field: string,
    word: string,
    supportedBy: (host: AvailableHost) => readonly string[],
  ): Diagnostic[] {
    const hostEntry = lookup(catalogue.hosts, host);
    // An unavailable host is reported separately.
    if (!hostEntry?.available || supportedBy(hostEntry).includes(word)) return [];
    const isForProgram = runsPrograms(host) || findHost(host)?.runs === 'running';
    const others = Object.entries(catalogue.hosts).filter(
      ([name]) => findHost(name)?.needsMachines !== true && (!isForProgram || runsPrograms(name)),
    );
    const capableHosts = others.flatMap(([name, other]) =>
      other.available && supportedBy(other).includes(word) ? [name] : [],
    );
    const missing = others.flatMap(([name, { why }]) =>
      isForProgram && why !== undefined ? [`host ${name} is not available: ${why}`] : [],
    );
    const lack = lookup(hostEntry.lacks ?? {}, word);
    return [
      {
        path: [...path, field],
        at: 'value',
        message: `host ${inBackticks(host)} does not support ${field} ${inBackticks(word)}${lack === undefined ? '' : ` here, because ${lack}`}`,
        expected: formatAlternatives(supportedBy(hostEntry)),
        hint:
          capableHosts.length > 0
            ? `supported by: ${capableHosts.join(', ')}`
            : ['no host on this machine supports it', ...missing].join('; '),
      },
    ];
  }
}

export function validationContextOf(
  path: Path,
  entry: object,
  { topology, actions = [], hasMembership, isProgram, host, catalogue: { shapes } }: NemesisContext,
): ValidationContext {
  return {
    path,
    nodes: topology && candidateTargets(entry, topology).length,
    shapes,
    actions,
    hasMembership,
    runsPrograms: runsPrograms(host),
    isProgram: runsPrograms(host) || (isProgram && isSimulator(host)),
  };
}
