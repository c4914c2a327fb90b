/** Invariants of a real program that prints its status. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { execaNode } from 'execa';
import { expect, onTestFinished, test } from 'vitest';
import { lockstepAvailability } from '../../../hosts/programs/lockstep/support.ts';
import type { RunVerdict } from '../../../store/verdict.ts';

const CLI_PATH = fileURLToPath(new URL('../../../../dist/harness/cli/main.js', import.meta.url));
const SERVER_PATH = fileURLToPath(new URL('../fixtures/elector.py', import.meta.url));
const { available } = await lockstepAvailability();

test.skipIf(!available)(
  "two leaders of one term in a program's log are a violation, but a restart or an incomplete log line is not",
  { tags: ['deep'] },
  async () => {
    const cwd = mkdtempSync(join(tmpdir(), 'faultline-printed-'));
    onTestFinished(() => rmSync(cwd, { recursive: true }));
    const plan = {
      system: {
        command: `python3 ${SERVER_PATH} {ip} {node} n1 n2`,
        status: {
          log: ['role=(?<role>\\w+) term=(?<term>\\d+) commit=(?<commit>\\d+)', '^commit=(?<commit>\\d+)'],
        },
        client: { http: 8080, get: { do: 'GET /{key}', ok: { 404: null } } },
      },
      host: 'lockstep',
      workload: { name: 'kv', ops: { get: 1 }, rate: '20/s', keys: 1 },
      nemesis: [{ fault: 'crash', target: 'leader', after: '1s', every: '9s', for: '200ms' }],
      time: '2s',
      onViolation: 'continue',
      seed: 1,
    };
    writeFileSync(join(cwd, 'plan.yaml'), JSON.stringify(plan));
    const { all } = await execaNode(CLI_PATH, ['run', 'plan.yaml'], { cwd, reject: false, all: true });
    expect(all).toMatch(/n1 printed role leader, term 11.*\n.*n2 printed role leader, term 11/);
    const read = (file: string): string => readFileSync(join(cwd, 'results/latest', file), 'utf8');
    const { findings } = JSON.parse(read('verdict.json')) as RunVerdict;
    expect(findings?.map(({ signature }) => signature)).toEqual(['invariants: one-leader-a-term']);
    expect(read('history.jsonl')).toContain('"incarnation":2');
    const checked = await execaNode(CLI_PATH, ['check', 'results/latest'], { cwd, reject: false });
    expect(checked.stdout).toContain('n1 and n2 both led term 11');

    const starts = ['n1', 'n2', 'n3'].map((node) => Number(/\d+/.exec(read(`nodes/${node}/output.log`))));
    const [first, second, third] = starts.sort((a, b) => a - b);
    expect(Math.min(second! - first!, third! - second!)).toBeGreaterThan(5);
  },
);
