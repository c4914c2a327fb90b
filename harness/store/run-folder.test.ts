import {
  mkdirSync,
  mkdtempSync,
  readFileSync,
  readdirSync,
  readlinkSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { createRunFolder, findRunFolder, resultsFolderOfRun } from './run-folder.ts';

let resultsFolder: string;
beforeEach(() => {
  resultsFolder = mkdtempSync(join(tmpdir(), 'faultline-store-'));
});
afterEach(() => rmSync(resultsFolder, { recursive: true }));

const startTime = new Date('2026-01-02T03:04:05.678Z');

test('a run is stored in <out>/<plan>/<time>-<seed>, and `latest` points to it', () => {
  const folder = createRunFolder(resultsFolder, 'raft-kv', 42, startTime);
  expect(folder.path).toBe(join(resultsFolder, 'raft-kv', '2026-01-02T030405Z-42'));
  expect(readlinkSync(join(resultsFolder, 'latest'))).toBe('raft-kv/2026-01-02T030405Z-42');
});

test('a second run in the same second gets its own folder', () => {
  const first = createRunFolder(resultsFolder, 'raft-kv', 42, startTime);
  writeFileSync(first.verdict, 'the first');
  const second = createRunFolder(resultsFolder, 'raft-kv', 42, startTime);
  expect(second.path).not.toBe(first.path);
  expect(readFileSync(first.verdict, 'utf8')).toBe('the first');
  expect(readlinkSync(join(resultsFolder, 'latest'))).toBe('raft-kv/2026-01-02T030405Z-42-2');
});

test("a user's own folder named `latest` is left untouched, and the run continues", () => {
  mkdirSync(join(resultsFolder, 'latest'));
  writeFileSync(join(resultsFolder, 'latest', 'mine'), 'mine');
  createRunFolder(resultsFolder, 'raft-kv', 1, startTime);
  expect(readFileSync(join(resultsFolder, 'latest', 'mine'), 'utf8')).toBe('mine');
  expect(readdirSync(resultsFolder).sort()).toEqual(['latest', 'raft-kv']);
});

test('a run folder is found from its own path and from the path of a file in it', () => {
  const folder = createRunFolder(resultsFolder, 'raft-kv', 1, startTime);
  expect(findRunFolder(folder.path)).toBeUndefined();
  writeFileSync(folder.history, '');
  expect(findRunFolder(folder.path)?.path).toBe(folder.path);
  expect(findRunFolder(folder.history)?.path).toBe(folder.path);
  expect(findRunFolder(join(resultsFolder, 'nowhere'))).toBeUndefined();
});

test.each([
  [{}, false],
  [{ 'verdict.json': '{}' }, false],
  [{ 'run.json': '{"command":"npm start"}' }, false],
  [{ 'run.json': '{"format":1}' }, true],
  [{ 'schedule.json': '[]', 'verdict.json': '{}' }, true],
])('a folder with a plan, a history and %j is a run: %s', (files, isRun) => {
  for (const [name, text] of Object.entries({ 'plan.yaml': '', 'history.jsonl': '', ...files }))
    writeFileSync(join(resultsFolder, name), text);
  expect(findRunFolder(join(resultsFolder, 'history.jsonl')) !== undefined).toBe(isRun);
});

test('an old run that ended before its verdict is recognized by its name', () => {
  const folder = createRunFolder(resultsFolder, 'raft-kv', 1, startTime);
  for (const file of [folder.plan, folder.history]) writeFileSync(file, '');
  expect(findRunFolder(join(resultsFolder, 'latest'))).toBeDefined();
});

test('a copy of a run named `latest` is kept under another name, and the link is restored at the exit', () => {
  const copy = join(resultsFolder, 'latest');
  mkdirSync(copy);
  writeFileSync(join(copy, 'command.json'), '{}');
  const once = vi.spyOn(process, 'once').mockReturnValue(process);
  onTestFinished(() => once.mockRestore());

  for (const seed of [1, 2]) createRunFolder(resultsFolder, 'raft-kv', seed, startTime);
  expect(readdirSync(copy)).toEqual(['command.json']);
  for (const [, atExit] of once.mock.calls) atExit();
  expect(readlinkSync(copy)).toBe('raft-kv/2026-01-02T030405Z-2');
  expect(readdirSync(`${copy}-copy-1`)).toEqual(['command.json']);
});

test.each([
  ['/project/out/kv/2030-01-01T000000Z-1', '/project/out'],
  ['/home/project/downloaded', 'results'],
])('further runs beside %s go to %s', (run, expected) => {
  expect(resultsFolderOfRun(run, 'kv')).toBe(expected);
});
