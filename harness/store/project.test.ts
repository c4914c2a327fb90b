import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { describeProject, locateProject } from './project.ts';

test.for([
  ['a download, from a checkout', 'download/run', 'checkout/src', 'checkout'],
  ['a download, from elsewhere', 'download/run', 'download', 'ci'],
  ['results inside a checkout, from the recording one', 'checkout/results/run', 'ci', 'checkout'],
  ['the recorded folder, from another checkout', 'ci/results/run', 'checkout', 'ci'],
] as const)('the project of %s', ([, run, cwd, expected]) => {
  const root = realpathSync(mkdtempSync(join(tmpdir(), 'faultline-project-')));
  onTestFinished(() => {
    vi.restoreAllMocks();
    rmSync(root, { recursive: true });
  });
  for (const folder of ['ci/src', 'ci/results/run', 'checkout/src', run])
    mkdirSync(join(root, folder), { recursive: true });
  for (const name of ['ci', 'checkout']) writeFileSync(join(root, name, 'test.sh'), '');
  const project = describeProject(join(root, 'ci'), join(root, 'ci/results/run'), join(root, 'ci'))!;
  vi.spyOn(process, 'cwd').mockReturnValue(join(root, cwd));
  expect(locateProject(project, join(root, run))).toBe(join(root, expected));
});
