/** Stores the plan of a failing seed. */
import { join } from 'node:path';
import { stringifyPlan, type Plan } from '../../plan/index.ts';
import type { CampaignFolder } from '../folder/campaign-folder.ts';
import { recordProject } from '../../run/plan/sandbox/surroundings.ts';
import { storeFile } from '../../store/writer/files.ts';

/** Returns the file's path. Throws file system errors, e.g. on a full disk. */
export function saveSeedPlan(folder: CampaignFolder, plan: Plan): string {
  const file = join(folder.ensureCreated(), `${plan.seed}.yaml`);
  storeFile(file, stringifyPlan(plan, folder.ensureCreated()));
  recordProject(plan, folder.ensureCreated());
  return file;
}
