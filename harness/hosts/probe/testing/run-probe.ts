/** Runs faults one after another against `probe.py` through the CLI, and collects what the probe saw of each. */
import { execa } from 'execa';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

const CLI = fileURLToPath(new URL('../../../../dist/harness/cli/main.js', import.meta.url));
const PROBE = fileURLToPath(new URL('probe.py', import.meta.url));
const CLIENT = fileURLToPath(new URL('client.mjs', import.meta.url));
const NODES = ['n1', 'n2', 'n3'];
/** In ms: the duration of each fault, and the time before the next one. A restart needs a longer gap. */
const DURATION = 2000;
const GAP = 600;
const RESTART_GAP = 2000;
/** Time after the last fault, in which the probe sees the recovery. */
const TAIL = 3000;
const RESTARTING = ['crash', 'power-loss', 'shutdown', 'flip'];

/** One line of a probe's report. Times are in ms on the machine's monotonic clock. */
export interface Observation {
  readonly node: string;
  readonly kind: string;
  readonly began: number;
  readonly ended: number;
  readonly peer?: string;
  readonly result?: string;
  readonly value?: number;
  readonly text?: string;
  readonly sizes?: { readonly synced: number; readonly unsynced: number };
}

interface Op {
  readonly time: number;
  readonly process: number | string;
  readonly type: string;
  readonly f: string;
  readonly key?: string;
  readonly value?: unknown;
  readonly error?: string;
}

type Select = (node: string, kind: string, peer?: string) => readonly Observation[];

export interface Seen {
  /** Observations that ended before the fault was requested. */
  readonly before: Select;
  /** Observations that began and ended while the fault was certainly active. */
  readonly during: Select;
  /** Observations that ended after the fault was requested. */
  readonly since: Select;
  /** Observations that began after the fault was undone. */
  readonly after: Select;
  /** Completions of the client operations that began and ended while the fault was active. */
  readonly completions: readonly Op[];
  /** The harness's own record of whether the fault took effect. */
  readonly outcome: unknown;
}

export type Entry = { readonly fault: string; readonly [field: string]: unknown };

/** Returns one `Seen` for each entry. */
export async function runProbe(host: string, entries: readonly Entry[]): Promise<readonly Seen[]> {
  const folder = mkdtempSync(join(tmpdir(), 'faultline-probe-'));
  try {
    // A version manager's `python3` is a script that would slow down every restart.
    const { stdout: python } = await execa('python3', ['-c', 'import sys; print(sys.executable)']);
    writeFileSync(join(folder, 'plan.yaml'), JSON.stringify(planOf(host, entries, python, folder)));
    // The probe stores no keys, so the verdict is irrelevant.
    const { all } = await execa(process.execPath, [CLI, 'run', 'plan.yaml', '--out', 'out'], {
      cwd: folder,
      reject: false,
      all: true,
    });
    try {
      const history = readLines<Op>(join(folder, 'out/latest/history.jsonl'));
      const reports = NODES.flatMap((node) => readLines<Observation>(join(folder, `${node}.jsonl`)));
      return entries.map((_, lane) => seenOf(lane, history, reports));
    } catch (cause) {
      throw new Error(`the run is incomplete:\n${all}`, { cause });
    }
  } finally {
    rmSync(folder, { recursive: true });
  }
}

function planOf(host: string, entries: readonly Entry[], python: string, reports: string): object {
  let time = 1500;
  const nemesis = entries.map((entry) => {
    const after = time;
    time += DURATION + (RESTARTING.includes(entry.fault) ? RESTART_GAP : GAP);
    return { ...entry, after: `${after}ms`, for: `${DURATION}ms`, every: '10m' };
  });
  const system = {
    nodes: NODES.length,
    command: [python, '-S', PROBE, '{node}', '{ip}', '{data}', reports, '{peers}'],
    lists: { peers: { of: 'others', each: '{node}={host}' } },
    ports: [8080, 8081],
    ready: { http: 'GET :8080/ready' },
    actions: { wave: { http: 'POST :8080/action/wave' } },
    client: { module: CLIENT, operations: ['get', 'put', 'cas'] },
  };
  const workload = { name: 'kv', clients: 3, rate: '20/s', opTimeout: '500ms', ops: { put: 1 } };
  return { name: 'probe', host, system, workload, nemesis, time: `${time + TAIL}ms` };
}

function readLines<T>(file: string): readonly T[] {
  const lines = readFileSync(file, 'utf8').trimEnd().split('\n');
  return lines.map((line) => JSON.parse(line) as T);
}

/** Bounds the monotonic time of the history's zero: a probe sees each put between its invocation and completion. */
function originOf(history: readonly Op[], reports: readonly Observation[]): { min: number; max: number } {
  const puts = new Map(reports.filter(({ kind }) => kind === 'put').map(({ text, ended }) => [text, ended]));
  const offsets = (type: string): number[] =>
    history.flatMap((op) => {
      const seen = op.f === 'put' && op.type === type ? puts.get(`${op.key}=${String(op.value)}`) : undefined;
      return seen === undefined ? [] : [seen - op.time / 1e6];
    });
  return { min: Math.max(...offsets('ok')), max: Math.min(...offsets('invoke')) };
}

function seenOf(lane: number, history: readonly Op[], reports: readonly Observation[]): Seen {
  const [requested, started, stopping, stopped] = history.filter((op) => op.process === `nemesis-${lane}`);
  if (!requested || !started || !stopping || !stopped) throw new Error(`fault ${lane} did not run`);
  const origin = originOf(history, reports);
  const earliest = (op: Op): number => origin.min + op.time / 1e6;
  const latest = (op: Op): number => origin.max + op.time / 1e6;
  const select =
    (isInTime: (seen: Observation) => boolean): Select =>
    (node, kind, peer) =>
      reports.filter(
        (seen) => seen.node === node && seen.kind === kind && seen.peer === peer && isInTime(seen),
      );
  const puts = history.filter(({ f, time }) => f === 'put' && time > started.time && time < stopping.time);
  const completions = puts
    .filter(({ type }) => type === 'invoke')
    .flatMap((op) => puts.find(({ process, time }) => process === op.process && time > op.time) ?? []);
  return {
    before: select(({ ended }) => ended < earliest(requested)),
    during: select(({ began, ended }) => began > latest(started) && ended < earliest(stopping)),
    since: select(({ ended }) => ended > earliest(requested)),
    after: select(({ began }) => began > latest(stopped)),
    completions,
    outcome: stopped.value,
  };
}
