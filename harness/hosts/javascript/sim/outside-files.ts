/** The simulated files of code that belongs to no node: the packages that all nodes share, and the copy that describes a system. */
import { isBuiltin } from 'node:module';
import { FileCalls } from './files/calls.ts';
import { Volume } from './files/volume.ts';
import { withSharedPatches } from './globals/patches.ts';
import { runAsHarness, type Escape } from './guard.ts';
import { filesInUse, refusalOutside, runOutside, stepOutside, withFiles } from './loading.ts';

/** Each owner of files outside a node has its own range of descriptors, above those of nodes and of the real process. */
const DESCRIPTOR_RANGE = 2 ** 20;

const outsideFiles: FileCalls[] = [];
const loadedPackages = new Set<string>();
const strayEscapes = new Set<Escape>();
let filesOfSharedPackages: FileCalls | undefined;

/** `replaced` is no longer used, and gives up its descriptors. `later` runs a step of an asynchronous call. */
export function createOutsideFiles(replaced?: FileCalls, later = stepOutside): FileCalls {
  const user = {
    date: () => Date.now(),
    random: () => Math.random(),
    print: (text: string) => void process.stderr.write(text),
    later,
    refuse(apiName: string): never {
      throw refusalOutside(apiName);
    },
  };
  const place = replaced === undefined ? outsideFiles.length : outsideFiles.indexOf(replaced);
  return (outsideFiles[place] = new FileCalls(new Volume(), user, (place + 1) * DESCRIPTOR_RANGE));
}

/** Returns the files that a descriptor belongs to, unless it is a node's or a real one. A shared package may use it at any time. */
export function ownerOf(descriptor: number): FileCalls | undefined {
  return outsideFiles[Math.floor(descriptor / DESCRIPTOR_RANGE) - 1];
}

/** What shared packages write as they load is the starting point of every node's files. */
export const sharedFiles = (): FileCalls => (filesOfSharedPackages ??= createOutsideFiles());

export const sharedVolume = (): Volume | undefined => filesOfSharedPackages?.volume;

/** Runs simulated code that the harness may have called. It gets `files`, unless it has simulated files already. */
export function runOnFiles<T>(files: FileCalls, work: () => T): T {
  return filesInUse() === undefined ? runOutside(files, strayEscapes, work) : work();
}

/** Returns the ways to the real files that such code, or a package that was loaded late, has taken in this thread. */
export const strayWrites = (): readonly Escape[] => waysToFilesAmong(strayEscapes);

export const waysToFilesAmong = (escapes: ReadonlySet<Escape>): readonly Escape[] =>
  (['native', 'process', 'confined process'] as const).filter((kind) => escapes.has(kind));

/** Runs the top level of a package that all nodes share. It belongs to none of them, so it gets real globals and the shared files. */
export function loadSharedPackage<T>(target: string, load: () => T): T {
  const mayEvaluate = !isBuiltin(target) && !loadedPackages.has(target);
  const exports = runAsHarness(() =>
    mayEvaluate
      ? withSharedPatches(() => runOutside(sharedFiles(), strayEscapes, load))
      : withFiles(sharedFiles(), load),
  );
  loadedPackages.add(target);
  return exports;
}
