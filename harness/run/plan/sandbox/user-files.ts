/** Keeps the rerun of a plan from changing the user's files, as far as its host can. */
import { realpathSync } from 'node:fs';
import { homedir } from 'node:os';
import { blobFolder, type FolderAlias, type UserFileOptions } from '../../../../tracer/index.ts';
import { hosts } from '../../../hosts/registry.ts';
import { isSystemPath } from '../../../hosts/system-path.ts';
import type { Plan } from '../../../plan/index.ts';
import { hasImages } from '../../../plan/system/fields/container-fields.ts';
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
  const originals = rerun && (rerun.of === undefined ? [] : readOriginalFiles(rerun.of));
  return {
    runFolders: [realpathSync(folder), shown(realpathSync(folder))],
    blobFolder: blobFolder(),
    originals: originals?.map(({ path, file }) => ({ path: shown(path), file })),
  };
}

/** For a run in `folder` in real time. Returns the folders whose changes its sandbox must discard. */
export async function foldersToOverlay(
  plan: Plan,
  folder: string,
  isLocal: boolean,
  { rerun, onEvent }: RunOptions,
): Promise<readonly string[]> {
  const host = hosts[plan.host];
  if (rerun === undefined || host.runs !== 'programs' || host.needsMachines || !mayChangeUserFiles(plan))
    return [];
  const project = realPathOf(readSurroundings(folder)?.project?.path ?? process.cwd());
  const folders: string[] = [];
  const isCovered = (path: string): boolean => folders.some((outer) => isWithin(path, outer));
  for (const path of [project, realPathOf(homedir())].sort())
    if (isLocal && !isCovered(path) && (await host.canOverlay?.(path))) folders.push(path);
  if (!isCovered(project))
    onEvent({
      kind: 'notice',
      text: `on host ${plan.host}, the nodes can change your real files here; --host lockstep gives them copies`,
    });
  return folders;
}
