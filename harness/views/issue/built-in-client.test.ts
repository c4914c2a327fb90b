import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { Op } from '../../../history/op.ts';
import { temporaryFolder } from '../../../testing/temporary-folder.ts';
import { canRun } from '../../diagnose/debug/testing/project.ts';
import { readPlan } from '../../judge/recorded-plan.ts';
import { loadPlanSystem } from '../../plan/system/system-of.ts';
import { secretsOf } from '../../secrets/secrets.ts';
import { courseOf } from './course.ts';
import { ScriptWriter } from './script.ts';

const folder = temporaryFolder('issue-built-in');
const FINAL = { process: 'runner', type: 'info', f: 'final-reads' } as const;

async function scriptOf(system: string, workload: string, ...sent: readonly Partial<Op>[]): Promise<string> {
  const file = join(folder, 'plan.yaml');
  const history = join(folder, 'history.jsonl');
  writeFileSync(
    file,
    `system: { ${system} }\nworkload: { name: ${workload}, opTimeout: 1s }\nhost: netns\ntime: 5s\nnemesis: []\n`,
  );
  const read = await readPlan(file);
  if ('problem' in read) throw new Error(read.problem);

  const { plan } = read;
  const ops = sent.flatMap((op): object | object[] =>
    op === FINAL ? op : ['invoke', 'ok'].map((type) => ({ process: 0, type, key: 'k', ...op })),
  );
  writeFileSync(
    history,
    ops.map((op, index) => `${JSON.stringify({ index, time: index, ...op })}\n`).join(''),
  );
  const { lines } = await new ScriptWriter({
    plan,
    system: await loadPlanSystem(plan.system),
    version: '7.2.0',
    secrets: secretsOf(plan),
    course: courseOf(history, []),
    operatorScripts: [],
    statements: [],
    ownScript: undefined,
  }).write();
  return lines.join('\n');
}

const requestsOf = (script: string): readonly string[] =>
  script
    .split('# The steps')[1]!
    .split('\n')
    .slice(1)
    .filter((line) => !/^(echo;|wait$|$)/.test(line));

test('requests of etcd are those of its client, and only final reads ignore `reads`', async () => {
  const script = await scriptOf(
    'name: etcd, options: { reads: serializable }',
    'register',
    { f: 'write', value: 1, node: 'n2' },
    { f: 'read' },
    FINAL,
    { f: 'read' },
  );
  const post = (url: string, body: string): string =>
    `curl "\${options[@]}" -X POST http://${url} -H 'content-type: application/json' --data-raw '${body}'`;
  expect(requestsOf(script)).toEqual([
    post('n2:2379/v3/kv/put', `{"key":"aw==","value":"${btoa('1')}"}`),
    post('n1:2379/v3/kv/range', '{"key":"aw==","serializable":true}'),
    post('n1:2379/v3/kv/range', '{"key":"aw=="}'),
  ]);
  expect(script).not.toContain('BY HAND');
});

test.runIf(canRun('jq'))(
  'an addition in etcd builds on the value and the revision that it reads',
  async () => {
    const lines = requestsOf(await scriptOf('name: etcd', 'counter', { f: 'add', value: 3 }));
    const reply = JSON.stringify({ kvs: [{ key: 'aw==', value: btoa('4'), mod_revision: '9' }] });
    const curl = `curl() { case $* in */range*) echo '${reply}' ;; *) echo "\${@: -1}" ;; esac; }`;
    const output = execFileSync('bash', ['-c', [curl, ...lines].join('\n')], { encoding: 'utf8' });
    expect(JSON.parse(output.split('\n')[1]!)).toMatchObject({
      compare: [{ key: 'aw==', modRevision: '9' }],
      success: [{ requestPut: { key: 'aw==', value: btoa('7') } }],
    });
  },
);

test('WAIT follows a write of Redis on its connection, and the script forms the cluster', async () => {
  const script = await scriptOf(
    'name: redis-cluster, options: { wait: true, sets: list }',
    'set',
    { f: 'add', value: 'a b', node: 'n3' },
    { f: 'read' },
  );
  expect(requestsOf(script)).toEqual([
    String.raw`timeout 20 redis-cli -c -h n3 -p 6379 <<<'lpush k "\"a b\""`,
    "wait 1 900'",
    'timeout 20 redis-cli -c -h n1 -p 6379 lrange k 0 -1',
  ]);
  expect(script).toContain('redis-cli --cluster create 10.9.0.1:6379 10.9.0.2:6379');
  expect(script).not.toContain('BY HAND');
});

test('a write of SeaweedFS asks for fsync, and a final read fetches the files', async () => {
  const script = await scriptOf('name: seaweedfs', 'set', { f: 'add', value: 1 }, FINAL, { f: 'read' });
  expect(requestsOf(script)).toEqual([
    expect.stringContaining(
      "-X PUT http://filer1:8888'/faultline/x6b/x31?fsync=true' -H content-type: --data-raw 1",
    ),
    expect.stringContaining("http://filer1:8888'/faultline/x6b/?limit="),
    expect.stringMatching(/^for path in .*FullPath.* curl /),
  ]);
  expect(script).toMatch(/master1:9333'\/vol\/grow.*\n.*filer1:8888\/ready/);
  expect(script).not.toContain('BY HAND');
});

test('an HTTP mapping also gets the operation as the workload passes it on', async () => {
  const system =
    "command: [server], nodes: 1, client: { http: 80, get: { do: 'GET /{key}', ok: { 200: text, 404: null } }, put: { do: 'PUT /{key}/{value}', ok: 200 }, cas: { do: 'POST /{key}/{old}/{new}', ok: 200, mismatch: 409 } }";
  expect(requestsOf(await scriptOf(system, 'register', { f: 'write', value: 1 }))).toEqual([
    expect.stringMatching(/-X PUT \S+:80\/k\/1/),
  ]);
});

test.for([
  ['name: etcd', 'queue', { f: 'dequeue' }],
  ['name: etcd, options: { auth: true }', 'kv', { f: 'get' }],
  ['name: etcd, options: { requests: all }', 'kv', { f: 'get' }],
  ['name: etcd, options: { requests: past-revision }', 'kv', { f: 'get' }],
  ['name: etcd, options: { requests: leased }', 'kv', { f: 'put', value: 1 }],
  ['name: etcd, options: { requests: transaction }', 'counter', { f: 'add', value: 1 }],
  ['name: redis, options: { commands: all }', 'kv', { f: 'get' }],
  ['name: redis, options: { commands: watch }', 'kv', { f: 'cas', value: [1, 2] }],
] as const)(
  'what no command repeats exactly is left to the reader: %s, %s',
  async ([system, workload, op]) => {
    expect(requestsOf(await scriptOf(system, workload, op))).toEqual([': # BY HAND: send this request']);
  },
);
