/** The simulated files of code that belongs to no node: the packages that all nodes share, and the copy that describes a system. */
import { isBuiltin } from 'node:module';
import { FileCalls } from './files/calls.ts';
import { Volume } from './files/volume.ts';
import { withSharedPatches } from './globals/patches.ts';
import { runAsHarness } from './guard.ts';
import { refusalOutside, runOutside, stepOutside, withFiles } from './loading.ts';

/** Each owner of files outside a node has its own range of descriptors, above those of nodes and of the real process. */
const DESCRIPTOR_RANGE = 2 ** 20;

const outsideFiles: FileCalls[] = [];
const loadedPackages = new Set<string>();
let filesOfSharedPackages: FileCalls | undefined;

export function createOutsideFiles(): FileCalls {
  const user = {
    date: () => Date.now(),
    random: () => Math.random(),
    print: (text: string) => void process.stderr.write(text),
    later: stepOutside,
    refuse(apiName: string): never {
      throw refusalOutside(apiName);
    },
  };
  outsideFiles.push(new FileCalls(new Volume(), user, (outsideFiles.length + 1) * DESCRIPTOR_RANGE));
  return outsideFiles.at(-1)!;
}

/** Returns the files that a descriptor belongs to, unless it is a node's or a real one. A shared package may use it at any time. */
export function ownerOf(descriptor: number): FileCalls | undefined {
  return outsideFiles[Math.floor(descriptor / DESCRIPTOR_RANGE) - 1];
}

/** What shared packages write as they load is the starting point of every node's files. */
export const sharedFiles = (): FileCalls => (filesOfSharedPackages ??= createOutsideFiles());

export const sharedVolume = (): Volume | undefined => filesOfSharedPackages?.volume;

/** Runs the top level of a package that all nodes share. It belongs to none of them, so it gets real globals and the shared files. */
export function loadSharedPackage<T>(target: string, load: () => T): T {
  const mayEvaluate = !isBuiltin(target) && !loadedPackages.has(target);
  const exports = runAsHarness(() =>
    mayEvaluate ? withSharedPatches(() => runOutside(sharedFiles(), load)) : withFiles(sharedFiles(), load),
  );
  loadedPackages.add(target);
  return exports;
}
