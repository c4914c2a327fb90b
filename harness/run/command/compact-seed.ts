/** Shrinks the folder of a seed whose findings earlier seeds already show in full. A replay writes its files again. */
import { copyFileSync, renameSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { OUTPUT_FILE, OutputCutter, STEPS_FILE } from '../../../tracer/index.ts';

/** Of each of the start, the middle and the end of the output. Smaller files stay whole. */
const KEPT_BYTES = 32 * 1024;

/** A stored seed is judged from its output, so a cut output replaces the whole one only if it `isJudgedAlike`. */
export function compactSeed(folder: string, isJudgedAlike: (outputFile: string) => boolean): void {
  // Without the step log, a replay is still compared by its hash.
  const steps = join(folder, STEPS_FILE);
  if (statSync(steps).size > KEPT_BYTES) rmSync(steps);
  const output = join(folder, OUTPUT_FILE);
  if (statSync(output).size <= 3 * KEPT_BYTES) return;
  const cut = `${output}.cut`;
  copyFileSync(output, cut);
  new OutputCutter(cut, KEPT_BYTES).close();
  if (isJudgedAlike(cut)) renameSync(cut, output);
  else rmSync(cut);
}
