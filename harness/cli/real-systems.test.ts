/**
 * Runs each built-in real system without faults: with its defaults, with each value of each option, and with reads on its followers.
 * The rows come from the catalogue, so a new system or option gets its own. `REAL_SYSTEMS='etcd redis'` selects systems, which must
 * then be installed.
 *
 * @module-tag deep
 */
import { globSync, mkdtempSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { execaNode } from 'execa';
import { describe, expect, test } from 'vitest';
import { findExecutable } from '../../platform/os/executables.ts';
import type { OptionSpec, OptionValue } from '../../systems/contract.ts';
import { systems } from '../../systems/index.ts';
import { isProgram, type ProgramSystem } from '../../systems/program.ts';
import { temporaryFolder } from '../../testing/temporary-folder.ts';
import { loadCatalogue, resolvePlan } from '../plan/index.ts';

const root = fileURLToPath(new URL('../..', import.meta.url));
const parent = temporaryFolder('real-systems');
symlinkSync(join(root, 'node_modules'), join(parent, 'node_modules'));
const catalogue = await loadCatalogue();
const selected = process.env['REAL_SYSTEMS']?.split(' ');

/** These run in lockstep, so that the gate can include them. The others take too long there. */
const EXACT_SYSTEMS = /^(etcd|redis.*|postgres|mysql)$/;
/** The first that a plan accepts is used. A stale read is no violation for the first, so it suits the weak modes too. */
const WORKLOADS = [
  { name: 'set' },
  { name: 'queue' },
  { name: 'lock' },
  // No client abandons its lock, so no waiter outlives its lease. etcd 3.4.23 would grant it the lock (etcd's issue 11456).
  { name: 'lease', ops: { renew: 4, release: 3 } },
  { name: 'list-append' },
  { name: 'watch' },
];
/** The catalogue cannot say which texts are valid, nor which numbers suit a server. */
const SAMPLES: { readonly [option: string]: OptionValue } = {
  commands: 'script',
  requests: 'transaction',
  statements: 'all',
  group: 'other',
  'settings of redis': 'maxclients=500',
  'settings of postgres': 'work_mem=2MB',
  settings: 'max-allowed-packet=8M',
  snapshotCount: 10,
  electionTimeout: '2s',
  nodeTimeout: '3s',
  socketTimeout: '4s',
  cancelAfter: '4s',
};

type Options = { readonly [name: string]: OptionValue };

function valuesOf(system: string, name: string, spec: OptionSpec): readonly OptionValue[] {
  const sample = SAMPLES[`${name} of ${system.split('-')[0]}`] ?? SAMPLES[name];
  if (sample !== undefined) return [sample];
  if (spec.kind === 'choice') return spec.values.filter((value) => value !== spec.default);
  if (spec.kind === 'flag') return [!spec.default];
  if (spec.kind === 'text') throw new Error(`the option ${name} of ${system} needs a sample`);
  return [spec.kind === 'duration' ? `${Math.max(spec.min, 10)}ms` : Math.min(spec.default + 1, spec.max)];
}

/** Some options have an effect only with a certain workload, a second node or another option, and a plan is refused without that. */
function* plansFor(system: ProgramSystem, options: Options, client: object | undefined): Generator<object> {
  const others = Object.entries(system.options).flatMap(([name, spec]) =>
    valuesOf(system.name, name, spec).map((value) => ({ [name]: value })),
  );
  const withStandby = system.nodes.default === 1 && system.nodes.max > 1 ? [{ nodes: 2 }] : [];
  for (const other of [{}, ...others])
    for (const size of client && withStandby.length > 0 ? withStandby : [{}, ...withStandby])
      for (const workload of WORKLOADS)
        yield {
          system: { name: system.name, ...size, options: { ...other, ...options }, client },
          workload: { clients: 2, rate: '20/s', opTimeout: '5s', ...workload },
          ...(workload.name === 'list-append' && { isolation: 'read-committed' }),
          ...(EXACT_SYSTEMS.test(system.name) ? { host: 'lockstep', time: '1s' } : { time: '3s' }),
          seed: 1,
        };
}

function firstAccepted(plans: IteratorObject<object>): object | undefined {
  return plans.find(
    (plan) => 'plan' in resolvePlan(JSON.stringify(plan), 'plan.yaml', { set: [] }, catalogue),
  );
}

async function run(plan: object) {
  const cwd = mkdtempSync(join(parent, 'row-'));
  writeFileSync(join(cwd, 'plan.yaml'), JSON.stringify(plan));
  const options = { cwd, all: true, reject: false, nodeOptions: [] } as const;
  const { exitCode, all } = await execaNode(
    join(root, 'dist/harness/cli/main.js'),
    ['run', 'plan.yaml'],
    options,
  );
  return { exitCode, cwd, output: `${JSON.stringify(plan)}\n${all}` };
}

function isInstalled({ program }: ProgramSystem): boolean {
  return program.needs.every(({ name, aliases = [], paths = [] }) =>
    [name, ...aliases].some((one) =>
      findExecutable(one, [process.env['PATH'], ...globSync([...paths])].join(':')),
    ),
  );
}

const programs = (await Promise.all(Object.values(systems).map(async (load) => (await load()).system)))
  .filter(isProgram)
  .filter(({ name }) => selected?.includes(name) ?? true);

test('PostgreSQL refuses reads on followers at `serializable`, which a standby rejects', () => {
  const isAccepted = (isolation: string): boolean => {
    const system = { name: 'postgres', options: { isolation }, client: { get: { to: 'followers' } } };
    return firstAccepted([{ system, workload: 'kv' }].values()) !== undefined;
  };

  expect(['repeatable read', 'serializable'].map(isAccepted)).toEqual([true, false]);
});

for (const system of programs)
  describe.runIf(selected !== undefined || isInstalled(system))(system.name, () => {
    const rows = Object.entries(system.options).flatMap(([name, spec]) =>
      valuesOf(system.name, name, spec).map((value) => ({ [name]: value })),
    );

    test.for([{}, ...rows])('passes with the options %j', async (options) => {
      const plan = firstAccepted(plansFor(system, options, undefined));
      expect(plan).toBeDefined();

      const { exitCode, output } = await run(plan!);
      expect(exitCode, output).toBe(0);
    });

    if (system.nodes.max > 1)
      test('passes with `to: followers`, unless it has none or its client chooses the nodes', async () => {
        const reads = system.operations.includes('read') ? 'read' : 'dequeue';
        const plan = firstAccepted(plansFor(system, {}, { [reads]: { to: 'followers' } }));
        expect(plan === undefined).toBe(system.delivery === undefined || system.name === 'galera');
        if (plan === undefined) return;

        const { exitCode, output } = await run(plan);
        expect(exitCode, output).toBe(0);
      });

    if (system.name === 'mysql')
      test('sends no write to its standby', async () => {
        // Only a run that does not pass keeps the data folders, which have the logs of statements.
        const options = { settings: 'general-log=1 general-log-file=general.log' };
        const plan = { ...firstAccepted(plansFor(system, options, {})), require: { okOps: 100_000 } };
        const { exitCode, output, cwd } = await run(plan);
        const writes = ['n1', 'n2'].map((node) =>
          /Query\s+(insert|update) /.test(
            readFileSync(join(cwd, 'results/latest/nodes', node, 'data/db/general.log'), 'latin1'),
          ),
        );

        expect(exitCode, output).toBe(2);
        expect(writes).toEqual([true, false]);
      });
  });
