import {
  mkdirSync,
  mkdtempSync,
  readFileSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { findSeedFolder, isShrunkFolder } from './seed-folders.ts';
import { keepFolder } from './writer/folders.ts';
import { Secrets } from '../secrets/secrets.ts';

let parent: string;
beforeEach(() => void (parent = realpathSync(mkdtempSync(join(tmpdir(), 'faultline-seeds-')))));
afterEach(() => rmSync(parent, { recursive: true }));

const contentOf = (folder: string): string => readFileSync(join(folder, 'command.json'), 'utf8');

function keep(content: string, meanwhile = (_destination: string): void => undefined): [string, boolean] {
  const draft = mkdtempSync(join(parent, '.running-'));
  writeFileSync(join(draft, 'command.json'), content);
  const { path, isNew } = keepFolder(
    {
      path: draft,
      secrets: new Secrets(),
      complete: meanwhile,
      isSameAs: (earlier) => contentOf(earlier) === content,
    },
    join(parent, 'seed-7'),
  );
  expect(contentOf(path)).toBe(content);
  return [basename(path), isNew];
}

test('another run of a seed gets the next name, and the same run its earlier folder', () => {
  expect(['a', 'b', 'a', 'c', 'b'].map((content) => keep(content))).toEqual([
    ['seed-7', true],
    ['seed-7.2', true],
    ['seed-7', false],
    ['seed-7.3', true],
    ['seed-7.2', false],
  ]);
});

test('a folder that another command creates meanwhile is not replaced', () => {
  const takeFirstName = (destination: string): void => {
    if (basename(destination) !== 'seed-7') return;
    mkdirSync(destination);
    writeFileSync(join(destination, 'command.json'), 'other');
  };
  expect(keep('mine', takeFirstName)).toEqual(['seed-7.2', true]);
  expect(contentOf(join(parent, 'seed-7'))).toBe('other');
});

test('a seed is found by its folder, a link, a file in it, or the log of go-test', () => {
  keep('a');
  keep('b');
  writeFileSync(join(parent, 'seed-7.log'), '');
  symlinkSync('seed-7', join(parent, 'latest'));
  mkdirSync(join(parent, 'seed-7/shrunk'));
  mkdirSync(join(parent, 'seed-7/other'));
  const found = [
    'seed-7',
    'latest',
    'seed-7/command.json',
    'seed-7.log',
    'seed-7/shrunk',
    'seed-7/other',
    '.',
    'missing',
  ].map((path) => findSeedFolder(join(parent, path))?.slice(parent.length + 1));
  expect(found).toEqual([
    'seed-7',
    'seed-7',
    'seed-7',
    'seed-7.2',
    'seed-7/shrunk',
    undefined,
    undefined,
    undefined,
  ]);
  expect(['seed-7', 'seed-7/shrunk'].map((path) => isShrunkFolder(join(parent, path)))).toEqual([
    false,
    true,
  ]);
});
