/** Finds the labs in a student's repository, and determines their year and the service to test. */
import { existsSync, readFileSync, readdirSync, statSync } from 'node:fs';
import { basename, dirname, join, relative, resolve, sep } from 'node:path';
import { withoutComments } from './go-source.ts';

/** A problem with the given repository. The message tells the user what to change. */
export class LabError extends Error {
  override readonly name = 'LabError';
}

/** The file that lists what `init --from` wrote. A directory with this file is a generated project, not a lab. */
export const MANIFEST_FILE = '.faultline-lab.json';

/**
 * The lab packages that can be tested, most advanced lab first. MIT 6.5840 has used the names ending in 1 since 2025.
 */
const LAB_SERVICES = ['kvraft1', 'kvraft', 'raft1', 'raft', 'kvsrv1', 'kvsrv'] as const;
export type LabService = (typeof LAB_SERVICES)[number];

export interface Layout {
  /** The directory that contains `labrpc`. */
  readonly root: string;
  /** The directory of `go.mod`. Undefined for labs before 2021, which have none. */
  readonly moduleRoot: string | undefined;
  /** The import path of `root`. */
  readonly prefix: string;
  readonly service: LabService;
  /** Whether the lab's server constructors take a `TesterClnt` argument, as they do since 2026. */
  readonly hasTesterClient: boolean;
}

const DEFAULT_MODULE = '6.824';
const SEARCH_DEPTH = 4;

export function readLayout(path: string): Layout {
  if (statSync(path, { throwIfNoEntry: false })?.isDirectory() !== true)
    throw new LabError(`${path}: no such directory`);
  const folder = resolve(path);
  const root = labRoot(path);
  const moduleRoot = ancestorFolders(root).find((parent) => existsSync(join(parent, 'go.mod')));
  const prefix = moduleRoot === undefined ? DEFAULT_MODULE : importPath(moduleRoot, root);
  const service = detectLabService(root, folder);
  const hasTesterClient = goFiles(join(root, service)).some(({ source }) =>
    /^func StartKVServer\([^)]*\bTesterClnt\b/m.test(source),
  );
  return { root, moduleRoot, prefix, service, hasTesterClient };
}

export interface GoFile {
  readonly name: string;
  readonly source: string;
}

/** Returns the files that Go compiles into the package, or none if the directory does not exist. */
export function goFiles(folder: string): readonly GoFile[] {
  if (!existsSync(folder)) return [];
  return readdirSync(folder)
    .filter((name) => /^[^._].*(?<!_test)\.go$/.test(name))
    .map((name) => ({ name, source: readFileSync(join(folder, name), 'utf8') }));
}

/**
 * Returns whether a file is part of the course's test code. Most test helpers mention `testing.T`. The test servers and
 * RPC proxies of the labs since 2025 do not, and are recognized by their type names and calls.
 */
export function isTestHelper({ source }: GoFile): boolean {
  return /\btesting\.T\b|^type (rfsrv|rsmSrv) struct|\btester\.DaemonClnt\b|\btc\.Call\(/m.test(
    withoutComments(source),
  );
}

function labRoot(path: string): string {
  const isRoot = (folder: string): boolean =>
    existsSync(join(folder, 'labrpc')) && !existsSync(join(folder, MANIFEST_FILE));
  const findBelow = (folder: string, depth: number): string[] => {
    if (isRoot(folder)) return [folder];
    if (depth === 0) return [];
    return readdirSync(folder, { withFileTypes: true })
      .filter((entry) => entry.isDirectory() && !/^(\.|node_modules$|pkg$)/.test(entry.name))
      .flatMap((entry) => findBelow(join(folder, entry.name), depth - 1));
  };
  const ancestorRoot = ancestorFolders(resolve(path)).slice(0, 3).find(isRoot);
  const [first, ...others] = ancestorRoot === undefined ? findBelow(path, SEARCH_DEPTH) : [ancestorRoot];
  if (first === undefined) throw new LabError(`${path} does not contain the labs: found no labrpc directory`);
  if (others.length > 0)
    throw new LabError(
      `${path} contains several copies of the labs; choose one of ${[first, ...others].join(', ')}`,
    );
  return resolve(first);
}

/** Returns the service whose directory contains `folder`, or for the labs' root, the first implemented service. */
function detectLabService(root: string, folder: string): LabService {
  const [topFolder = ''] = relative(root, folder).split(sep);
  const candidates =
    topFolder === '' || topFolder === '..' ? LAB_SERVICES : LAB_SERVICES.filter((name) => name === topFolder);
  if (candidates.length === 0) {
    throw new LabError(
      `only Raft and the key-value labs run as separate servers; use "faultline go-test" for ${basename(folder)}`,
    );
  }
  const found = candidates.find((name) => isImplemented(root, name));
  if (found !== undefined) return found;
  throw new LabError(`found no solution in ${root}: no RPCs are sent in ${candidates.join(', ')}`);
}

/**
 * Returns whether the student has implemented the service: its code sends more RPCs than the course's starter code,
 * which sends none except for Raft's RequestVote.
 */
function isImplemented(root: string, service: LabService): boolean {
  const files = goFiles(join(root, service)).filter((file) => !isTestHelper(file));
  const code = files.map(({ source }) => withoutComments(source)).join('\n');
  const calls = code.match(/\.Call\(/g)?.length ?? 0;
  return service.startsWith('raft') ? calls > 1 || /AppendEntr/i.test(code) : calls > 0;
}

function importPath(moduleRoot: string, folder: string): string {
  const file = join(moduleRoot, 'go.mod');
  const name = /^\s*module\s+"?([^\s"]+)/m.exec(readFileSync(file, 'utf8'))?.[1];
  if (name === undefined) throw new LabError(`${file} has no module line`);
  return [name, ...relative(moduleRoot, folder).split(sep)].filter((part) => part !== '').join('/');
}

function ancestorFolders(folder: string): readonly string[] {
  return dirname(folder) === folder ? [folder] : [folder, ...ancestorFolders(dirname(folder))];
}
