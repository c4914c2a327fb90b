/** Builds native tests, and the programs that they start, into a copy of the labs. */
import { createHash } from 'node:crypto';
import { cpSync, existsSync, readFileSync, readdirSync, statSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import type { GoPackage } from '../go-package.ts';
import { runGo } from '../toolchain.ts';

export interface StagedBuild {
  /** The copy of the package's root directory. */
  readonly root: string;
  readonly testBinary: string;
  /** A hash of everything that was built. */
  readonly build: string;
}

const SKIPPED_FILES = /^(\..*|results|node_modules)$/;
/** Files above this size are not copied, because they are usually old binaries or logs. */
const MAX_COPIED_BYTES = 4 * 2 ** 20;

export async function stageTests(goPackage: GoPackage, scratch: string): Promise<StagedBuild> {
  const { root: source, context } = goPackage;
  const buildFlags = [...goPackage.buildFlags, `-overlay=${singleProcessorOverlay(source, scratch)}`];
  const root = join(scratch, 'stage');
  const isCopied = (path: string): boolean => {
    const stats = statSync(path, { throwIfNoEntry: false });
    if (path === source) return true;
    if (stats === undefined || SKIPPED_FILES.test(basename(path)) || path === scratch) return false;
    return stats.isDirectory() || (stats.isFile() && stats.size <= MAX_COPIED_BYTES);
  };
  cpSync(source, root, { recursive: true, dereference: true, filter: isCopied });

  const testBinary = join(scratch, 'package.test');
  await runGo(['test', '-c', '-vet=off', ...buildFlags, '-o', testBinary, '.'], context);
  const hash = createHash('sha256').update(readFileSync(testBinary));
  for (const { file, output, flags } of findHelperPrograms(goPackage)) {
    await runGo(['build', ...buildFlags, ...flags, '-o', join(root, output), join(source, file)], context);
    hash.update(readFileSync(join(root, output)));
  }
  return { root, testBinary, build: hash.digest('hex') };
}

/**
 * Patches the course's test framework to use one processor instead of four. The tracer runs one thread at a time, so
 * with more processors the Go runtime wastes steps and can busy-wait for a thread that is not running.
 */
function singleProcessorOverlay(root: string, scratch: string): string {
  const tester = join(root, 'tester1');
  const names = existsSync(tester) ? readdirSync(tester).filter((name) => name.endsWith('.go')) : [];
  const replaced = names.map((name) => {
    const source = readFileSync(join(tester, name), 'utf8');
    writeFileSync(join(scratch, `tester-${name}`), source.replace(/\bGOMAXPROCS\(\d+\)/g, 'GOMAXPROCS(1)'));
    return [join(tester, name), join(scratch, `tester-${name}`)];
  });
  const overlay = join(scratch, 'overlay.json');
  writeFileSync(overlay, JSON.stringify({ Replace: Object.fromEntries(replaced) }));
  return overlay;
}

interface HelperProgram {
  readonly file: string;
  readonly output: string;
  readonly flags: readonly string[];
}

/** Returns what the course's Makefile builds before it runs the package's tests. */
function findHelperPrograms({ root, folder }: GoPackage): readonly HelperProgram[] {
  const matching = (directory: string, pattern: RegExp): string[] =>
    (existsSync(join(root, directory)) ? readdirSync(join(root, directory)) : [])
      .filter((name) => pattern.test(name))
      .map((name) => join(directory, name));
  const command = (file: string): HelperProgram => ({ file, output: file.replace(/\.go$/, ''), flags: [] });
  const plugin = (file: string): HelperProgram => ({
    file,
    output: file.replace(/\.go$/, '.so'),
    flags: ['-buildmode=plugin'],
  });
  const lab = basename(folder);
  if (lab === 'mr') {
    const commands = matching('main', /^mr(sequential|coordinator|worker)\.go$/);
    return [...commands.map(command), ...matching('mrapps', /(?<!_test)\.go$/).map(plugin)];
  }
  return matching('main', LAB_SERVERS[lab] ?? /1d\.go$/).map(command);
}

/** Only the servers of the lab under test are built, because later labs may not compile yet. */
const LAB_SERVERS: { readonly [lab: string]: RegExp | undefined } = {
  kvsrv1: /^kvsrv1d\.go$/,
  lock: /^kvsrv1d\.go$/,
  raft1: /^raft1d\.go$/,
  rsm: /^rsm1d\.go$/,
  kvraft1: /^kvraft1d\.go$/,
  shardkv1: /^(kvsrv|shardgrp)1d\.go$/,
};
