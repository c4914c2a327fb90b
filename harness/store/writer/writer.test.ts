import { existsSync, mkdirSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { temporaryFolder } from '../../../testing/temporary-folder.ts';
import { faultlineIn } from '../../cli/testing/in-process.ts';
import { Secrets } from '../../secrets/secrets.ts';
import { createRawFolder, removeRawFolder } from '../raw-folders.ts';
import { storeFile, storeJson, storeOutput } from './files.ts';
import { filterFolder } from './folders.ts';

const parent = temporaryFolder('writer');
/** Each format escapes some of these characters. */
const SECRET = 'open<&"sesame';
const read = (...path: string[]): string => readFileSync(join(...path), 'utf8');

beforeEach(() => void vi.stubEnv('DB_PASSWORD', SECRET));
afterEach(() => void vi.unstubAllEnvs());

test('a file that no list names is filtered, and a plan is not', () => {
  for (const name of ['new.sql', 'plan.yaml']) storeFile(join(parent, name), `login ${SECRET}`);
  storeJson(join(parent, 'new.json'), [SECRET]);

  expect(read(parent, 'new.sql')).toBe('login ***');
  expect(JSON.parse(read(parent, 'new.json'))).toEqual(['***']);
  expect(read(parent, 'plan.yaml')).toContain(SECRET);
});

test('markup keeps its structure', () => {
  const escaped = 'open&lt;&amp;&quot;s&#101;s&#x61;me &amp; more';
  storeOutput(join(parent, 'junit'), `<failure message="${escaped}" type="a">${escaped}</failure>`, 'markup');

  expect(read(parent, 'junit')).toBe('<failure message="*** &amp; more" type="a">*** &amp; more</failure>');
});

test('a password that also names the project leaves its paths intact', () => {
  vi.stubEnv('DB_PASSWORD', 'corner-shop');
  const file = join(parent, 'corner-shop/report.json');
  mkdirSync(dirname(file));
  storeJson(file, 'results/corner-shop/1');

  expect(read(file)).toContain('results/corner-shop/1');
});

test('checks see the original text of a raw folder, and the results do not', () => {
  vi.stubEnv('XDG_CACHE_HOME', join(parent, 'cache'));
  const raw = createRawFolder({ hasOtherUsers: false });
  onTestFinished(() => removeRawFolder(raw));
  mkdirSync(join(raw, 'written'));
  for (const name of ['new.out', 'written/settings']) storeFile(join(raw, name), `login ${SECRET}`);
  expect(read(raw, 'new.out')).toContain(SECRET);

  const stored = mkdtempSync(join(parent, 'run-'));
  filterFolder(raw, new Secrets())(stored, () => true);
  expect(read(stored, 'new.out')).toBe('login ***');
  expect(existsSync(join(stored, 'written/settings'))).toBe(false);
  expect(read(stored, 'withheld.txt')).toContain('written/settings');
});

test(
  "the counterexample and the page of a user's own history hold no secret",
  { tags: ['deep'] },
  async () => {
    const folder = mkdtempSync(join(parent, 'check-'));
    const history = [
      { process: 0, type: 'invoke', f: 'write', value: 'a' },
      { process: 0, type: 'ok', f: 'write', value: 'a' },
      { process: 0, type: 'invoke', f: 'read' },
      { process: 0, type: 'ok', f: 'read', value: `<b> denied ${SECRET}` },
    ];
    writeFileSync(join(folder, 'h.jsonl'), history.map((op) => `${JSON.stringify(op)}\n`).join(''));
    const outputs = ['--model=register', '--counterexample=bad'];
    expect((await faultlineIn(folder, 'check', 'h.jsonl', ...outputs)).exitCode).toBe(1);
    expect((await faultlineIn(folder, 'report', 'h.jsonl', '--model=register')).exitCode).toBe(0);

    for (const name of ['bad', 'report.html']) {
      expect(read(folder, name), name).not.toContain('sesame');
    }
    expect(read(folder, 'report.html')).not.toContain('<b> denied');
    const [, data] = /id="data">([^<]*)<\/script>/.exec(read(folder, 'report.html'))!;
    expect(JSON.stringify(JSON.parse(data!))).toContain('denied ***');
  },
);
