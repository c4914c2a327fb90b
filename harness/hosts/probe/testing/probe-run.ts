/** Runs a plan on a probe, a test system whose nodes report what they observe, and reads those reports. */
import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Op } from '../../../../history/op.ts';
import { loadCatalogue, loadPlan, type Plan } from '../../../plan/index.ts';
import { runPlan } from '../../../run/plan/run.ts';
import type { RunOptions } from '../../../run/plan/executor.ts';
import type { SystemKind } from '../../definition.ts';
import { HOST_NAMES, hosts, type HostName } from '../../registry.ts';

/** Set by `.ci/support/machines.sh`, whose machines share this machine's files. */
const SSH_CONFIG = process.env['MACHINES_SSH_CONFIG'];

/** The hosts that start their own nodes. Host `attached` cannot run a probe; see `harness/hosts/programs/attached/attached.test.ts`. */
export const PROBED_HOSTS = HOST_NAMES.filter((name) => hosts[name].runs !== 'running');
export const NODES = ['n1', 'n2', 'n3'];
const fixturePath = (name: string): string => join(import.meta.dirname, '..', 'fixtures', name);

/** One line of a node's report. Times are in ms on a clock that all nodes share. */
export interface Observation {
  readonly node: string;
  readonly kind: string;
  readonly began: number;
  readonly ended: number;
  readonly peer?: string;
  readonly result?: string;
  readonly value?: number;
  readonly text?: string;
  /** The sizes of the node's files at its start. */
  readonly sizes?: { readonly synced: number; readonly unsynced?: number };
  /** Which of the pages and file names that the action `arm` last wrote still exist; see `program.py`. */
  readonly scene?: { readonly pages: string; readonly early: string; readonly late: string };
}

/** Returns the registered hosts that work on this machine. */
export async function availableHosts(): Promise<readonly HostName[]> {
  const availabilities = await Promise.all(HOST_NAMES.map((name) => hosts[name].available?.()));
  return HOST_NAMES.filter(
    (name, index) =>
      availabilities[index]?.available !== false && (!hosts[name].needsMachines || SSH_CONFIG !== undefined),
  );
}

export class ProbeRun {
  readonly folder = mkdtempSync(join(tmpdir(), 'faultline-probe-'));
  readonly host: HostName;
  readonly #parsedFiles = new Map<string, { offset: number; items: unknown[] }>();
  #runFolder = '';

  constructor(host: HostName) {
    this.host = host;
  }

  /** `exits` names a node that exits by itself. */
  async plan(fields: object, exits = 'none'): Promise<Plan> {
    const { host, folder } = this;
    const file = join(folder, 'plan.yaml');
    const writes =
      hosts[host].runs === 'maelstrom'
        ? { name: 'lin-kv', ops: { write: 1 } }
        : { name: 'kv', ops: { put: 1 } };
    const workload = { ...writes, clients: 3, rate: '20/s', opTimeout: '500ms' };
    const machines = hosts[host].needsMachines && {
      machines: ['m1', 'm2', 'm3'],
      ssh: ['ssh', '-F', SSH_CONFIG],
    };
    const system = { ...probeSystemFields(hosts[host].runs, folder, exits), ...machines };
    // Programs write their reports beside the plan.
    const sharing = hosts[host].runs !== 'modules' && { shareFiles: true };
    // The probe stores no data, so the plan selects only a trivial check.
    const plan = {
      name: 'probe',
      host,
      seed: 1,
      system,
      workload,
      checks: ['log-pattern'],
      ...sharing,
      ...fields,
    };
    writeFileSync(file, JSON.stringify(plan));
    const loaded = loadPlan(file, {}, await loadCatalogue([file]));
    if ('problems' in loaded)
      throw new Error(loaded.problems.map(({ path, message }) => `${path}: ${message}`).join('\n'));
    return loaded.plan;
  }

  /** Rejects if the host gave up the run. */
  async run(plan: Plan, options: Pick<RunOptions, 'signal' | 'onEvent' | 'liveControl'>): Promise<void> {
    const { verdict, folder } = await runPlan(plan, {
      ...options,
      resultsFolder: join(this.folder, 'out'),
      reproduce: () => [],
      onEvent: (event) => {
        if (event.kind === 'started') this.#runFolder = event.rawFolder ?? event.folder;
        options.onEvent(event);
      },
    });
    this.#runFolder = folder;
    const abandoned = verdict.checks.find(({ checker }) => checker === this.host);
    if (abandoned !== undefined) throw new Error(abandoned.summary);
  }

  /** Returns the history so far, with Maelstrom's `write` operations renamed to `put`. */
  history(): readonly Op[] {
    return this.#read(join(this.#runFolder, 'history.jsonl'), (op: Op) => [
      op.f === 'write' ? { ...op, f: 'put' } : op,
    ]);
  }

  observations(): readonly Observation[] {
    type Line = Omit<Observation, 'node'>;
    return NODES.flatMap((node) =>
      hosts[this.host].runs === 'modules'
        ? this.#read(
            join(this.#runFolder, 'nodes', node, 'node.log'),
            (line: { event: string; data: Line }) =>
              line.event === 'probe' ? [observationOf(node, line.data)] : [],
          )
        : this.#read(join(this.folder, `${node}.jsonl`), (line: Line) => [observationOf(node, line)]),
    );
  }

  remove(): void {
    rmSync(this.folder, { recursive: true, force: true });
  }

  /** Returns the items of all complete lines of a growing file. Parses each line once. */
  #read<Line, Item>(file: string, itemsOf: (line: Line) => readonly Item[]): readonly Item[] {
    const { offset, items } = this.#parsedFiles.get(file) ?? { offset: 0, items: [] };
    const bytes = existsSync(file) ? readFileSync(file) : Buffer.alloc(0);
    const end = bytes.lastIndexOf('\n') + 1;
    for (const line of bytes.toString('utf8', offset, end).split('\n'))
      if (line !== '') items.push(...itemsOf(JSON.parse(line) as Line));
    this.#parsedFiles.set(file, { offset: end, items });
    return items as Item[];
  }
}

/** Puts `node` first, so that observations share a hidden class in V8. Otherwise the checks scan them slowly. */
function observationOf(node: string, line: Omit<Observation, 'node'>): Observation {
  return { node, ...line };
}

function probeSystemFields(kind: SystemKind, reports: string, exits: string): object {
  const nodes = NODES.length;
  if (kind === 'modules') return { name: fixturePath('system.mjs'), nodes, options: { exits } };
  // A version manager's `python3` is a script that would slow down every restart.
  const python = execFileSync('python3', ['-c', 'import sys; print(sys.executable)'], {
    encoding: 'utf8',
  }).trim();
  if (kind === 'maelstrom')
    return {
      protocol: 'maelstrom',
      nodes,
      names: NODES,
      command: [python, '-S', fixturePath('maelstrom.py'), reports, exits],
    };
  return {
    nodes,
    command: [python, '-S', fixturePath('program.py'), '{node}', '{ip}', '{data}', reports, exits, '{peers}'],
    lists: { peers: { of: 'others', each: '{node}={host}' } },
    ports: [8080, 8081],
    ready: { http: 'GET :8080/ready' },
    marks: { put: 'received put' },
    actions: { wave: { http: 'POST :8080/action/wave' }, arm: { http: 'POST :8080/action/arm' } },
    client: { module: fixturePath('client.mjs'), operations: ['get', 'put', 'cas'] },
  };
}
