/**
 * Every checker and every extension point must be able to fail in the installed package. Each case runs a correct and
 * a buggy system through both the CLI and the exports.
 */
import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { parse, stringify } from 'yaml';
import { CHECKER_NAMES, type CheckerName } from '../../checkers/catalogue.ts';
import type { RunVerdict } from '../store/verdict.ts';
import { installPackage } from './testing/install.ts';

type Fields = Record<string, unknown>;
type Case = readonly [name: string, check: CheckerName, plan: (isBuggy: boolean) => Fields];

const node = JSON.stringify(process.execPath);

const store =
  (workload: string, more: Fields = {}) =>
  (isBuggy: boolean): Fields => ({
    system: { name: './store.js', bugs: isBuggy ? ['forgets'] : [], options: { workload } },
    host: 'sim',
    workload: { name: workload, clients: 2, rate: '50/s', ...more },
    time: '2s',
  });

/** The shipped plan for a seeded bug, with or without that bug. */
const seeded =
  (path: string, more: Fields = {}) =>
  (isBuggy: boolean): Fields => {
    const plan = parse(
      readFileSync(join(import.meta.dirname, `../../plans/bugs/${path}.yaml`), 'utf8'),
    ) as Fields;
    return {
      ...plan,
      host: 'sim',
      system: { ...(plan['system'] as Fields), ...(!isBuggy && { bugs: [] }) },
      ...more,
    };
  };

const maelstrom =
  (workload: string, bug = 'forgets') =>
  (isBuggy: boolean): Fields => ({
    system: { protocol: 'maelstrom', nodes: 1, command: `${node} maelstrom-node.js ${isBuggy ? bug : ''}` },
    workload: { name: workload, clients: 2, rate: '200/s', opTimeout: '20s' },
    time: '1s',
    settle: isBuggy ? '1s' : '60s',
  });

/** Listed operations do not depend on how many a busy machine completes in a given time. */
const operations = [
  { client: 0, at: '0ms', f: 'put', key: 'k1', value: 'a' },
  { client: 0, at: '10ms', f: 'put', key: 'k1', value: 'b' },
  { client: 0, at: '20ms', f: 'get', key: 'k1' },
];
const program =
  (client: Fields) =>
  (isBuggy: boolean): Fields => ({
    system: {
      nodes: 1,
      command: `${node} http-server.js {ip} ${isBuggy ? 'forgets' : ''}`,
      ports: [8080],
      ready: { port: 8080 },
      client,
    },
    workload: { name: 'kv', clients: 1, keys: 1, opTimeout: '20s', operations },
    time: '3s',
  });

const PROGRAM_CASES: readonly Case[] = [
  [
    'http-mapping',
    'linearizable',
    program({
      http: 8080,
      get: { do: 'GET /{key}', ok: { 200: 'text', 404: null } },
      put: { do: 'PUT /{key}', body: '{value}', ok: 204 },
    }),
  ],
  ['client-module', 'linearizable', program({ module: './client-module.js', operations: ['get', 'put'] })],
  [
    'client-program',
    'linearizable',
    program({ program: `${node} client-program.js`, operations: ['get', 'put'] }),
  ],
];

const CASES: readonly Case[] = [
  ['own-model', 'linearizable', store('./own-model.js')],
  ['own-model-sequential', 'sequential', store('./own-model.js')],
  ['own-workload', 'linearizable', store('./own-workload.js')],
  ['own-check', 'workload', store('./own-check.js')],
  ['own-invariant', 'invariants', store('set')],
  ['linearizable', 'linearizable', store('kv')],
  ['sequential', 'sequential', store('kv', { keys: 1 })],
  ['set', 'set', store('set')],
  ['set-full', 'set-full', store('set')],
  ['total-queue', 'total-queue', store('queue')],
  ['counter', 'counter', store('counter')],
  ['unique-ids', 'unique-ids', store('unique-ids')],
  ['bank', 'bank', store('bank')],
  ['ticks', 'ticks', store('tick')],
  ['watch', 'watch', store('watch', { ops: { put: 2, poll: 1 } })],
  ['lease', 'lease', store('lease', { ops: { release: 1 } })],
  ['log-pattern', 'log-pattern', store('set')],
  ['gfs-regions', 'gfs-regions', seeded('gfs/no-checksum', { time: '20s' })],
  ['record-append', 'record-append', store('gfs-append')],
  ['mapreduce-output', 'mapreduce-output', seeded('mapreduce/unstable-partitioner')],
  ['draws', 'draws', seeded('primary-backup/nondeterminism-not-logged', { time: '6s' })],
  ['transactions', 'transactions', seeded('txn-kv/dirty-reads', { time: '5s' })],
  [
    'durability',
    'durability',
    seeded('txn-kv/answer-before-commit', { settle: '2s', onViolation: 'continue' }),
  ],
  ['echo', 'echo', maelstrom('echo')],
  ['everywhere', 'everywhere', maelstrom('broadcast')],
  ['final-sum', 'final-sum', maelstrom('g-counter')],
  ['logs', 'logs', maelstrom('kafka')],
  ['answers', 'answers', maelstrom('broadcast', 'garbles')],
  ...(process.platform === 'linux' ? PROGRAM_CASES : []),
];

test('every checker has a test case for the installed package', () => {
  expect(new Set(CASES.map(([, check]) => check))).toEqual(new Set(CHECKER_NAMES));
});

describe('in the installed package', { tags: ['deep'] }, () => {
  let project: string;
  const plans: string[] = [];

  beforeAll(async () => {
    project = await installPackage();
    for (const [name, check, plan] of CASES) {
      for (const verdict of ['valid', 'invalid']) {
        const file = `${name}-${verdict}.yaml`;
        const fields = { seed: 1, ...plan(verdict === 'invalid'), checks: [check], require: { okOps: 1 } };
        writeFileSync(
          join(project, file),
          stringify({ ...fields, name: `${name}-${verdict}`, expect: verdict }),
        );
        plans.push(file);
      }
    }
  });
  afterAll(() => rmSync(project, { recursive: true, force: true }));

  const run = (...args: string[]) =>
    execa(process.execPath, args, { cwd: project, reject: false, all: true });

  describe.each([
    ['cli', () => run('node_modules/faultline/dist/harness/cli/main.js', 'run', ...plans, '--out', 'cli')],
    ['runPlan', () => run('run-plans.js', 'runPlan', ...plans)],
  ])('through %s', (out, runAll) => {
    let output: string;
    beforeAll(async () => {
      output = (await runAll()).all.slice(-2000);
    }, 900_000);

    function verdictOf(plan: string): RunVerdict {
      const runs = join(project, out, plan);
      const folder = existsSync(runs) ? readdirSync(runs).find((entry) => entry !== 'latest') : undefined;
      const file = join(runs, folder ?? '', 'verdict.json');
      if (!existsSync(file)) throw new Error(`${plan} has no verdict:\n${output}`);
      return JSON.parse(readFileSync(file, 'utf8')) as RunVerdict;
    }

    test.each(CASES)('%s passes a correct system and rejects a buggy one', (name, check) => {
      const correct = verdictOf(`${name}-valid`);
      expect(
        correct.checks.filter(({ verdict }) => verdict !== 'valid').map(({ summary }) => summary),
      ).toEqual([]);
      const buggy = verdictOf(`${name}-invalid`);
      expect(buggy.checks.map(({ checker, verdict }) => `${checker}: ${verdict}`)).toContain(
        `${check}: invalid`,
      );
      expect(buggy.explanation?.sentences.length).toBeGreaterThan(0);
    });
  });

  test('each matcher accepts a correct history and rejects a wrong one', async () => {
    writeFileSync(
      join(project, 'vitest.config.js'),
      "export default { test: { include: ['matchers.js'], testTimeout: 120_000 } };",
    );
    const { exitCode, all } = await run('node_modules/vitest/vitest.mjs', 'run');
    expect(exitCode, all).toBe(0);
  });
});
