/**
 * Tests the built inspector in a real terminal. Screens are compared with the snapshots in `screens/`.
 *
 * @module-tag deep
 */
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { gzipSync } from 'node:zlib';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import { faultlineIn } from '../../../cli/testing/in-process.ts';
import { Terminal } from '../testing/terminal.ts';
import { staleRead, writeRun } from './fixtures/runs.ts';

const cliPath = fileURLToPath(new URL('../../../../dist/harness/cli/main.js', import.meta.url));
const LATER_RUN = 'results/stale/2026-02-01T120000Z-8';
const EARLIER_RUN = 'results/stale/2026-01-31T235900Z-7';

let folder: string;
beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), 'faultline-inspect-'));
  const logs = {
    n1: [{ time: 1040, event: 'leads', data: { term: 2 } }],
    n3: [
      { time: 900, event: 'leads', data: { term: 1 } },
      { time: 1410, event: 'answered', data: { key: 'x' } },
    ],
  };
  await writeRun(folder, EARLIER_RUN, {
    plan: 'stale',
    seed: 7,
    startedAt: '2026-01-31T23:59:00.000Z',
    history: staleRead('1'),
    logs,
  });
  await writeRun(folder, LATER_RUN, {
    plan: 'stale',
    seed: 8,
    startedAt: '2026-02-01T12:00:00.000Z',
    history: staleRead('2'),
    logs,
  });
  symlinkSync('stale/2026-02-01T120000Z-8', join(folder, 'results', 'latest'));
  mkdirSync(join(folder, 'none'));
  // Put a `faultline` on PATH, so that printed commands use that name.
  mkdirSync(join(folder, 'bin'));
  writeFileSync(join(folder, 'bin', 'faultline'), '');
});
afterAll(() => rmSync(folder, { recursive: true }));

const openTerminals: Terminal[] = [];
afterEach(() => {
  for (const terminal of openTerminals.splice(0)) terminal.close();
});

function startInspector(args: readonly string[] = [], size = { columns: 80, rows: 24 }): Terminal {
  const terminal = new Terminal(process.execPath, [cliPath, 'inspect', ...args], {
    ...size,
    cwd: folder,
    env: { TZ: 'UTC', PATH: `${join(folder, 'bin')}:${process.env['PATH']}` },
  });
  openTerminals.push(terminal);
  return terminal;
}

async function expectSnapshot(screen: string, name: string): Promise<void> {
  const lines = screen.split('\n').map((line) => line.trimEnd());
  await expect(`${lines.join('\n')}\n`).toMatchFileSnapshot(`screens/${name}.txt`);
}

const LEFT = '\x1b[D';
const HOME = '\x1b[H';
const DOWN = '\x1b[B';

test('the inspector navigates from the list of runs to the counterexample, and steps through it', async () => {
  const terminal = startInspector();
  await expectSnapshot(await terminal.frame('* is the latest'), 'runs');
  terminal.type(DOWN);
  await terminal.frame(/▶ .*7$/m);
  terminal.type('\r');
  await expectSnapshot(await terminal.frame('[1: summary]'), 'summary');
  terminal.type('c');
  await expectSnapshot(await terminal.frame('step 2 of 2'), 'counterexample');
  terminal.type(LEFT);
  await expectSnapshot(await terminal.frame('step 1 of 2'), 'counterexample-back');
  terminal.type(HOME);
  await expectSnapshot(await terminal.frame('step 0 of 2'), 'counterexample-start');
  terminal.type('\x1b[C');
  await terminal.frame('step 1 of 2');
  terminal.type('l');
  await expectSnapshot(await terminal.frame('Node logs from'), 'logs');
  terminal.type('\x1b');
  await terminal.frame('step 1 of 2');
  terminal.type('\x1b');
  await terminal.frame('2 runs in results');
  terminal.type('q');
  expect(await terminal.whenExited).toBe(0);
  expect(terminal.rawOutput()).toMatch(/\x1b\[\?25h\x1b\[\?1049l\s*$/);
});

test('the ops view jumps to the violation, applies filters with inline errors, and shows faults', async () => {
  const terminal = startInspector([EARLIER_RUN]);
  await terminal.frame('[1: summary]');
  terminal.type('v');
  await expectSnapshot(await terminal.frame('no valid order allows it'), 'violation');
  terminal.type('\r');
  await expectSnapshot(await terminal.frame('A fault was active'), 'op');
  terminal.type('\x1b');
  await terminal.frame('[2: ops]');
  terminal.type('/key=x tpe=ok');
  await expectSnapshot(await terminal.frame('did you mean type=?'), 'filter-mistake');
  terminal.type(LEFT.repeat(5));
  terminal.type('y');
  await terminal.frame('/ key=x ty▏pe=ok');
  terminal.type('\r');
  await expectSnapshot(await terminal.frame(/that match key=x type=ok *$/m), 'filter');
  terminal.type('3');
  await terminal.frame('[3: faults]');
  terminal.type(DOWN);
  await expectSnapshot(await terminal.frame(/▶ +#2/), 'faults');
  terminal.type('\r');
  await expectSnapshot(await terminal.frame(/that match fault=#2 *$/m), 'fault-ops');
  terminal.type('xg1.4s\r');
  await terminal.frame(/▶✗ +93 /);
  terminal.type('g9s\r');
  await terminal.frame('the history ends earlier, at 2.000 s');
  terminal.type('\x03');
  expect(await terminal.whenExited).toBe(0);
});

test('the inspector compares two runs that are marked in the list or given by an option', async () => {
  const terminal = startInspector();
  await terminal.frame('* is the latest');
  terminal.type('d');
  await terminal.frame('marked');
  terminal.type(DOWN);
  await terminal.frame(/▶ .*7$/m);
  terminal.type('d');
  await expectSnapshot(await terminal.frame('histories'), 'compare');
  const diffTerminal = startInspector([EARLIER_RUN, '--diff', LATER_RUN], { columns: 100, rows: 40 });
  expect(await diffTerminal.frame('histories')).toContain('the first op that differs is 94');
});

test('the inspector checks and steps through a compressed history that another tool recorded', async () => {
  const lines = [
    '{:process 0 :type :invoke :f :write :value 1 :time 1000000}',
    '{:process 0 :type :ok :f :write :value 1 :time 2000000}',
    '{:process 1 :type :invoke :f :write :value 2 :time 3000000}',
    '{:process 2 :type :invoke :f :read :value nil :time 4000000}',
    '{:process 1 :type :ok :f :write :value 2 :time 5000000}',
    '{:process 2 :type :ok :f :read :value 2 :time 6000000}',
    '{:process 0 :type :invoke :f :read :value nil :time 7000000}',
    '{:process 0 :type :ok :f :read :value 1 :time 8000000}',
  ];
  writeFileSync(join(folder, 'history.edn.gz'), gzipSync(`${lines.join('\n')}\n`));
  const terminal = startInspector(['history.edn.gz']);
  expect(await terminal.frame('1 of 8 entries')).toContain('not judged');
  terminal.type('J');
  await terminal.frame('checked: see the summary');
  terminal.type('c');
  await expectSnapshot(await terminal.frame('step 2 of 2'), 'judged-here');
  terminal.type('v');
  await terminal.frame(/▶✗ +6 /);
});

test("the inspector key `y` copies the run's replay command to the clipboard and displays it", async () => {
  const terminal = startInspector([EARLIER_RUN]);
  await terminal.frame('[1: summary]');
  terminal.type('y');
  expect(await terminal.frame('OSC 52')).toContain(`faultline replay ${EARLIER_RUN}`);
  const copied = /\x1b\]52;c;([^\x07]*)\x07/.exec(terminal.rawOutput())?.[1];
  expect(Buffer.from(copied ?? '', 'base64').toString()).toBe(`faultline replay ${EARLIER_RUN}`);
});

test('the inspector redraws to fit when the terminal shrinks or grows', async () => {
  const terminal = startInspector([EARLIER_RUN]);
  await terminal.frame('[1: summary]');
  terminal.type('c');
  await terminal.frame('step 2 of 2');
  terminal.resize(50, 14);
  await expectSnapshot(await terminal.frame('step 2 of 2'), 'small');
  terminal.resize(120, 40);
  await expectSnapshot(await terminal.frame('its result does not fit the current state'), 'large');
});

test('the inspector restores the terminal when a signal ends it', async () => {
  const terminal = startInspector([EARLIER_RUN]);
  await terminal.frame('[1: summary]');
  terminal.signal('SIGTERM');
  expect(await terminal.whenExited).toBe(130);
  expect(terminal.rawOutput()).toMatch(/\x1b\[\?25h\x1b\[\?1049l\s*$/);
});

test('the inspector shows the same information with NO_COLOR', async () => {
  const coloured = startInspector([EARLIER_RUN]);
  const plain = new Terminal(process.execPath, [cliPath, 'inspect', EARLIER_RUN], {
    columns: 80,
    rows: 24,
    cwd: folder,
    env: { TZ: 'UTC', NO_COLOR: '1' },
  });
  openTerminals.push(plain);
  expect(await plain.frame('[1: summary]')).toBe(await coloured.frame('[1: summary]'));
  expect(plain.rawOutput()).not.toMatch(/\x1b\[[\d;]*m/);
});

test('the inspector shows how to create a run if its list of runs is empty', async () => {
  expect(await startInspector(['none']).frame('0 runs in none')).toContain('faultline run PLAN starts one');
});

test('the inspector reports a missing path before it takes over the terminal', async () => {
  const terminal = startInspector(['results/gone']);
  expect(await terminal.whenExited).toBe(254);
  expect(terminal.text()).toContain('no run at results/gone');
  expect(terminal.rawOutput()).not.toContain('\x1b[?1049h');
});

test("the inspector's piped output shows the list, a run, ops and differences, as text and as JSON", async () => {
  const run = (...args: string[]) => faultlineIn(folder, 'inspect', ...args);
  const list = await run();
  expect(list.stdout.split('\n')).toEqual([
    `2026-02-01 12:00:00  ✓ valid, expected invalid  stale seed 8 on sim, 45 operations  ${LATER_RUN}  latest`,
    `2026-01-31 23:59:00  ✗ invalid, as expected  stale seed 7 on sim, 45 operations  stale read  ${EARLIER_RUN}`,
  ]);
  const text = await run(EARLIER_RUN);
  expect(text.stdout).toContain('INVALID, as expected · 45 operations');
  const json = JSON.parse((await run(EARLIER_RUN, '--json')).stdout) as {
    readonly violations: unknown;
    readonly counterexamples: readonly {
      readonly orders: readonly { readonly steps: readonly unknown[] }[];
    }[];
  };
  expect(json.violations).toEqual([93]);
  expect(json.counterexamples[0]!.orders[0]!.steps).toHaveLength(3);
  const ops = await run(EARLIER_RUN, '--key', 'x', '--type', 'ok', '--json');
  expect(
    ops.stdout.split('\n').map((line) => (JSON.parse(line) as { readonly index: number }).index),
  ).toEqual([1, 89, 90, 94]);
  expect(ops.stderr).toBe('4 of 98 entries');
  const diff = JSON.parse((await run(EARLIER_RUN, '--diff', LATER_RUN, '--json')).stdout) as {
    readonly histories: unknown;
  };
  expect(diff.histories).toMatchObject({ kind: 'parts', index: 94 });
  const misspelledRun = await run(EARLIER_RUN, '--type', 'inovke');
  expect([misspelledRun.exitCode, misspelledRun.stderr]).toEqual([
    254,
    'faultline: --type: expected invoke, ok, fail, info: did you mean invoke?\n  type=inovke\n       ^^^^^^',
  ]);
});

test('the inspector gives the reason if no messages were recorded', async () => {
  const runFields = {
    plan: 'stale',
    seed: 9,
    startedAt: '2026-02-02T12:00:00.000Z',
    history: staleRead('1'),
  };
  await writeRun(folder, 'programs/run', { ...runFields, host: 'netns' });
  const inspectMessages = (run: string) => faultlineIn(folder, 'inspect', run, '--messages', '1');
  expect(await inspectMessages('programs/run')).toMatchObject({
    exitCode: 254,
    stderr:
      'faultline: programs/run has no messages: its nodes are external programs, whose protocol Faultline forwards but does not parse',
  });
  expect((await inspectMessages(EARLIER_RUN)).stderr).toContain('its folder has none');
});
