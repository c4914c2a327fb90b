/** Runs the seeds of one campaign with code coverage. Each records only what is still rare, which keeps the cost low. */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { ReachedCode } from '../../../store/coverage/reached-code.ts';
import { COVERAGE_FILE } from '../../../../tracer/index.ts';
import { selectTrialRunner } from './index.ts';
import type { Trial } from './trial.ts';

/**
 * A run skips only what runs that started before it have reached. So whoever adds the results to a `ReachedCode` in
 * order of start gets the same values, however the runs overlap.
 */
export function createCoverageTrialRunner(): Trial['run'] {
  const reachedCode = new ReachedCode();
  return async (plan, options) => {
    const coverage = plan.explore?.coverage === false ? undefined : reachedCode.nextCoverageOptions();
    const run = await selectTrialRunner(plan).run(plan, { ...options, coverage });
    if (run.code !== undefined && options?.signal?.aborted !== true) reachedCode.add(run.code);
    // The file is incomplete, so it would mislead a reader of the folder.
    if (run.recording !== undefined) rmSync(join(run.recording.folder, COVERAGE_FILE), { force: true });
    return run;
  };
}
