/** Keeps the rerun of a plan, and any run in the user's project (`cwd`), from changing the user's files, as far as its host can. */
import { realpathSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { resolve } from 'node:path';
import { userCacheFolder } from '../../../../platform/os/cache-folder.ts';
import { readOnlyWrapper } from '../../../../platform/sandbox/read-only.ts';
import { blobFolder, type FolderAlias, type UserFileOptions } from '../../../../tracer/index.ts';
import { hosts } from '../../../hosts/registry.ts';
import { isSystemPath } from '../../../hosts/system-path.ts';
import type { Plan } from '../../../plan/index.ts';
import { hasImages } from '../../../plan/system/fields/container-fields.ts';
import { workingDirectoriesOf } from '../../../plan/system/described.ts';
import { readOriginalFiles } from '../../../store/files/original-files.ts';
import { realPathOf } from '../../../store/files/recorded-files.ts';
import { isWithin, replaceFolderInPaths } from '../../../store/project.ts';
import { readSurroundings } from '../../../store/surroundings.ts';
import type { RunOptions } from '../executor.ts';

/** Built-in servers write only to their data folders, and containers get copies of the folders that they mount. */
function mayChangeUserFiles({ system, workload }: Plan): boolean {
  const fields = system.described ?? system.extension;
  const isUsers = (fields ?? system.program) !== undefined || [system.name, workload.name].some(isSystemPath);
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
  const usesCopies = rerun !== undefined || workingDirectoriesOf(plan.system.described).length > 0;
  const originals = rerun?.of === undefined ? [] : readOriginalFiles(rerun.of);
  return {
    runFolders: [realpathSync(folder), shown(realpathSync(folder))],
    project: readSurroundings(folder)?.project?.shownAs,
    blobFolder: blobFolder(),
    originals: usesCopies ? originals.map(({ path, file }) => ({ path: shown(path), file })) : undefined,
  };
}

/** How a rerun in real time is kept from the user's files. */
interface FileProtection {
  /** The folders whose changes end with the sandbox. */
  readonly overlaid?: readonly string[];
  /** The words to put before the command of a program, which make the files read-only. */
  readonly wrapper?: readonly string[];
}

/** For a run in `folder` in real time. */
export async function protectUserFiles(
  plan: Plan,
  folder: string,
  { rerun, onEvent }: RunOptions,
): Promise<FileProtection> {
  const host = hosts[plan.host];
  const workingDirectories = workingDirectoriesOf(plan.system.described).map(realPathOf);
  if (rerun === undefined && workingDirectories.length === 0) return {};
  if (host.runs === 'running' || host.needsMachines || !mayChangeUserFiles(plan)) return {};
  const project = realPathOf(readSurroundings(folder)?.project?.path ?? process.cwd());
  const notify = (text: string): void => onEvent({ kind: 'notice', text });
  const advice = host.runs === 'programs' ? '; --host lockstep gives them copies' : '';
  const overlaid = await host.foldersToOverlay?.(project, ...workingDirectories);
  // A host that mounts cannot run under the wrapper.
  const wrapper = overlaid === undefined ? wrapperFor([project, ...workingDirectories], folder) : undefined;
  if (wrapper !== undefined) {
    notify(
      `your files are read-only for the nodes ${rerun ? 'of a rerun ' : ''}on host ${plan.host}${advice}`,
    );
    return { wrapper };
  }
  const isCovered = (path: string): boolean => overlaid?.some((outer) => isWithin(path, outer)) === true;
  if (![project, ...workingDirectories].every(isCovered))
    notify(`on host ${plan.host}, the nodes can change your real files here${advice}`);
  return { overlaid: overlaid ?? [] };
}

function wrapperFor(projects: readonly string[], folder: string): readonly string[] | undefined {
  const lacksProject = (path: string): boolean =>
    !projects.some((project) => isWithin(project, realPathOf(path)));
  const temporary = [tmpdir(), '/tmp', '/var/tmp'].filter(lacksProject);
  const wrapper = readOnlyWrapper([resolve(folder), ...temporary, userCacheFolder(), '/dev', '/proc']);
  return wrapper && ['env', `TMPDIR=${temporary[0]!}`, ...wrapper];
}
