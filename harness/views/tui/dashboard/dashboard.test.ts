/**
 * Tests the dashboard in a real pseudo-terminal, with fixed sequences of events.
 *
 * @module-tag deep
 */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { Terminal } from '../testing/terminal.ts';
import { HOSTILE_TEXT, type SceneName } from './fixtures/scenes.ts';

const stageProgram = fileURLToPath(new URL('../../../../dist/bundled/fixtures/stage.js', import.meta.url));

let folder: string;
const openTerminals: Terminal[] = [];
beforeEach(() => (folder = mkdtempSync(join(tmpdir(), 'dashboard-'))));
afterEach(() => {
  for (const terminal of openTerminals.splice(0)) terminal.close();
  rmSync(folder, { recursive: true });
});

function showScene(
  scene: SceneName | 'doomed',
  columns = 80,
  rows = 24,
  env: Record<string, string> = {},
): Terminal {
  const terminal = new Terminal(process.execPath, [stageProgram, scene, folder], { columns, rows, env });
  openTerminals.push(terminal);
  return terminal;
}

/** Types keys and waits for the resulting frame. */
async function pressKeys(terminal: Terminal, keys: string, shows: string | RegExp): Promise<string> {
  terminal.type(keys);
  return terminal.frame(shows);
}

async function interruptAndWait(terminal: Terminal): Promise<void> {
  terminal.type('\x03');
  await terminal.waitForScreen('over');
  expect(await terminal.whenExited).toBe(0);
}

describe('screens', () => {
  test.each<readonly [SceneName, number, number, string]>([
    ['calm', 80, 24, 'first operation answered'],
    ['partition', 80, 24, '▼ pause by hand n2'],
    ['violation', 80, 24, 'stale read'],
    ['judging', 80, 24, 'checking the history'],
  ])('the dashboard in the state %s matches its snapshot at %i×%i', async (scene, columns, rows, shows) => {
    const terminal = showScene(scene, columns, rows);
    const screen = await terminal.frame(shows);
    expect(terminal.lines()).toHaveLength(rows);
    await expect(screen).toMatchFileSnapshot(`__screens__/${scene}-${columns}x${rows}.txt`);
    await interruptAndWait(terminal);
  });

  test('the help screen fits a small terminal, and any key closes it', async () => {
    const terminal = showScene('calm');
    await terminal.frame('first operation answered');
    const screen = await pressKeys(terminal, '?', 'Signs');
    await expect(screen).toMatchFileSnapshot('__screens__/help-80x24.txt');
    await pressKeys(terminal, ' ', 'first operation answered');
    await interruptAndWait(terminal);
  });

  test('the dashboard adapts when the terminal is resized', async () => {
    const terminal = showScene('partition');
    const small = await terminal.frame('▼ pause by hand n2');
    for (const [columns, rows, shows] of [
      [160, 50, '─ roles'],
      [60, 16, '▼ pause by hand n2'],
    ] as const) {
      terminal.resize(columns, rows);
      // Wait for a frame of the full width, because the old frame stays in the upper left of a larger screen.
      const isFull = (text: string): boolean =>
        text.split('\n')[1]!.trimEnd().length === columns - 1 && / panels .*$/.test(text);
      const screen = await terminal.frame((text) => text.includes(shows) && isFull(text));
      await expect(screen).toMatchFileSnapshot(`__screens__/partition-${columns}x${rows}.txt`);
    }
    terminal.resize(80, 24);
    expect(await terminal.frame((screen) => screen === small)).toBe(small);
    await interruptAndWait(terminal);
  });
});

/** The only escape sequences that the dashboard may emit: cursor position, styles and screen modes. */
const ALLOWED_ESCAPES = /\x1b\[(\?(1049|25|7|2026)[hl]|2J|\d*[AEGHK]|[\d;]*m)/g;

describe('what reaches the terminal', () => {
  test('each frame overwrites the last in one write without erasing, and the terminal is restored at the end', async () => {
    const terminal = showScene('calm');
    await terminal.frame('first operation answered');
    const screen = await pressKeys(terminal, '2', 'nothing logged yet');
    expect(screen).toContain('[2: log n1]');
    await interruptAndWait(terminal);
    const raw = terminal.rawOutput();
    expect(raw.split('\x1b[2J')).toHaveLength(2);
    expect(raw).not.toMatch(/\x1b\[[12]K/);
    const frames = raw.split('\x1b[?2026h').slice(1);
    for (const frame of frames) expect(frame).toContain('\x1b[?2026l');
    // The main screen, the cursor and line wrapping are each restored last.
    expect(raw.lastIndexOf('\x1b[?1049l')).toBeGreaterThan(raw.lastIndexOf('\x1b[?1049h'));
    expect(raw.lastIndexOf('\x1b[?25h')).toBeGreaterThan(raw.lastIndexOf('\x1b[?25l'));
    expect(raw.lastIndexOf('\x1b[?7h')).toBeGreaterThan(raw.lastIndexOf('\x1b[?7l'));
    expect(terminal.text()).not.toContain('faultline · staged');
  });

  test('the dashboard shows the same information without colours', async () => {
    const coloured = showScene('violation');
    const colours = await coloured.frame('stale read');
    const colourlessTerminal = showScene('violation', 80, 24, { NO_COLOR: '1' });
    const trimmed = (screen: string): string => screen.replaceAll(/ +$/gm, '');
    expect(trimmed(await colourlessTerminal.frame('stale read'))).toBe(trimmed(colours));
    expect(coloured.rawOutput()).toMatch(/\x1b\[[\d;]*m/);
    expect(colourlessTerminal.rawOutput()).not.toMatch(/\x1b\[[\d;]*m/);
    await Promise.all([interruptAndWait(coloured), interruptAndWait(colourlessTerminal)]);
  });

  test('escape sequences in op values, reasons, roles and logs are displayed instead of executed', async () => {
    const logs = join(folder, 'nodes', 'n1');
    mkdirSync(logs, { recursive: true });
    const lines = [
      JSON.stringify({ time: Date.now(), event: HOSTILE_TEXT, data: { said: HOSTILE_TEXT } }),
      `${HOSTILE_TEXT.replaceAll('\n', ' ')} no JSON at all`,
    ];
    writeFileSync(join(logs, 'node.log'), `${lines.join('\n')}\n`);
    const terminal = showScene('hostile');
    expect(await terminal.frame('stale read')).toContain('\\x1b]0;owned\\x07\\x1b[2J');
    await pressKeys(terminal, '1', '[1: timeline]');
    await pressKeys(terminal, '\x1b[5~', /n3 exited: \\x1b/);
    await pressKeys(terminal, '3', 'live checking stopped');
    await pressKeys(terminal, '2', 'no JSON at all');
    await interruptAndWait(terminal);
    const raw = terminal.rawOutput();
    expect(raw).not.toMatch(/\x1b\]|[\x07\x9b\u202e]/);
    expect(raw.replaceAll(ALLOWED_ESCAPES, '')).not.toContain('\x1b');
  });
});

test('a dashboard error restores the terminal before it is printed', async () => {
  // Make the log a directory, so that reading its tail fails.
  mkdirSync(join(folder, 'nodes', 'n1', 'node.log'), { recursive: true });
  const terminal = showScene('calm');
  await terminal.frame('first operation answered');
  terminal.type('2');
  await terminal.waitForScreen('EISDIR');
  expect(await terminal.whenExited).toBe(1);
  expect(terminal.rawOutput()).toContain('\x1b[?1049l');
});

test('any exception restores the terminal before it is printed', async () => {
  const terminal = showScene('doomed');
  await terminal.frame('first operation answered');
  terminal.type('x');
  await terminal.waitForScreen('this is never caught');
  expect(await terminal.whenExited).toBe(1);
  const raw = terminal.rawOutput();
  expect(raw.indexOf('this is never caught')).toBeGreaterThan(raw.indexOf('\x1b[?1049l'));
  expect(raw).toContain('\x1b[?25h');
  expect(terminal.text()).not.toContain('faultline · staged');
});
