/** Tests the dashboard of runs with real nodes, by sending keys to a pseudo-terminal. */
import { mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { execa } from 'execa';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { isClientOp, type Op } from '../../../../history/op.ts';
import { pidsWithArgument } from '../../../../platform/os/testing/proc.ts';
import { loadCatalogue } from '../../../plan/index.ts';
import { resolvePlan } from '../../../plan/resolve.ts';
import { runVerdictSchema, type RunVerdict } from '../../../store/verdict.ts';
import { Terminal } from '../../../views/tui/testing/terminal.ts';
import { canShowDashboard } from '../../../views/terminal/run/run-view.ts';

const cliPath = fileURLToPath(new URL('../../../../dist/harness/cli/main.js', import.meta.url));
const plansFolder = fileURLToPath(new URL('../../../../plans/', import.meta.url));

const BUGGY_PLAN_PATH = join(plansFolder, 'bugs/raft-kv/stale-read.yaml');
/** The run ends at the violation, however long the machine takes to produce it. */
const UNTIL_VIOLATION_ARGS = [BUGGY_PLAN_PATH, '--time', '10m'];

const PLAN = `
name: small
system: { name: raft-kv, nodes: 3 }
workload: { name: kv, clients: 5, rate: 200/s, keys: 3 }
nemesis:
  - { fault: partition, shape: one, target: n1, mode: reset, every: 600s, for: 4s, after: 1s }
time: 120s
seed: 5
require: { okOps: 20 }
`;

let folder: string;
const openTerminals: Terminal[] = [];
beforeEach(() => {
  folder = realpathSync(mkdtempSync(join(tmpdir(), 'faultline-view-')));
  writeFileSync(join(folder, 'small.yaml'), PLAN);
});
afterEach(() => {
  for (const terminal of openTerminals.splice(0)) terminal.close();
  rmSync(folder, { recursive: true });
});

function faultline(...args: string[]): Terminal {
  const terminal = new Terminal(
    process.execPath,
    [cliPath, 'run', ...args, '--out', join(folder, 'results')],
    {
      columns: 80,
      rows: 24,
      cwd: folder,
    },
  );
  openTerminals.push(terminal);
  return terminal;
}

const latestRunPath = (name: string): string => join(folder, 'results', 'latest', name);
const verdictOf = (): RunVerdict =>
  runVerdictSchema.parse(JSON.parse(readFileSync(latestRunPath('verdict.json'), 'utf8')));

function readLatestHistory(): Op[] {
  const lines = readFileSync(latestRunPath('history.jsonl'), 'utf8').split('\n');
  return lines.slice(0, -1).map((line) => JSON.parse(line) as Op);
}

/** Returns the links that the dashboard's matrix shows as cut, such as `n1→n2`. */
function cutLinks(screen: string): readonly string[] {
  const lines = screen.split('\n');
  const head = lines.find((line) => / node .*→/.test(line));
  if (head === undefined) return [];
  const at = head.indexOf('→');
  const ends = head
    .slice(at + 1)
    .trim()
    .split(/\s+/);
  const rows = lines.slice(lines.indexOf(head) + 1, lines.indexOf(head) + 1 + ends.length);
  return rows.flatMap((row, from) =>
    ends.flatMap((end, to) => (row[at + 6 + 3 * to] === '✗' ? [`${ends[from]}→${end}`] : [])),
  );
}

test(
  'faults injected from the dashboard are recorded as shown, and the verdict is valid',
  { tags: ['deep'] },
  async () => {
    const terminal = faultline('small.yaml');
    const cut = await terminal.frame((screen) => cutLinks(screen).length > 0);
    expect(cut).toMatch(/○ n1 +isolated/);
    await terminal.waitForScreen(
      (screen) => screen.includes('▲ partition over') && cutLinks(screen).length === 0,
    );

    terminal.type('p');
    await terminal.waitForScreen('‖ workload paused');
    // Wait until the pause has lasted long enough to appear in the chart.
    await terminal.waitForScreen(/^ (ok\/s| top) .*·/m);
    terminal.type('p');
    await terminal.waitForScreen('workload resumed');

    terminal.type('f');
    await terminal.waitForScreen('Start a fault by hand');
    terminal.type('2');
    await terminal.waitForScreen('─ pause: stop processes');
    terminal.type('3');
    await terminal.waitForScreen(/‖ n2 +paused/);
    terminal.type('h');
    await terminal.waitForScreen('▲ pause by hand over');
    await terminal.waitForScreen(/[●◐] n2 +up/);

    terminal.type('e');
    await terminal.waitForScreen('end the run now');
    terminal.type('y');
    await terminal.waitForScreen('to reproduce');
    expect(await terminal.whenExited, terminal.text()).toBe(0);

    const ops = readLatestHistory();
    const started = ops.find(({ f, type }) => f === 'partition.start' && type === 'ok')!;
    expect(cutLinks(cut)).toEqual([...(started.value as { links: string[] }).links].sort());
    const marks = ops.filter(({ process }) => process === 'runner').map(({ f }) => f);
    expect(marks).toEqual([
      'workload.paused',
      'workload.resumed',
      'ended-early',
      'final-reads',
      'final-write',
    ]);
    const [paused, resumed] = ops.filter(({ f }) => f.startsWith('workload.')).map(({ index }) => index);
    const invoked = ops.slice(paused, resumed).filter((op) => isClientOp(op) && op.type === 'invoke');
    expect(invoked).toEqual([]);
    expect(ops.slice(resumed).filter((op) => op.type === 'ok' && isClientOp(op)).length).toBeGreaterThan(0);

    const verdict = verdictOf();
    expect(verdict).toMatchObject({ verdict: 'valid', interrupted: false });
    const summaries = verdict.checks.map(({ summary }) => summary).join('\n');
    expect(summaries).toMatch(/the workload was paused for \d+\.\d s; ended early, at \d+\.\d s/);
    expect(summaries).toContain('all 3 final reads answered');
    const schedule = JSON.parse(readFileSync(latestRunPath('schedule.json'), 'utf8')) as { lane: unknown }[];
    expect(schedule.map(({ lane }) => lane)).toEqual([0, 'hand']);
    expect(pidsWithArgument(folder)).toEqual([]);

    // Replay in virtual time, where the plan's two minutes pass quickly.
    const replayArgs = ['replay', latestRunPath(''), '--host', 'sim', '--out', join(folder, 'again')];
    await execa(process.execPath, [cliPath, ...replayArgs], { cwd: folder, reject: false });
    const replayed = readFileSync(join(folder, 'again', 'latest', 'history.jsonl'), 'utf8');
    expect(replayed).toMatch(/"process":"nemesis-hand","type":"ok","f":"pause.start","value":\{"about":"n2"/);
  },
);

test(
  'the dashboard shows a violation with its explanation, and the user continues or stops the run',
  { tags: ['deep'] },
  async () => {
    const terminal = faultline(...UNTIL_VIOLATION_ARGS);
    const found = await terminal.waitForScreen(/the run ends in \d+ s/);
    expect(found).toContain('✗ VIOLATION');
    expect(found).toMatch(/violation on key "k\d": no valid order allows get k\d → /);
    terminal.type('c');
    await terminal.waitForScreen('the run continues; e ends it');
    // Every form of the explanation begins by saying which process read which value.
    await terminal.waitForScreen(/key "k\d": process \d+ read /);
    const before = readLatestHistory().length;
    await terminal.waitForScreen(() => readLatestHistory().length > before + 1000);
    terminal.type('e');
    await terminal.waitForScreen('end the run now');
    terminal.type('y');
    await terminal.waitForScreen('to run again');
    expect(await terminal.whenExited, terminal.text()).toBe(0);
    expect(verdictOf()).toMatchObject({ verdict: 'invalid', met: true, seen: { checker: 'linearizable' } });
  },
);

test(
  "with several plans, the dashboard shows the plan's number, never waits for input, and keeps every verdict on screen",
  { tags: ['deep'] },
  async () => {
    const terminal = faultline(BUGGY_PLAN_PATH, ...UNTIL_VIOLATION_ARGS);
    await terminal.waitForScreen('plan 1 of 2');
    await terminal.waitForScreen('plan 2 of 2');
    await terminal.waitForScreen('2 of 2 as expected');
    expect(await terminal.whenExited, terminal.text()).toBe(0);
    expect(terminal.rawOutput().split('INVALID').length - 1).toBeGreaterThanOrEqual(2);
    expect(terminal.rawOutput().split('\x1b[?1049l')).toHaveLength(3);
  },
);

test(
  'the dashboard key `i` stops the run, opens the inspector, and then prints the command that reopens it',
  { tags: ['deep'] },
  async () => {
    const terminal = faultline(...UNTIL_VIOLATION_ARGS);
    await terminal.waitForScreen(/the run ends in \d+ s/);
    terminal.type('i');
    await terminal.frame(/✗ invalid bug-stale-read[^]*q quit/);
    terminal.type('q');
    expect(await terminal.whenExited, terminal.text()).toBe(0);
    // Remove the newlines, because the terminal wraps long lines.
    expect(terminal.text().replaceAll('\n', '')).toMatch(/(main\.js|faultline) inspect .*bug-stale-read/);
  },
);

describe.runIf(process.platform === 'linux')('ctrl-c', () => {
  test(
    'Ctrl-C aborts at once, even with paused nodes, cleans up and restores the terminal',
    { tags: ['deep'] },
    async () => {
      const terminal = faultline(
        'small.yaml',
        '--set',
        'nemesis=[{fault: pause, target: all, every: 60s, for: 50s, after: 1s}]',
      );
      await terminal.waitForScreen(/‖ n3 +paused/);
      terminal.type('\x03');
      await terminal.waitForScreen('to reproduce');
      expect(await terminal.whenExited).toBe(130);
      expect(pidsWithArgument(folder)).toEqual([]);
      expect(terminal.rawOutput()).toMatch(/\x1b\[\?25h[^]*UNKNOWN/);
      expect(verdictOf()).toMatchObject({ verdict: 'unknown', interrupted: true });
    },
  );
});

test('a run prints plain lines instead of the dashboard on request', { tags: ['deep'] }, async () => {
  const terminal = faultline('small.yaml', '--plain', '--time', '2s');
  await terminal.waitForScreen('first operation answered');
  terminal.type('\x03');
  await terminal.whenExited;
  expect(terminal.rawOutput()).not.toContain('\x1b[?1049h');
});

describe('the dashboard needs an interactive terminal and a real-time run', async () => {
  const catalogue = await loadCatalogue();
  const planOn = (host: string) => {
    const resolved = resolvePlan(PLAN, 'small.yaml', { host, set: [] }, catalogue);
    if ('plan' in resolved) return resolved.plan;
    throw new Error(JSON.stringify(resolved.problems));
  };
  const tty = { isTTY: true };
  test.each([
    ['input and output are terminals', true, 'process', { stdin: tty, stdout: tty, env: { TERM: 'xterm' } }],
    ['CI is set to false', true, 'process', { stdin: tty, stdout: tty, env: { CI: 'false' } }],
    ['output to a file', false, 'process', { stdin: tty, stdout: {}, env: {} }],
    ['input is not a terminal', false, 'process', { stdin: {}, stdout: tty, env: {} }],
    ['CI', false, 'process', { stdin: tty, stdout: tty, env: { CI: 'true' } }],
    ['a dumb terminal', false, 'process', { stdin: tty, stdout: tty, env: { TERM: 'dumb' } }],
    ['a simulation', false, 'sim', { stdin: tty, stdout: tty, env: {} }],
  ])(
    'the dashboard is used only on an interactive terminal in real time (%s: %s)',
    (_, expected, host, terminal) => expect(canShowDashboard(planOn(host), terminal)).toBe(expected),
  );
});
