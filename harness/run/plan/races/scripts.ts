/** Saves a curl script for each race of a run. */
import { join } from 'node:path';
import { violationDetailsOf } from '../../../../checkers/details.ts';
import type { Plan } from '../../../plan/plan.ts';
import { secretsOf } from '../../../secrets/secrets.ts';
import { raceScriptName, type RunFolder } from '../../../store/run-folder.ts';
import type { RunVerdict } from '../../../store/verdict.ts';
import { curlScript } from './curl-script.ts';
import { storeFile } from '../../../store/writer/files.ts';

export function saveRaceScripts(plan: Plan, folder: RunFolder, { checks }: RunVerdict): void {
  for (const proof of violationDetailsOf(checks, 'races')?.proofs ?? []) {
    const script = curlScript(plan, proof, secretsOf(plan));
    if (script !== undefined) storeFile(join(folder.path, raceScriptName(proof)), script);
  }
}
