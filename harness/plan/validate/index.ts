/**
 * The second validation pass: checks names against the catalogue and fields against each other. It works on the raw
 * plan and skips values that the schema rejected, so that one error does not hide another.
 */
import { models } from 'porcupine-ts';
import { needsExplicitValues, ownWorkload } from '../../../workloads/own.ts';
import { findHost, isSimulator, runsPrograms } from '../../hosts/registry.ts';
import { isSystemPath } from '../../hosts/system-path.ts';
import type { Catalogue, SystemEntry, WorkloadEntry } from '../fields/catalogue.ts';
import { checkAttached } from './attached.ts';
import { validateChecksField, checkLevels, checkOptionsOfChecks } from './checks.ts';
import { checkContainers } from './containers.ts';
import { checkTracerFields } from './tracer-fields.ts';
import { checkSettingsTakeEffect } from './effect.ts';
import { checkExplore } from './explore.ts';
import { checkHasDisks } from './moments.ts';
import { checkNemesis, nemesisContextOf } from './nemesis.ts';
import { checkOperations } from './operations.ts';
import { checkRounds } from './rounds.ts';
import { checkSchedule } from './schedule.ts';
import { checkStartup } from './startup.ts';
import { checkBurst } from './burst.ts';
import { checkMachines } from './machines.ts';
import { checkLockstepPlatform, checkMaelstrom } from './maelstrom.ts';
import { checkProgram } from './program.ts';
import {
  lookup,
  missingField,
  formatAlternatives,
  ownProperty,
  inBackticks,
  unknownNameDiagnostic,
  wrongValue,
  type Diagnostic,
  type Path,
} from '../fields/diagnostic.ts';
import { findClosestWord } from '../../../platform/text/nearest.ts';
import { planHostOrDefault, canRunOnHost, classifySystem, hostsFor } from '../host-of.ts';
import { checkSupportedOperations } from '../catalogue/offered.ts';
import { createSystemEntry } from '../catalogue/program.ts';
import { describesProgram } from '../system/fields/fields.ts';
import { parseDuration } from '../fields/units.ts';
import { inlineWorkloadOf, workloadEntryOf } from '../catalogue/workload-entry.ts';
import type { OptionSpec } from '../../../systems/contract.ts';
import { checkKeysAreSent } from '../system/keyless.ts';
import { checkShellSyntax } from './shell-syntax.ts';
import { checkDeclaredChanges } from './membership.ts';
import { checkDependencies, checkWorkingDirectories } from './dependencies.ts';
import { checkModeHasChecks, weakModeOf } from '../weak-mode.ts';
import { checkRequestList } from './request-list.ts';

export function checkSemantics(data: unknown, general: Catalogue): Diagnostic[] {
  const system = ownProperty(data, 'system');
  const workload = ownProperty(data, 'workload');
  const systemName = ownProperty(system, 'name');
  const workloadName = ownProperty(workload, 'name');
  const entry = createSystemEntry(system, lookUpNearest(general.systems, systemName));
  // Whether `sim` can run a command depends on the project's files, which the reader of a recorded run may lack.
  const knownSystem =
    general.isForReading && entry?.unsimulatedPart ? { ...entry, unsimulatedPart: null } : entry;
  const catalogue = { ...general, hosts: hostsFor(knownSystem, general.hosts) };
  const described = inlineWorkloadOf(workload);
  const knownWorkload = described
    ? workloadEntryOf(ownWorkload(described))
    : lookUpNearest(catalogue.workloads, workloadName);
  return [
    ...(describesProgram(system) ? [] : checkSystemName(system, catalogue)),
    ...checkContainers(data, lookUpNearest(catalogue.systems, systemName), catalogue.isForReading === true),
    ...(catalogue.isForReading ? [] : checkDependencies(data)),
    ...checkWorkingDirectories(system),
    ...checkShellSyntax(system),
    ...checkKeysAreSent(system, workload),
    ...checkProgram(data, knownSystem),
    ...checkAttached(data, lookUpNearest(catalogue.systems, systemName)),
    ...checkMachines(system, knownSystem, catalogue.isForReading === true),
    ...checkWorkloadName(workload, catalogue),
    ...(knownSystem ? checkSystem(system, knownSystem, catalogue) : []),
    ...(knownWorkload ? checkOps(ownProperty(workload, 'ops'), knownWorkload) : []),
    ...(knownSystem
      ? checkSupportedOperations(workload, knownWorkload, knownSystem, catalogue.workloads)
      : []),
    ...(knownWorkload
      ? validateChecksField(ownProperty(data, 'checks'), workload, knownWorkload, knownSystem)
      : []),
    ...(knownSystem && knownWorkload && !catalogue.isForReading
      ? checkSettingsTakeEffect(data, knownSystem, knownWorkload)
      : []),
    ...checkModeHasChecks(data, weakModeOf(data, knownSystem, catalogue)),
    ...checkLevels(data),
    ...checkOptionsOfChecks(data, knownWorkload),
    ...checkHost(planHostOrDefault(data, knownSystem, catalogue.hosts), knownSystem, catalogue),
    ...checkNodeLimit(
      ownProperty(system, 'nodes') ?? knownSystem?.nodes.default,
      planHostOrDefault(data, knownSystem, catalogue.hosts),
      catalogue,
    ),
    ...(knownSystem ? checkDeclaredChanges(system, knownSystem.actions ?? []) : []),
    ...checkNemesis(data, knownSystem, catalogue),
    ...checkExplore(data, knownSystem, knownWorkload, catalogue, checkOption),
    ...checkStartup(data, knownSystem, catalogue),
    ...checkBurst(workload),
    ...checkRounds(data),
    ...checkSchedule(data, knownSystem, catalogue),
    ...Object.entries({
      traceFiles: 'see file operations',
      fromCopy: 'copy data folders',
      unsyncedStartup: 'undo the writes of start-up',
    }).flatMap(([field, purpose]) =>
      ownProperty(data, field) === true
        ? checkHasDisks(
            [field],
            nemesisContextOf(data, knownSystem, catalogue),
            purpose,
            field === 'fromCopy',
          )
        : [],
    ),
    ...(ownProperty(data, 'unsyncedStartup') === true && ownProperty(data, 'fromCopy') === true
      ? [
          {
            path: ['unsyncedStartup'],
            at: 'name' as const,
            message: 'a copy of the data folders is durable',
            hint: 'remove `fromCopy`',
          },
        ]
      : []),
    ...(ownProperty(data, 'privateLocalhost') === true &&
    planHostOrDefault(data, knownSystem, catalogue.hosts) === 'sim'
      ? [
          {
            path: ['privateLocalhost'],
            at: 'name' as const,
            message: "host `sim` cannot keep clients away from a node's localhost",
            hint: 'remove this field, or use `lockstep` or `netns`',
          },
        ]
      : []),
    ...checkTracerFields(data, planHostOrDefault(data, knownSystem, catalogue.hosts)),
    ...checkOperations(data, knownWorkload),
    ...checkRequestList(data),
    ...checkMaelstrom(data),
    ...(catalogue.isForReading ? [] : checkLockstepPlatform(data)),
  ];
}

/** Looks up `name`, falling back to the closest match so that validation can continue after a typo. */
function lookUpNearest<T>(table: { readonly [name: string]: T }, name: unknown): T | undefined {
  if (typeof name !== 'string') return undefined;
  return lookup(table, name) ?? lookup(table, findClosestWord(name, Object.keys(table)));
}

function checkSystemName(system: unknown, catalogue: Catalogue): Diagnostic[] {
  const path = ['system', 'name'];
  const name = ownProperty(system, 'name');
  if (name === undefined && typeof system === 'object' && system !== null && !Array.isArray(system)) {
    return [missingField(path, 'the name of a system')];
  }
  if (typeof name !== 'string' || !isSystemPath(name)) {
    return checkName(path, 'system', name, catalogue.systems).map((mistake) => ({
      hint: 'refer to a custom system by its path, such as ./my-system',
      ...mistake,
    }));
  }
  return checkModule(path, name, catalogue.systems, catalogue);
}

/** Checks that the custom module at the absolute path `name` was loaded. */
function checkModule(
  path: Path,
  name: string,
  loaded: { readonly [path: string]: unknown },
  { moduleLoadErrors = {}, isForReading = false }: Catalogue,
): Diagnostic[] {
  const message = lookup(moduleLoadErrors, name);
  if (message !== undefined) return [{ path, at: 'value', message }];
  if (isForReading || lookup(loaded, name) !== undefined) return [];
  return [{ path, at: 'value', message: `the module ${inBackticks(name)} was not loaded` }];
}

function checkName(
  path: Path,
  noun: string,
  name: unknown,
  table: { readonly [name: string]: unknown },
): Diagnostic[] {
  if (typeof name !== 'string' || lookup(table, name) !== undefined) return [];
  return [unknownNameDiagnostic(path, noun, name, Object.keys(table))];
}

/** A workload must have either `name` or `model`, but not both. */
function checkWorkloadName(workload: unknown, catalogue: Catalogue): Diagnostic[] {
  const [name, model, functions] = ['name', 'model', 'functions'].map((field) =>
    ownProperty(workload, field),
  );
  if (model !== undefined) {
    const conflictMessage = '`name` and `model` are mutually exclusive: a named workload already has a model';
    return [
      ...(name === undefined
        ? []
        : [
            {
              path: ['workload', 'name'],
              at: 'name' as const,
              message: conflictMessage,
              hint: 'keep one of them',
            },
          ]),
      ...checkFunctions(String(model), functions),
    ];
  }
  if (functions !== undefined)
    return [
      missingField(['workload', 'model'], 'the model for these operations: one of `faultline list models`'),
    ];
  const isMapping = typeof workload === 'object' && workload !== null && !Array.isArray(workload);
  if (name === undefined && isMapping) return [missingField(['workload', 'name'], 'the name of a workload')];
  const path = ['workload', 'name'];
  return typeof name === 'string' && isSystemPath(name)
    ? checkModule(path, name, catalogue.workloads, catalogue)
    : checkName(path, 'workload', name, catalogue.workloads);
}

function checkFunctions(model: string, functions: unknown): Diagnostic[] {
  const entry = lookup(models, model);
  if (entry === undefined)
    return [unknownNameDiagnostic(['workload', 'model'], 'model', model, Object.keys(models))];
  const knownFunctions = Object.keys(entry.functions);
  return mappingEntries(functions).flatMap(([f, given]): Diagnostic[] => {
    const path = ['workload', 'functions', f];
    if (!knownFunctions.includes(f)) return [unknownName(path, 'function', f, knownFunctions)];
    if (ownProperty(given, 'value') !== undefined || !needsExplicitValues(model, f)) return [];
    return [missingField([...path, 'value'], `the operation's argument: ${entry.functions[f]}`)];
  });
}

/** Names the variants of a system, such as `redis-cluster` for `redis`, that allow so many nodes. */
function largerSystemsHint(name: unknown, count: number, { systems }: Catalogue): string | undefined {
  const names = Object.keys(systems).filter(
    (other) => other.startsWith(`${String(name)}-`) && systems[other]!.nodes.max >= count,
  );
  return names.length === 0
    ? undefined
    : `for more nodes, use ${names.map((one) => inBackticks(one)).join(' or ')}`;
}

function checkSystem(data: unknown, system: SystemEntry, catalogue: Catalogue): Diagnostic[] {
  const mistakes: Diagnostic[] = [];
  const nodes = ownProperty(data, 'nodes');
  const { min, max } = system.nodes;
  if (typeof nodes === 'number' && (nodes < min || nodes > max)) {
    mistakes.push(
      wrongValue(
        ['system', 'nodes'],
        nodes,
        min === max ? `exactly ${min} nodes for this system` : `${min} to ${max} nodes for this system`,
        nodes > max ? largerSystemsHint(ownProperty(data, 'name'), nodes, catalogue) : undefined,
      ),
    );
  }
  const tolerates = ownProperty(data, 'tolerates');
  const count = typeof nodes === 'number' ? nodes : system.nodes.default;
  if (typeof tolerates === 'number' && tolerates >= count)
    mistakes.push(
      wrongValue(['system', 'tolerates'], tolerates, `fewer than the ${count} nodes of the system`),
    );
  const bugs = ownProperty(data, 'bugs');
  if (Array.isArray(bugs)) mistakes.push(...checkBugs(bugs, system));
  const options = ownProperty(data, 'options');
  for (const [option, value] of mappingEntries(options)) {
    const path = ['system', 'options', option];
    const spec = lookup(system.options, option);
    if (spec === undefined) mistakes.push(unknownName(path, 'option', option, Object.keys(system.options)));
    else mistakes.push(...checkOption(path, value, spec));
  }
  return mistakes;
}

function checkBugs(bugs: readonly unknown[], system: SystemEntry): Diagnostic[] {
  return bugs.flatMap((bug, index) => {
    const path = ['system', 'bugs', index];
    if (typeof bug !== 'string') return [];
    if (lookup(system.bugs, bug) === undefined)
      return [unknownNameDiagnostic(path, 'bug', bug, Object.keys(system.bugs))];
    if (bugs.indexOf(bug) === index) return [];
    return [{ path, at: 'value', message: `${inBackticks(bug)} is listed twice`, hint: 'keep one of them' }];
  });
}

function checkOption(path: Path, value: unknown, spec: OptionSpec): Diagnostic[] {
  switch (spec.kind) {
    case 'duration': {
      const parsed = parseDuration(value, spec);
      return 'value' in parsed ? [] : [wrongValue(path, value, parsed.expected, parsed.hint)];
    }
    case 'count': {
      if (Number.isInteger(value) && Number(value) >= spec.min && Number(value) <= spec.max) return [];
      return [wrongValue(path, value, `an integer from ${spec.min} to ${spec.max}`)];
    }
    case 'flag':
      return typeof value === 'boolean' ? [] : [wrongValue(path, value, 'true or false')];
    case 'choice':
      if (typeof value === 'string') {
        return spec.values.includes(value) ? [] : [unknownNameDiagnostic(path, 'value', value, spec.values)];
      }
      return [wrongValue(path, value, formatAlternatives(spec.values))];
    case 'text':
      return typeof value === 'string' ? [] : [wrongValue(path, value, 'a string')];
  }
}

function checkOps(ops: unknown, { functions }: WorkloadEntry): Diagnostic[] {
  const knownFunctions = Object.keys(functions);
  const weights = mappingEntries(ops);
  const mistakes = weights.flatMap(([f]) =>
    knownFunctions.includes(f) ? [] : [unknownName(['workload', 'ops', f], 'function', f, knownFunctions)],
  );
  const isMapping = typeof ops === 'object' && ops !== null && !Array.isArray(ops);
  if (isMapping && weights.every(([, weight]) => weight === 0)) {
    const message = 'no operation has a weight above 0';
    mistakes.push({
      path: ['workload', 'ops'],
      at: 'value',
      message,
      expected: `a weight for ${formatAlternatives(knownFunctions)}`,
    });
  }
  return mistakes;
}

function checkHost(name: unknown, system: SystemEntry | undefined, { hosts }: Catalogue): Diagnostic[] {
  const host = lookup(hosts, name);
  if (host === undefined) return [];
  const runs = (other: string): boolean => system === undefined || canRunOnHost(system, other);
  const capableHosts = Object.entries(hosts).flatMap(([other, { available }]) =>
    available && runs(other) ? [other] : [],
  );
  const choices = capableHosts.length === 0 ? {} : { expected: formatAlternatives(capableHosts) };
  if (!runs(String(name))) {
    const reason = system?.hasMachines
      ? 'the plan has `system.machines`'
      : findHost(String(name))?.needsMachines
        ? 'the plan has no `system.machines`'
        : system?.isRunning
          ? 'it is already running'
          : findHost(String(name))?.runs === 'running'
            ? 'the plan has no `system.at`'
            : system?.protocol
              ? 'its nodes communicate over stdin and stdout'
              : !system?.isProgram
                ? 'the host runs only external programs'
                : system.hasImages
                  ? 'its nodes run from images'
                  : runsPrograms(String(name))
                    ? system.hasDependencies
                      ? 'a built-in server needs a host name of its own'
                      : 'the ports of its nodes are unknown; set `ports`'
                    : 'an external program needs real time and its own network';
    const part =
      isSimulator(String(name)) && classifySystem(system) === 'programs' && !system?.hasMachines
        ? system?.unsimulatedPart
        : undefined;
    if (part) {
      const message = `host \`sim\` cannot run ${part}`;
      return [{ path: ['host'], at: 'value', message, hint: 'use the host `lockstep`, which needs Linux' }];
    }
    const message = `host ${inBackticks(String(name))} cannot run this system: ${reason}`;
    return [{ path: ['host'], at: 'value', message, ...choices }];
  }
  if (host.available) return [];
  const others = capableHosts.length === 0 ? '' : `; available hosts: ${capableHosts.join(', ')}`;
  const message = `host ${inBackticks(String(name))} is not available: ${host.why}${others}`;
  return [{ path: ['host'], at: 'value', message, ...choices }];
}

function checkNodeLimit(nodes: unknown, name: unknown, { hosts }: Catalogue): Diagnostic[] {
  const host = lookup(hosts, name);
  const max = host?.available ? host.maxNodes : undefined;
  if (max === undefined || typeof nodes !== 'number' || nodes <= max) return [];
  return [
    wrongValue(['system', 'nodes'], nodes, `at most ${max} nodes on host ${inBackticks(String(name))}`),
  ];
}

function unknownName(path: Path, noun: string, name: string, knownNames: readonly string[]): Diagnostic {
  return { ...unknownNameDiagnostic(path, noun, name, knownNames), at: 'name' };
}

function mappingEntries(value: unknown): [string, unknown][] {
  return typeof value === 'object' && value !== null && !Array.isArray(value) ? Object.entries(value) : [];
}
