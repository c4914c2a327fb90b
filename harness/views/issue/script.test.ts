import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { Fault } from '../../../checkers/run/faults.ts';
import type { Op } from '../../../history/op.ts';
import { temporaryFolder } from '../../../testing/temporary-folder.ts';
import { readPlan } from '../../judge/recorded-plan.ts';
import { loadPlanSystem } from '../../plan/system/system-of.ts';
import { secretsOf } from '../../secrets/secrets.ts';
import { ScriptWriter } from './script.ts';

const folder = temporaryFolder('issue-script');

/** Each transaction is given as the times of its statements, which are also its op indices. */
async function stepsOf(
  transactions: readonly (readonly number[])[],
  faults: readonly Fault[] = [],
): Promise<string> {
  const file = join(folder, 'plan.yaml');
  writeFileSync(
    file,
    'system: { name: postgres, nodes: 2 }\nworkload: { name: list-append }\nhost: netns\ntime: 5s\nnemesis: []\n',
  );
  const read = await readPlan(file);
  if ('problem' in read) throw new Error(read.problem);
  const { plan } = read;
  const opAt = (index: number, type: Op['type']): Op => ({
    index,
    time: index * 1e6,
    process: 0,
    type,
    f: 'txn',
    value: [],
    node: 'n1',
  });
  const operations = transactions.map((times) => ({
    invocation: opAt(times[0]!, 'invoke'),
    completion: opAt(times.at(-1)!, 'ok'),
  }));
  const statements = transactions.map((times) => ({
    ...({ op: times[0]!, end: times.at(-1)!, type: 'ok', session: [] } as const),
    statements: times.map((sent) => ({ text: `select ${sent}`, sent })),
  }));
  const { lines } = await new ScriptWriter({
    plan,
    system: await loadPlanSystem(plan.system),
    version: '15.0',
    secrets: secretsOf(plan),
    course: { operations, proof: operations, omitted: 0, faults, end: 1e9 },
    operatorScripts: [],
    statements,
    ownScript: undefined,
  }).write();
  return lines.join('\n').split('# The steps')[1]!;
}

test('transactions that overlap get a session each, and their statements keep the recorded order', async () => {
  const steps = await stepsOf([
    [1, 2, 6],
    [3, 4],
  ]);
  expect(steps.match(/^(?:send .*|exec \{\w+\}>&?)/gm)).toEqual([
    'exec {op1}>',
    "send op1 'select 1'",
    "send op1 'select 2'",
    'exec {op3}>',
    "send op3 'select 3'",
    "send op3 'select 4'",
    'exec {op3}>&',
    "send op1 'select 6'",
    'exec {op1}>&',
  ]);
});

test('transactions in sequence are sent whole, and a promotion is a command', async () => {
  const promotion = { name: 'do', description: 'promote on n2', targets: ['n2'], index: 3, from: 3e6 };
  const steps = await stepsOf(
    [
      [1, 2],
      [4, 5],
    ],
    [promotion as unknown as Fault],
  );
  expect(steps).toMatch(/^psql .*\n +select 1;\n +select 2;[^]*^on n2 .*pg_ctl promote[^]*select 4;/m);
  expect(steps).not.toMatch(/send |BY HAND/);
});

test.each([
  [3.5e6, '0.004 s: pause n2'],
  [6e6, '0.003 s to 0.006 s: setting up pause n2'],
])('a fault that takes effect at %d ns precedes a request of 4 ms as "%s"', async (time, title) => {
  const pause = { name: 'pause', description: 'n2', targets: ['n2'], index: 3, from: 3e6, started: { time } };
  const steps = await stepsOf([[4, 5]], [pause as unknown as Fault]);
  expect(steps).toMatch(new RegExp(`== ${title}'[^]*select 4;`));
});
