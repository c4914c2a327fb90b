/**
 * Tests that escape sequences planted anywhere in a run folder never reach the terminal or a pipe, and are displayed
 * escaped.
 *
 * @module-tag deep
 */
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { faultlineIn } from '../../../cli/testing/in-process.ts';
import { Terminal } from '../testing/terminal.ts';
import { staleRead, writeRun, type TimedEntry } from './fixtures/runs.ts';

const cliPath = fileURLToPath(new URL('../../../../dist/harness/cli/main.js', import.meta.url));

/**
 * Hostile text: sets the window title, rings the bell, clears the screen, uses an 8-bit control and reverses the text
 * direction.
 */
const HOSTILE_TEXT = '\x1b]0;pwned\x07\x1b[2J\x9b31mRED\u202eback\r\n';
/** The hostile text without the characters that a file name must not contain. */
const HOSTILE_FILE_NAME = '\x1b]0;pwned\x07\x1b[2J\u202eback';

const OTHER_RUN = 'results/evil/2026-01-01T000000Z-2';

/** The start of the hostile text, as `printable.ts` escapes it. */
const ESCAPED_PREFIX = '\\x1b]0;pwned\\x07';

let folder: string;
let runFolder: string;
beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), 'faultline-hostile-'));
  runFolder = `results/evil/${HOSTILE_FILE_NAME}`;
  await writeRun(folder, runFolder, {
    plan: `plan${HOSTILE_TEXT}`,
    seed: 1,
    startedAt: '2026-01-31T23:59:00.000Z',
    history: staleRead('1').map(withHostileText),
    logs: {
      [`n3${HOSTILE_FILE_NAME}`]: [{ time: 1410, event: HOSTILE_TEXT, data: HOSTILE_TEXT }],
      n3: [{ time: 1410, event: HOSTILE_TEXT, data: HOSTILE_TEXT }],
    },
  });
  await writeRun(folder, OTHER_RUN, {
    plan: `other${HOSTILE_TEXT}`,
    seed: 2,
    startedAt: '2026-01-31T23:58:00.000Z',
    history: staleRead('2').map(withHostileText),
  });
  writeFileSync(
    join(folder, OTHER_RUN, 'plan.yaml'),
    readFileSync(join(folder, runFolder, 'plan.yaml'), 'utf8') + `extra: ${JSON.stringify(HOSTILE_TEXT)}\n`,
  );
  writeFileSync(
    join(folder, `torn${HOSTILE_FILE_NAME}.jsonl`),
    `{"index":0,"time":0,"process":"${JSON.stringify(HOSTILE_TEXT).slice(1, -1)}","type":"info","f":"x"}\n${HOSTILE_TEXT.trimEnd()}`,
  );
});
afterAll(() => rmSync(folder, { recursive: true }));

/** Plants the hostile text in an op's key, value, node, error and function, and in fault names. */
function withHostileText({ at, entry }: TimedEntry): TimedEntry {
  const { key, value, node, error, f } = entry;
  const isFault = typeof entry.process === 'string';
  return {
    at,
    entry: {
      ...entry,
      f: isFault ? f.replace('pause', `pause${HOSTILE_TEXT}`) : f,
      ...(key !== undefined && { key: `${key}${HOSTILE_TEXT}` }),
      ...(typeof value === 'string' && { value: `${value}${HOSTILE_TEXT}` }),
      ...(isFault &&
        typeof value === 'object' &&
        value !== null &&
        'targets' in value && { value: { targets: [`n3${HOSTILE_TEXT}`] } }),
      ...(node !== undefined && { node }),
      ...(error !== undefined && { error: `${error}${HOSTILE_TEXT}` }),
    },
  };
}

function expectHarmless(text: string): void {
  // No foreign escape sequence, 8-bit control character or bidirectional override may appear.
  expect(text).not.toMatch(/\x1b\]0|\x07(?!$)|[\x80-\x9f]|\u202e/);
  expect(text).not.toContain('\x1b[2J\u202e');
  expect(text).not.toContain('\x1b[2J\x9b');
}

test('escape sequences from a run folder never reach the screen, in any view', async () => {
  const terminal = new Terminal(process.execPath, [cliPath, 'inspect'], {
    columns: 160,
    rows: 40,
    cwd: folder,
    env: { TZ: 'UTC' },
  });
  try {
    const seen: string[] = [];
    const pressAndCapture = async (expected: string | RegExp, ...keys: readonly string[]): Promise<void> => {
      for (const key of keys) terminal.type(key);
      seen.push(await terminal.frame(expected));
    };
    await pressAndCapture('2 runs in results');
    await pressAndCapture('[1: summary]', '\r');
    await pressAndCapture('no valid order allows it', 'v');
    await pressAndCapture('A fault was active', '\r');
    await pressAndCapture(/\[2: ops\]/, '\x1b');
    await pressAndCapture('[3: faults]', '3');
    await pressAndCapture('step 2 of 2', '4');
    await pressAndCapture('Node logs from', 'l');
    await pressAndCapture('step 2 of 2', '\x1b');
    await pressAndCapture('OSC 52', 'y');
    await pressAndCapture('2 runs in results', '\x1b');
    await pressAndCapture('marked', 'd');
    await pressAndCapture(/▶ .*other/, '\x1b[B');
    await pressAndCapture('histories', 'd');
    const copied = /\x1b\]52;c;[A-Za-z0-9+/=]*\x07/;
    expect(terminal.rawOutput()).toMatch(copied);
    expectHarmless(terminal.rawOutput().replace(copied, ''));
    // The screen is cleared only once, when the inspector opens.
    expect(terminal.rawOutput().split('\x1b[2J')).toHaveLength(2);
    for (const screen of seen) expect(screen).not.toContain('RED\u202e');
    expect(seen.filter((screen) => screen.includes(ESCAPED_PREFIX)).length).toBe(seen.length);
  } finally {
    terminal.close();
  }
});

test("escape sequences in a history's file name and lines never reach the screen", async () => {
  const file = readdirSync(folder).find((name) => name.startsWith('torn'))!;
  const terminal = new Terminal(process.execPath, [cliPath, 'inspect', file], {
    columns: 120,
    rows: 12,
    cwd: folder,
  });
  try {
    const screen = await terminal.frame('[2: ops]');
    expect(screen).toContain('the line is truncated');
    expect(screen.split(ESCAPED_PREFIX).length).toBeGreaterThan(2);
    expectHarmless(terminal.rawOutput());
  } finally {
    terminal.close();
  }
});

test.each([
  ['the list', []],
  ['a run', ['RUN']],
  ['a run as JSON', ['RUN', '--json']],
  ['ops', ['RUN', '--ops']],
  ['ops as JSON', ['RUN', '--ops', '--json']],
  ['differences', ['RUN', '--diff', OTHER_RUN]],
  ['differences as JSON', ['RUN', '--diff', OTHER_RUN, '--json']],
  ['an error', [`results/${HOSTILE_FILE_NAME}`]],
  ['an invalid filter', ['RUN', '--time', HOSTILE_TEXT]],
])('escape sequences never reach piped output: %s', async (_, args) => {
  const { stdout, stderr } = await faultlineIn(
    folder,
    'inspect',
    ...args.map((arg) => (arg === 'RUN' ? runFolder : arg)),
  );
  expectHarmless(stdout + stderr);
  expect(stdout + stderr).not.toMatch(/\x1b/);
  expect(stdout + stderr).toMatch(/pwned/);
});
