/** The observers that record what the harness needs to judge a run and to repeat it. */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import type { TracerOptions } from '../client/protocol.ts';
import type { Observer } from '../schedule/observer.ts';
import { OriginalLog } from '../view/plans/original-log.ts';
import { RerunView } from '../view/plans/rerun-view.ts';
import { saveMachineErrors } from '../world/machine-errors.ts';
import type { World } from '../world/world.ts';
import { ScriptLog } from './script-log.ts';

export function evidenceObservers(world: World, { folder, isDriver, tools = {} }: TracerOptions): Observer[] {
  if (!isDriver) return [new ScriptLog(folder)];
  const { userFiles } = tools;
  const errorLog = { onEnd: () => saveMachineErrors(world.threads.groups.values(), folder) };
  if (userFiles === undefined) return [errorLog];
  // Also made where it is not used, so that later files get the same inode numbers in a run and in its rerun.
  const store = join(world.folder, 'copies');
  mkdirSync(store, 0o711);
  return [
    errorLog,
    userFiles.originals
      ? new RerunView(world, store, folder, userFiles)
      : new OriginalLog(world, folder, userFiles),
  ];
}
