/** Loads a user's system. */
import { readFileSync } from 'node:fs';
import { getEnvironmentData, setEnvironmentData } from 'node:worker_threads';
import { consensusRulesOf } from '../../../checkers/invariants/consensus/module-rules.ts';
import { CONSENSUS_RULES } from '../../../checkers/invariants/consensus/rules.ts';
import { importAgain, isExportedBeside } from '../../../platform/node/modules/import-file.ts';
import { SetupError } from '../../../platform/node/setup-error.ts';
import { withUnreferencedChannels } from '../../../platform/node/unreferenced.ts';
import { thrownText } from '../../../platform/node/user-error.ts';
import type { System, SystemConfig } from '../../../systems/contract.ts';
import { isProgram, type AnySystem } from '../../../systems/program.ts';
import { prepareSystem } from '../prepare.ts';
import { systemDisplayPath } from '../system-path.ts';
import { escapeWarnings } from './sim/caveats.ts';
import type { FileCalls } from './sim/files/calls.ts';
import { replaceGlobals } from './sim/globals/index.ts';
import { NondeterminismError } from './sim/guard.ts';
import { clientOnFiles, invariantOnFiles } from './sim/lent-files.ts';
import { loadOutside } from './sim/loading.ts';
import { createOutsideFiles } from './sim/outside-files.ts';
import { copyQuietly, filesOfCopy, SystemCopies, type UserCopier } from './system-copies.ts';
import { mayBeLeadingRole, normalizeRole } from '../../../history/roles.ts';
import { unusedExport } from '../../../systems/define/unused.ts';
import { isAddonRefusal } from './sim/addon-guard.ts';

/** Where a system will run. On a real host its code has the real files. Otherwise it has none, unless it describes a program that may run. */
export type Destination = 'simulation' | 'real' | 'unknown' | 'nowhere';

const ASYNCHRONOUS_SOURCE = /\b(defineSystem|asynchronous)\b|^export \{.*\bdefault\b.*\} from/m;

/** Only a system that can be simulated has these words. */
const MODULE_SOURCE = /\b(defineSystem|createNode)\b/;

const guardedSystems = new Map<string, AnySystem>();
const realSystems = new Map<string, AnySystem>();
/** The modules that Node.js has imported under a guard, and would not evaluate again, each with its simulated files. */
const guardedImports = new Map<string, FileCalls>();
const copiesByFile = new Map<string, SystemCopies>();
/** The systems whose client comes from a shared module, as that of `defineSystem` does. */
const withSharedClient = new WeakSet<System>();

/**
 * `importSystem` returns the export of `file`. What a system from `defineSystem` leaves open is filled in. A caller that does not know
 * the destination gets the latest known one, which worker threads inherit.
 */
export async function loadUserSystem(
  file: string,
  importSystem: (load?: typeof importAgain) => Promise<unknown>,
  destination: Destination,
): Promise<AnySystem> {
  const key = `faultline: ${file} runs on a real host`;
  if (destination !== 'unknown') setEnvironmentData(key, destination === 'real');
  const isReal = (copiesOf(file).runsOnRealHost = getEnvironmentData(key) === true);
  const systems = isReal ? realSystems : guardedSystems;
  if (systems.has(file)) {
    if (!describesProgram(systems.get(file))) copiesOf(file).lendFilesToWorkloads();
    return systems.get(file)!;
  }

  replaceGlobals();
  let system = isReal
    ? await importForRealHost(file, importSystem)
    : ((await describeQuietly(file)) ?? (await importGuarded(file, importSystem, destination)));
  if (!describesProgram(system)) copiesOf(file).lendFilesToWorkloads();
  const files = copiesOf(file).sharesPackages ? filesOfCopy(system) : undefined;
  const lentFiles = isReal || describesProgram(system) ? undefined : (files ?? guardedImports.get(file));
  if (isExportedBeside(system, 'invariants') && !system.invariants?.length)
    Reflect.set(system, 'unused', [unusedExport('invariants', 'system')]);
  if (system.asynchronous === true && system.operations?.length === 0) {
    const { discoverTraits } = await import('./discover.ts');
    const defaults = Object.entries(system.options).map(([name, option]) => [name, option.default]);
    const config = { bugs: [], options: Object.fromEntries(defaults) };
    system = { ...system, ...(await discoverTraits(system, await copierOf(file, system, config), config)) };
  } else if (copiesByFile.get(file)?.importsSockets)
    Reflect.set(system, 'usesSockets', system.usesSockets ?? true);
  if (!describesProgram(system) && copiesByFile.get(file)?.importsFiles)
    Reflect.set(system, 'usesFiles', true);

  system = withConsensusRules(lentFiles ? withInvariantsOn(lentFiles, system) : system);
  for (const known of describesProgram(system) ? [guardedSystems, realSystems] : [systems])
    known.set(file, system);
  return system;
}

/**
 * Evaluates a system without starting the timers of its top level, which would keep this process alive. Returns undefined
 * if the file needs a real import: it may describe a program, or have an error that the import explains.
 */
async function describeQuietly(file: string): Promise<System | undefined> {
  try {
    const system = await copiesOf(file).describe();
    return typeof system.createNode === 'function' && !describesProgram(system) ? system : undefined;
  } catch (error) {
    if (error instanceof SetupError) throw error;
    if (isAddonRefusal(error) && MODULE_SOURCE.test(copiesOf(file).ownText))
      throw new SetupError(
        `the system module ${systemDisplayPath(file)} can't be loaded: ${thrownText(error)}`,
      );
    return undefined;
  }
}

/** The pattern only spares this process the top level of a server, which the nodes' processes run anyway. */
async function importForRealHost(
  file: string,
  importSystem: (load?: typeof importAgain) => Promise<unknown>,
): Promise<System> {
  const mayBeAsynchronous = ASYNCHRONOUS_SOURCE.test(readFileSync(file, 'utf8'));
  const described = mayBeAsynchronous ? await describeQuietly(file).catch(() => undefined) : undefined;
  if (described?.asynchronous === true) return described;
  return (await withUnreferencedChannels(() =>
    importSystem(guardedImports.has(file) ? importAgain : undefined),
  )) as System;
}

const describesProgram = (value: unknown): boolean => isProgram(Object(value) as System);

/** Only the export tells whether a module describes an external program. Its code is not simulated, so it may write real files. */
async function importGuarded(
  file: string,
  importSystem: (load?: typeof importAgain) => Promise<unknown>,
  destination: Destination,
): Promise<System> {
  const files = createOutsideFiles();
  guardedImports.set(file, files);
  const { escapes, ownText } = copiesOf(file);
  const options = { files, escapes, isSimulated: destination === 'simulation' };
  const mayHaveWritten = (): boolean =>
    destination !== 'nowhere' && (files.volume.tree.hasChanges || escapes.has('confined process'));
  try {
    const system = await withUnreferencedChannels(() => loadOutside(options, importSystem, describesProgram));
    if (!describesProgram(system) || !mayHaveWritten()) return system as System;
  } catch (error) {
    // The description of a program may build it, which fails on read-only files.
    if (!escapes.has('confined process') || !mayHaveWritten() || MODULE_SOURCE.test(ownText)) throw error;
  }
  return (await importSystem(importAgain)) as System;
}

/** Only a module that Node.js has loaded needs this. A copy's own modules are bound to its files, which costs less. */
function withInvariantsOn(files: FileCalls, system: System): System {
  if (!Array.isArray(system.invariants) || system.invariants.length === 0) return system;
  const invariants = system.invariants.map((create) => invariantOnFiles(files, create));
  return Object.assign(Object.create(Object.getPrototypeOf(system)), system, { invariants });
}

/** The export has not been validated yet. A system that was not simulated gets the rules in case its status turns out to fit them. */
function withConsensusRules(system: System): System {
  const { consensus: choices, roles, leaderRole, reportsProgress, invariants = [] } = system;
  if (typeof system.createNode !== 'function' || !Array.isArray(roles) || !Array.isArray(invariants))
    return system;

  const unknown = Object.keys(choices || {}).find((name) => !Object.hasOwn(CONSENSUS_RULES, name));
  if (unknown !== undefined)
    throw new SetupError(
      `\`consensus\` names ${unknown}, which is no rule; "faultline list invariants" shows them`,
    );

  // Faults aim at `leaderRole` too, and several nodes may rightly have a role such as `active`. So such a role needs `consensus`.
  const isAskedFor = system.namesLeaderRole === true && choices !== undefined;
  const hasLeader = isAskedFor || (system.lacksLeaderRole !== true && mayBeLeadingRole(leaderRole));
  const applies = choices !== false && reportsProgress !== false && roles.length > 1 && hasLeader;
  if (!applies && !reportsProgress) return system;
  const rules = applies
    ? consensusRulesOf({ leaderRole, choices, omitsUnusedFields: system.readsOwnCopies === true })
    : [];
  return Object.assign(Object.create(Object.getPrototypeOf(system)), system, {
    invariants: [...invariants, ...rules],
    reportsProgress: applies && reportsProgress === true && normalizeRole(leaderRole) === 'leader',
  });
}

/** Returns the files that a system imports, or that it loaded when its nodes were first started. */
export async function loadedFilesOf(file: string): Promise<readonly string[]> {
  // A module that describes a program cannot run as a node, but its imports are known all the same.
  await copiesOf(file)
    .describe()
    .catch(() => undefined);
  return copiesOf(file).graph.files;
}

/** Returns the JavaScript and TypeScript files that a system has loaded so far, without its libraries. */
export function ownFilesOf(file: string): readonly string[] {
  return copiesOf(file).graph.ownFiles.filter((one) => !one.endsWith('.json'));
}

/** Says how the top level of a system has reached the real machine. That of a program's description, or for a real host, may do so. */
export function warningsOfLoadedSystem(file: string): readonly string[] {
  const { runsOnRealHost, escapes } = copiesOf(file);
  return runsOnRealHost || describesProgram(guardedSystems.get(file)) ? [] : escapeWarnings(escapes);
}

export function copiesOf(file: string): SystemCopies {
  return copiesByFile.getOrInsertComputed(file, () => new SystemCopies(file));
}

export async function copierOf(
  file: string,
  system: System,
  config: SystemConfig,
  isSimulated = false,
): Promise<UserCopier> {
  try {
    await copiesOf(file).describe();
  } catch (error) {
    // The first node that starts reports a refusal.
    if (!(error instanceof NondeterminismError))
      throw new SetupError(
        `the system module ${systemDisplayPath(file)} can't be loaded: ${thrownText(error)}`,
      );
  }
  return copiesOf(file).copier(system.prepare && config, isSimulated);
}

/** Prepares the copy that describes a simulated system. The modules that its options name are simulated code too. */
export function prepareDescription(file: string, system: System, config: SystemConfig): Promise<void> {
  if (system.prepare === undefined) return Promise.resolve();
  const options = { files: createOutsideFiles(), escapes: copiesOf(file).escapes, isSimulated: true };
  return loadOutside(options, () => prepareSystem(system, config));
}

/** Returns the system with a client from a fresh copy, so that no run sees the variables of an earlier run's clients. */
export async function withFreshClients(system: System, copier: UserCopier): Promise<System> {
  if (withSharedClient.has(system)) return system;

  const copy = await copyQuietly(copier);
  if (copy.createClient === system.createClient) withSharedClient.add(system);
  const files = copier.sharedPackages.size > 0 && !withSharedClient.has(system) && filesOfCopy(copy);
  const createClient: System['createClient'] = (env, config) =>
    files
      ? clientOnFiles(files, env, (own) => copy.createClient(own, config))
      : copy.createClient(env, config);
  return Object.create(system, { createClient: { value: createClient } }) as System;
}
