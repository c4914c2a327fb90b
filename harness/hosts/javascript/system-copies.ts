/** Makes the copies of a user's system that keep simulated nodes from sharing variables, and knows what they share nevertheless. */
import { realpathSync } from 'node:fs';
import { basename } from 'node:path';
import { exportOf } from '../../../platform/node/modules/import-file.ts';
import { ModuleCopy } from '../../../platform/node/modules/module-copy.ts';
import { ModuleGraph } from '../../../platform/node/modules/module-graph.ts';
import { packageFolderOf, packageNameOf } from '../../../platform/node/modules/packages.ts';
import { SetupError } from '../../../platform/node/setup-error.ts';
import { withUnreferencedChannels } from '../../../platform/node/unreferenced.ts';
import type { System, SystemConfig } from '../../../systems/contract.ts';
import { prepareSystem } from '../prepare.ts';
import { guardSimulation } from './sim/globals/index.ts';
import { guardBuiltIn } from './sim/globals/outside.ts';
import { whileLoading } from './sim/globals/realm.ts';
import { currentNode, runAsHarness, runAsNode, throwViolation, type RunningNode } from './sim/guard.ts';
import type { SystemCopier } from './sim/index.ts';
import { InertNode } from './sim/inert-node.ts';

export type UserCopier = SystemCopier & {
  /** The packages whose state the copies so far have in common, each with the reason. */
  readonly sharedPackages: ReadonlyMap<string, string>;
  /** True if a module has started a timer before the simulation began. Such a timer runs in real time, which is a caveat. */
  hasRealTimers?: true;
};

export class SystemCopies {
  readonly graph: ModuleGraph;
  importsSockets = false;
  readonly #reasonsToShare = new Map<string, string>();
  /** The innermost library whose top level threw the latest error. */
  #failure: { readonly error: unknown; readonly file: string } | undefined;
  #hasAddons = false;
  #description: Promise<System> | undefined;

  constructor(file: string) {
    this.graph = new ModuleGraph(file, 'copied');
  }

  /** Returns a copy that runs no node, and decides which packages are shared. */
  describe(): Promise<System> {
    return (this.#description ??= this.#describe());
  }

  /** With `config`, each copy is prepared. */
  copier(config?: SystemConfig): UserCopier {
    const { graph } = this;
    const sharedPackages = new Map(this.#reasonsToShare);
    const systemOf = (copy: ModuleCopy): System => exportOf(copy.importNow(), 'system') as System;
    const awaiting = graph.awaitingFiles();
    if (awaiting.length === 0 && config === undefined)
      return { sharedPackages, copy: (node) => systemOf(this.#copyFor(node, sharedPackages)) };

    // If only libraries wait, the user's files can still be evaluated inside the simulation.
    const loadsAll = config !== undefined || awaiting.some((file) => graph.kindOf(file) === 'own');
    return {
      sharedPackages,
      load: (node) =>
        whileLoading(node.realm, async () => {
          const copy = this.#copyFor(node, sharedPackages);
          for (const file of loadsAll ? [graph.root] : awaiting) await copy.load(file);
          if (config !== undefined)
            await prepareSystem(systemOf(copy), config, (file) => copy.load(realpathSync(file)));
          return () => systemOf(copy);
        }),
    };
  }

  async #describe(): Promise<System> {
    await this.graph.load();
    const system = await this.#copyOrShare();

    for (const name of Array.isArray(system?.shared) ? (system.shared as string[]) : []) {
      const folders = this.graph.findPackages(name);
      if (folders.length === 0)
        throw new SetupError(
          `\`shared\` lists ${JSON.stringify(name)}, but node_modules has no such package`,
        );
      for (const folder of folders) await this.#share(folder, '`shared` lists it');
    }

    // The JavaScript around an addon may fail only when it meets the same addon again.
    return this.#hasAddons ? this.#copyOrShare() : system;
  }

  /** A library whose top level cannot run in a simulation is left to Node.js. */
  async #copyOrShare(): Promise<System> {
    for (;;) {
      try {
        return await copyQuietly(this.copier());
      } catch (error) {
        if (this.#failure === undefined || this.#failure.error !== error) throw error;
        const cause = (error as { apiName?: string } | undefined)?.apiName;
        const reason = cause === undefined ? 'importing a copy of it fails' : `importing it uses ${cause}`;
        await this.#share(packageFolderOf(this.#failure.file), reason);
        this.#failure = undefined;
      }
    }
  }

  async #share(folder: string, reason: string): Promise<void> {
    this.#reasonsToShare.set(packageNameOf(folder), reason);
    await withUnreferencedChannels(() => this.graph.share(folder));
  }

  #copyFor(node: RunningNode, sharedPackages: Map<string, string>): ModuleCopy {
    const { realm } = node;
    const evaluate = (file: string, run: () => void): void => {
      const isLibrary = this.graph.kindOf(file) === 'library';
      const { isLoading } = node;
      node.isLoading = true;
      try {
        if (isLibrary && currentNode() === undefined) runAsNode(node, run, undefined, undefined, undefined);
        else run();
        throwViolation();
        realm.mayBeBypassed ||= this.graph.compile(file).mayReachRealGlobal;
      } catch (error) {
        if (isLibrary && this.#failure?.error !== error) this.#failure = { error, file };
        throw error;
      } finally {
        node.isLoading = isLoading;
      }
    };
    const onShared = (target: string): void => {
      this.importsSockets ||= /^(node:)?(net|http)$/.test(target);
      guardBuiltIn(target);
      if (!target.endsWith('.node')) return;

      this.#hasAddons = true;
      sharedPackages.set(packageNameOf(target) || basename(target), 'it has native code');
    };
    return new ModuleCopy(this.graph, {
      global: realm.global,
      process: realm.process,
      load: runAsHarness,
      onShared,
      evaluate,
    });
  }
}

/** The top level of a module may start timers, listen or print, which must have no effect in a copy that runs no node. */
export async function copyQuietly(copier: SystemCopier): Promise<System> {
  const node = new InertNode();
  const stopGuard = guardSimulation(true);
  try {
    return await node.runTurn('load' in copier ? await copier.load(node) : () => copier.copy(node));
  } finally {
    stopGuard();
    node.realm.dispose();
  }
}
