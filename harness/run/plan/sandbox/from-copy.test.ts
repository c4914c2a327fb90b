import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { formatProblems, loadCatalogue, loadPlan, type Plan } from '../../../plan/index.ts';
import { inheritedVariablePatterns } from '../../../plan/inherited-variables.ts';
import { RunFolder } from '../../../store/run-folder.ts';
import { whyCopyFails } from './copy-trial.ts';
import { createClusterCopyExecutor } from './from-copy.ts';

test.runIf(process.platform === 'linux')(
  'the preparation of a copy and its trial get the variables of a plan whose only own code is a procedure',
  async () => {
    using folder = mkdtempDisposableSync(join(tmpdir(), 'faultline-copy-'));
    const file = join(folder.path, 'plan.yaml');
    writeFileSync(join(folder.path, 'nothing.mjs'), 'export default async () => {};');
    writeFileSync(
      file,
      'system: postgres\nworkload: set\nhost: lockstep\nfromCopy: true\nnemesis: [{ fault: ./nothing.mjs, every: 1s }]',
    );
    const loaded = loadPlan(file, {}, await loadCatalogue([file]));
    if ('problems' in loaded) throw new Error(formatProblems(loaded.problems));

    const patterns: (readonly string[])[] = [];
    const execute = createClusterCopyExecutor(async (plan) => {
      patterns.push(inheritedVariablePatterns(plan));
      return { interrupted: false, seen: undefined };
    });
    const options = {
      resultsFolder: folder.path,
      signal: new AbortController().signal,
      onEvent() {},
      reproduce: () => [],
    };
    const run = (plan: Plan) => execute(plan, new RunFolder(folder.path), options);
    await whyCopyFails(loaded.plan, async (trial) => (await run(trial), { verdict: 'valid', caveats: [] }));
    await run(loaded.plan);

    // One preparation, the trial and the run.
    expect(patterns).toEqual([['*'], ['*'], ['*']]);
  },
);
