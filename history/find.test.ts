import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { resolveHistoryPath } from './find.ts';
import { NoHistoryError } from './malformed.ts';

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'faultline-find-'));
});
afterEach(() => rmSync(folder, { recursive: true }));

const createFiles = (...names: readonly string[]): void => {
  for (const name of names) writeFileSync(join(folder, name), '');
};

test.each([
  [['plan.yaml', 'history.jsonl'], 'history.jsonl'],
  [['history.txt', 'jepsen.log', 'test.jepsen', 'history.edn'], 'history.edn'],
  [['jepsen.log', 'history.edn.gz'], 'history.edn.gz'],
  [['jepsen.log', 'results.edn'], 'jepsen.log'],
])(
  'a folder resolves to its history file, preferring structured formats to text logs (%j gives %s)',
  (names, expected) => {
    createFiles(...names);
    expect(resolveHistoryPath(folder)).toBe(join(folder, expected));
  },
);

test("the path of Jepsen's binary file resolves to the history file beside it", () => {
  createFiles('test.jepsen', 'history.edn');
  expect(resolveHistoryPath(join(folder, 'test.jepsen'))).toBe(join(folder, 'history.edn'));
  rmSync(join(folder, 'history.edn'));
  expect(() => resolveHistoryPath(join(folder, 'test.jepsen'))).toThrow(
    /beside test\.jepsen, which is binary/,
  );
});

test('an explicitly named history file is used whatever its name, and a missing one is reported', () => {
  createFiles('mine');
  expect(resolveHistoryPath(join(folder, 'mine'))).toBe(join(folder, 'mine'));
  mkdirSync(join(folder, 'empty'));
  for (const path of ['empty', 'missing']) {
    expect(() => resolveHistoryPath(join(folder, path))).toThrow(NoHistoryError);
    expect(() => resolveHistoryPath(join(folder, path))).toThrow(`no history at ${join(folder, path)}`);
  }
});

test('if each client has its own file, the folder is read as one history, and a single file is rejected', () => {
  const part = (client: number): string => join(folder, `client-${client}`, 'operations.json');
  for (const client of [1, 2]) {
    mkdirSync(join(folder, `client-${client}`));
    writeFileSync(part(client), '');
  }
  expect(resolveHistoryPath(folder)).toBe(folder);
  for (const alone of [part(1), join(folder, 'client-1')]) {
    expect(() => resolveHistoryPath(alone)).toThrow(/one of 2 clients.*pass the folder/);
  }
  rmSync(join(folder, 'client-2'), { recursive: true });
  expect(resolveHistoryPath(part(1))).toBe(part(1));
});
