import { beforeEach, expect, test } from 'vitest';
import { ProjectFiles } from './project-files.ts';
import { RUNNERS } from './runners.ts';
import { hasSilentRunner } from './silent-runners.ts';
import { Sources } from './sources.ts';
import { folderWith } from './testing/project.ts';

// The settings of runners are read from the working directory.
beforeEach(() => {
  const before = process.cwd();
  process.chdir(folderWith({}));
  return () => process.chdir(before);
});

test.each([
  ['exits without a report', true, {}],
  ['has printed its report', false, { seen: RUNNERS }],
  ['is no runner', false, { name: 'grep' }],
  ['may have used another reporter', false, { argv: ['sh', '--reporter=dot'] }],
  ['may have used another formatter', false, { argv: ['sh', '--formatter=Quiet'] }],
  ['is killed, whatever its format', true, { argv: ['sh', '--reporter=dot'], hasExited: false }],
])('whether tests may not have run if a failed program of a script %s: %s', (_, isSilent, change) => {
  const { name, hasExited, seen, argv } = {
    name: 'prove',
    hasExited: true,
    seen: [],
    argv: ['sh'],
    ...change,
  };
  const sources = new Sources({}, new ProjectFiles('/missing'), argv);
  expect(hasSilentRunner(JSON.stringify([{ name, hasExited }]), new Set(seen), sources)).toBe(isSilent);
});
