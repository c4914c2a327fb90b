/** Connects a copy of a system's modules to the node that runs it: to its globals, its files, its patches and its stand-ins for addons. */
import { existsSync, realpathSync } from 'node:fs';
import { isBuiltin } from 'node:module';
import { basename } from 'node:path';
import { compiledTextOf } from '../../../../platform/node/modules/compile.ts';
import { ModuleCopy } from '../../../../platform/node/modules/module-copy.ts';
import type { ModuleGraph } from '../../../../platform/node/modules/module-graph.ts';
import { withRealFiles } from '../../../../platform/node/real-files.ts';
import { standInFor, standInOnRealHost } from './addons.ts';
import { bindFileModules } from './bound-modules.ts';
import { unlessMissing } from './files/errors.ts';
import { beforeBuiltIn, withoutTests } from './globals/built-in-modules.ts';
import { usePatchesOf } from './globals/patches.ts';
import { isLoadingOutside } from './globals/realm.ts';
import { currentNode, runAsHarness, type RunningNode } from './guard.ts';
import { refuseAnywhere } from './loading.ts';
import { loadSharedPackage, runOnFiles } from './outside-files.ts';

interface NodeCopyOptions {
  readonly isProgram: boolean;
  /** On a real host, the copy serves only clients and invariants, which then have the real files and addons. */
  readonly runsOnRealHost: () => boolean;
  /** The entry file of a program. */
  readonly main: string | undefined;
  readonly onShared: (target: string) => void;
  readonly evaluate: (file: string, run: () => void) => void;
}

export function copyModulesForNode(
  graph: ModuleGraph,
  node: RunningNode,
  { isProgram, runsOnRealHost, main, onShared, evaluate }: NodeCopyOptions,
): ModuleCopy {
  const { realm } = node;
  const isRunning = (): boolean => currentNode() === node || isLoadingOutside();

  const withOwnFiles = <T>(work: () => T): T => (runsOnRealHost() ? work() : runOnFiles(node.files, work));
  const bound = bindFileModules(withOwnFiles);
  const builtIn = (name: string): object | undefined => {
    if (isRunning() && isBuiltin(name)) beforeBuiltIn(node, name);
    return name === 'node:test' ? withoutTests() : bound(name);
  };
  Reflect.set(
    realm.process,
    'getBuiltinModule',
    (name: string) => builtIn(name) ?? process.getBuiltinModule(name),
  );

  const standIn = (file: string): unknown =>
    runsOnRealHost()
      ? standInOnRealHost(file)
      : graph.kindOf(file) === 'shared' && !file.endsWith('.node')
        ? undefined
        : standInFor(file, isProgram, { load: (other) => copy.load(other), withOwnFiles });

  const copy: ModuleCopy = new ModuleCopy(graph, {
    builtIn,
    standIn,
    global: realm.global,
    process: realm.process,
    main,
    load: (work) => runAsHarness(() => withRealFiles(work)),
    refuse: refuseAnywhere,
    loadShared: loadSharedPackage,
    changedText: (file) => changedModule(node, file),
    onShared,
    onCopied: ({ file, mayReachRealGlobal, guessesDecorators, guessesFields }) => {
      // A small system loads its own modules thousands of times a second, too often to compare all built-in objects each time.
      if (isRunning()) beforeTopLevel(node, file, isProgram || graph.kindOf(file) === 'library');
      realm.mayBeBypassed ||= mayReachRealGlobal;
      if (guessesDecorators) node.escapes.add('decorators');
      if (guessesFields) node.escapes.add('fields');
    },
    evaluate,
  });
  return copy;
}

/** Prepares for the patches of built-in objects that a module's top level may make. */
function beforeTopLevel(node: RunningNode, file: string, mayPatch: boolean): void {
  const patches = usePatchesOf(node);
  patches.noteSource(file, compiledTextOf(file) ?? '');
  if (mayPatch) patches.expectPatches();
}

/** Returns the text of a JSON file that the node has written. Code is compiled once for all nodes, so it cannot be changed. */
function changedModule({ files }: RunningNode, file: string): string | undefined {
  if (file.endsWith('.json')) files.volume.existingData.noteRead(file);
  if (!files.volume.tree.hasChanges) return undefined;
  // Permissions are not checked, because Node.js reads static imports before any module can change the user.
  const inode = unlessMissing(() => files.volume.tree.locate(file, files.cwd, true).inode);
  if (inode?.kind !== 'file' || inode.source === file || (inode.source && isSameFile(inode.source, file)))
    return undefined;
  return file.endsWith('.json')
    ? inode.bytes.toString()
    : files.user.refuse(`a module that it has written, ${basename(file)}`);
}

const isSameFile = (one: string, other: string): boolean =>
  withRealFiles(() => existsSync(other) && realpathSync(one) === realpathSync(other));
