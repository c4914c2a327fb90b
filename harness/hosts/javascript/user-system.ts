/** Loads a user's system, and makes the copies of it that keep simulated nodes from sharing variables. */
import { readFileSync } from 'node:fs';
import { exportOf } from '../../../platform/node/modules/import-file.ts';
import { ModuleGraph } from '../../../platform/node/modules/module-graph.ts';
import { SetupError } from '../../../platform/node/setup-error.ts';
import { thrownText } from '../../../platform/node/user-error.ts';
import type { System, SystemConfig } from '../../../systems/contract.ts';
import type { AnySystem } from '../../../systems/program.ts';
import { prepareSystem } from '../prepare.ts';
import { systemDisplayPath } from '../system-path.ts';
import { replaceGlobals } from './sim/globals/index.ts';
import { runAsNode, type RunningNode } from './sim/guard.ts';
import type { SystemCopier } from './sim/index.ts';

const systems = new Map<string, AnySystem>();
const graphs = new Map<string, ModuleGraph>();

/** `importSystem` returns the export of `file`. What a system from `defineSystem` leaves open is filled in. */
export async function loadUserSystem(file: string, importSystem: () => Promise<unknown>): Promise<AnySystem> {
  if (systems.has(file)) return systems.get(file)!;

  replaceGlobals();
  let system = (await describeQuietly(file)) ?? ((await importSystem()) as System);
  if (system.asynchronous === true && system.operations?.length === 0) {
    const { discoverTraits } = await import('./discover.ts');
    const defaults = Object.entries(system.options).map(([name, option]) => [name, option.default]);
    const config = { bugs: [], options: Object.fromEntries(defaults) };
    system = { ...system, ...(await discoverTraits(system, await copierOf(file, system, config), config)) };
  }

  systems.set(file, system);
  return system;
}

/**
 * Evaluates an asynchronous system without starting the timers of its top level, which would keep this process alive. Returns undefined
 * if the file needs a real import: it may describe a program, or have an error that the import explains.
 */
async function describeQuietly(file: string): Promise<System | undefined> {
  if (!/\b(defineSystem|asynchronous)\b/.test(readFileSync(file, 'utf8'))) return undefined;
  try {
    const graph = await graphOf(file);
    const system = graph.hasTopLevelAwait
      ? undefined
      : copyQuietly(() => exportOf(graph.copy(), 'system') as System);
    return system?.asynchronous === true ? system : undefined;
  } catch {
    return undefined;
  }
}

function copyQuietly(copy: () => System): System {
  let system: System | undefined;
  runAsNode(inertNode(), () => void (system = copy()), undefined, undefined, undefined);
  return system!;
}

export async function copierOf(file: string, system: System, config: SystemConfig): Promise<SystemCopier> {
  const graph = await graphOf(file);
  if (!graph.hasTopLevelAwait && system.prepare === undefined)
    return { copy: () => exportOf(graph.copy(), 'system') as System };

  return {
    async load() {
      const importFresh = graph.createImporter();
      const copy = exportOf(await importFresh(file), 'system') as System;
      await prepareSystem(copy, config, importFresh);
      return copy;
    },
  };
}

/** Returns the system with a client from a fresh copy, so that no run sees the variables of an earlier run's clients. */
export async function withFreshClients(system: System, copier: SystemCopier): Promise<System> {
  const copy = 'load' in copier ? await copier.load() : copyQuietly(copier.copy);
  const createClient: System['createClient'] = (env, config) => copy.createClient(env, config);
  return Object.create(system, { createClient: { value: createClient } }) as System;
}

async function graphOf(file: string): Promise<ModuleGraph> {
  try {
    if (!graphs.has(file)) graphs.set(file, await ModuleGraph.load(file, true));
    return graphs.get(file)!;
  } catch (error) {
    throw new SetupError(
      `the system module ${systemDisplayPath(file)} can't be loaded: ${thrownText(error)}`,
    );
  }
}

/** The top level of a module may start timers or print, which must have no effect in a copy that runs no node. */
function inertNode(): RunningNode {
  let draws = 0;
  return {
    id: 'the clients',
    isAsynchronous: false,
    isLoading: true,
    clockReads: 0,
    rejectionListeners: [],
    now: () => 0,
    uptime: () => 0,
    random: () => (Math.imul(++draws, 0x9e3779b1) >>> 0) / 2 ** 32,
    schedule: () => () => {},
    print: () => {},
    fail: () => {},
  };
}
