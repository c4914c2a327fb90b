/** Trees of random files for the tests of the view. */
import { execFileSync } from 'node:child_process';
import { lstatSync, readdirSync, readFileSync, readlinkSync, rmSync } from 'node:fs';
import { join } from 'node:path';

const SCRIPT = join(import.meta.dirname, '../fixtures/operations.mjs');

/** Returns a command that makes random changes in `count` folders below `root`, and prints every result. */
export function randomOperations(root: string, seed: number, count: number): readonly string[] {
  return [process.execPath, SCRIPT, root, String(seed), String(count)];
}

export function runPlainly([program, ...args]: readonly string[]): string {
  return execFileSync(program!, args, { encoding: 'utf8' });
}

/** Replaces `root` by the tree that `seed` determines. */
export function createRandomTree(root: string, seed: number, count: number): void {
  rmSync(root, { recursive: true, force: true });
  runPlainly(randomOperations(root, seed, count));
}

/** Returns a line for each file, with its mode and contents, and the first path that is a hard link to it. */
export function describeTree(folder: string, firstNames = new Map<number, string>()): string[] {
  return readdirSync(folder).flatMap((name) => {
    const path = join(folder, name);
    const stats = lstatSync(path);
    const head = `${path} ${stats.mode.toString(8)}`;
    if (stats.isDirectory()) return [head, ...describeTree(path, firstNames)];
    if (!firstNames.has(stats.ino)) firstNames.set(stats.ino, path);
    const contents = stats.isSymbolicLink() ? readlinkSync(path) : readFileSync(path, 'utf8');
    return [`${head} ${contents} ${firstNames.get(stats.ino)!}${stats.mtimeMs === 5000 ? ' dated' : ''}`];
  });
}
