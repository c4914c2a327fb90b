/** Keeps a run from changing the user's files: its nodes get copies, or else the files are read-only for them. */
import { existsSync, realpathSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { userCacheFolder } from '../../../../platform/os/cache-folder.ts';
import { watchMetadata } from '../../../../platform/sandbox/metadata-watch.ts';
import { formatPath } from '../../../../platform/text/paths.ts';
import { readOnlyWrapper } from '../../../../platform/sandbox/read-only.ts';
import { blobFolder, type FolderAlias, type UserFileOptions } from '../../../../tracer/index.ts';
import { hosts } from '../../../hosts/registry.ts';
import { isSystemPath } from '../../../hosts/system-path.ts';
import { nodeNames, type Plan } from '../../../plan/index.ts';
import { hasImages } from '../../../plan/system/fields/container-fields.ts';
import { workingDirectoriesOf } from '../../../plan/system/described.ts';
import { readOriginalFiles } from '../../../store/files/original-files.ts';
import { realPathOf } from '../../../store/files/recorded-files.ts';
import { procedureModulesOf } from '../../../plan/procedures.ts';
import { isWithin, replaceFolderInPaths } from '../../../store/project.ts';
import { readSurroundings } from '../../../store/surroundings.ts';
import type { RunOptions } from '../executor.ts';
import { SetupError } from '../../../../platform/node/setup-error.ts';
import type { Covers } from '../../../hosts/definition.ts';
import { lastLines } from '../../command/output-file.ts';

/** Built-in servers write only to their data folders, and containers get copies of the folders that they mount. */
function mayChangeUserFiles(plan: Plan): boolean {
  const { system, workload } = plan;
  const fields = system.described ?? system.extension;
  const isUsers =
    (fields ?? system.program) !== undefined ||
    [system.name, workload.name, ...procedureModulesOf(plan)].some(isSystemPath);
  return isUsers && !hasImages(fields);
}

/** For a run in `folder` under the tracer. */
export function tracedUserFiles(
  plan: Plan,
  folder: string,
  alias: FolderAlias | undefined,
  { rerun }: RunOptions,
): UserFileOptions | undefined {
  if (!mayChangeUserFiles(plan)) return undefined;
  const shown = (path: string): string =>
    alias ? replaceFolderInPaths(path, alias.path, alias.shownAs) : path;
  const usesCopies = rerun !== undefined || plan.shareFiles !== true;
  const originals = rerun?.of === undefined ? [] : readOriginalFiles(rerun.of);
  return {
    runFolders: [realpathSync(folder), shown(realpathSync(folder))],
    project: readSurroundings(folder)?.project?.shownAs,
    blobFolder: blobFolder(),
    originals: usesCopies ? originals.map(({ path, file }) => ({ path: shown(path), file })) : undefined,
  };
}

/** How a run in real time is kept from the user's files. */
interface FileProtection {
  readonly covers?: Covers;
  /** The words to put before the command of a node, which make the files read-only. */
  readonly wrapper?: readonly string[];
}

/** For a run in `folder` in real time. Throws `SetupError` if the plan has programs that this machine cannot confine. */
export async function protectUserFiles(
  plan: Plan,
  folder: string,
  { rerun }: Pick<RunOptions, 'rerun'>,
): Promise<FileProtection> {
  const host = hosts[plan.host];
  if (plan.shareFiles === true && rerun === undefined) return {};
  if (host.runs === 'running' || host.needsMachines || !mayChangeUserFiles(plan)) return {};

  const projects = projectsOf(plan, folder);
  // A host that mounts cannot run under the wrapper.
  const covers = await host.coversFor?.(projects);
  const wrapper = host.coversFor === undefined ? wrapperFor(projects, folder) : undefined;
  if (covers !== undefined) return { covers };
  if (wrapper !== undefined) return { wrapper };

  // Modules and Maelstrom nodes are written for a test, and run as under any test runner.
  if (host.runs !== 'programs' || plan.shareFiles === true) return {};
  throw new SetupError(
    `host ${plan.host} can neither copy your files nor make them read-only on this machine; use --host lockstep, or let the nodes change them with --share-files (\`shareFiles: true\` in a plan)`,
  );
}

const MAX_NAMED_FILES = 5;
const REFUSED_WRITE =
  /EACCES|EROFS|permission denied|read-?only (file system|database)|SQLITE_(READONLY|CANTOPEN)/i;
const REFUSED_RENAME = /EXDEV|cross-device link/i;
const MISSING_PACKAGE = /Cannot find (module|package) '[^./]/;

const hasReadOnlyFiles = (plan: Plan): boolean =>
  ['process', 'proxies', 'stdio'].includes(plan.host) && plan.shareFiles !== true && mayChangeUserFiles(plan);

/**
 * Call before a run in `folder`. The returned function says afterwards where the protection of the user's files has made a
 * node fail, which seldom says so itself, and where it has not held.
 */
export function watchUserFiles(plan: Plan, folder: string, resultsFolder: string): () => readonly string[] {
  if (!mayChangeUserFiles(plan)) return () => [];
  const isReadOnly = hasReadOnlyFiles(plan);
  const changedFiles = isReadOnly
    ? watchMetadata(projectsOf(plan, folder), [resolve(resultsFolder)])
    : () => [];
  const nodeThatSays = (pattern: RegExp): string | undefined =>
    nodeNames(plan).find((name) =>
      ['output.log', 'node.log']
        .map((log) => join(folder, 'nodes', name, log))
        .some((log) => existsSync(log) && lastLines(log, 100).some((line) => pattern.test(line))),
    );

  return () => {
    const denied = isReadOnly && nodeThatSays(REFUSED_WRITE);
    const renaming =
      hosts[plan.host].coversFor !== undefined && plan.shareFiles !== true && nodeThatSays(REFUSED_RENAME);
    const importing = ['proxies', 'stdio'].includes(plan.host) && nodeThatSays(MISSING_PACKAGE);
    const changed = changedFiles().map((file) => formatPath(file));
    const more = changed.length > MAX_NAMED_FILES ? ` and ${changed.length - MAX_NAMED_FILES} more` : '';
    return [
      denied &&
        readOnlyWrapper([]) &&
        `${denied} was denied access to a file. On host ${plan.host}, your files are read-only: let it write to its data folder, or pass --share-files`,
      renaming &&
        `${renaming} could not rename a file or folder. On host ${plan.host} it has a copy of your project, in which this machine cannot rename an existing folder: use --host lockstep, or pass --share-files`,
      importing &&
        `${importing} did not find a package. Its data folder is in ${dirname(folder)}, outside your project: name the package by its path, or set NODE_PATH to the project's node_modules`,
      changed.length > 0 &&
        `the mode, owner or time of ${changed.slice(0, MAX_NAMED_FILES).join(', ')}${more} changed during the run. Host ${plan.host} protects only the contents of your files`,
    ].filter((text) => typeof text === 'string');
  };
}

function projectsOf(plan: Plan, folder: string): readonly string[] {
  const project = readSurroundings(folder)?.project?.path ?? process.cwd();
  return [project, ...workingDirectoriesOf(plan.system.described)].map(realPathOf);
}

function wrapperFor(projects: readonly string[], folder: string): readonly string[] | undefined {
  const lacksProject = (path: string): boolean =>
    !projects.some((project) => isWithin(project, realPathOf(path)));
  const temporary = [tmpdir(), '/tmp', '/var/tmp', '/dev/shm'].filter(lacksProject);
  const caches = [userCacheFolder()].filter(lacksProject);
  const wrapper = readOnlyWrapper([resolve(folder), ...temporary, ...caches, '/dev', '/proc']);
  return wrapper && ['env', `TMPDIR=${temporary[0]!}`, ...wrapper];
}
