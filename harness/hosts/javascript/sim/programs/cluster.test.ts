/**
 * The faults and scenarios of simulated programs that have several nodes.
 *
 * @module-tag deep
 */
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { readHistory } from '../../../../../history/reader.ts';
import { ended, PASSED, PLAN, project } from '../testing/project.ts';

/** The clients only read, and find nothing. */
const planWith = (system = ''): string => `system:
  nodes: 2
  command: node server.cjs {node}
  client: { http: 8080, put: { do: 'POST /{key}', ok: 200 }, get: { do: 'GET /{key}', ok: { 200: null } } }
  ${system}
workload: { name: kv, clients: 4, rate: 20/s, keys: 2, ops: { get: 1 } }
time: 2s
seed: 1`;

const historyOf = (folder: string) => [...readHistory(join(folder, 'results/latest/history.jsonl'))];

/** n1 connects to n2 every 300 ms, and sends it 20,000 bytes. n2 greets it. Both print what each connection has brought them. */
const PEERS = `const net = require('node:net');
require('./serve.cjs').serve({ read() {} });
function exchange(socket, text) {
  let count = 0;
  socket.on('data', (bytes) => (count += bytes.length)).on('error', ({ code }) => console.log(code));
  socket.on('close', () => console.log('received', count));
  if (socket.connecting) socket.on('connect', () => socket.end(text));
  else socket.end(text);
}
if (process.argv[2] === 'n2') net.createServer({ allowHalfOpen: true }, (socket) => exchange(socket, 'hello')).listen(9000);
else setInterval(() => exchange(net.connect(9000, 'n2'), 'x'.repeat(20_000)), 300);`;

describe('a crash at a moment on a connection', () => {
  test.each([
    ['{ after: connect }', 'n2', 0, 20_000],
    ['{ after: accept }', 'n1', 0, 5],
    ['{ during: transfer, bytes: 5000 }', 'n2', 5000, 20_000],
  ])('`%s` leaves %s with %i of %i bytes', async (on, peer, received, whole) => {
    const { run, log, faultline } = project({ 'server.cjs': PEERS, 'plan.yaml': planWith() });

    expect(await run(`nemesis=[{ fault: crash, on: ${on}, for: 0s, every: 1h }]`)).toEqual(PASSED);
    const counts = Array.from(log(peer).matchAll(/received (\d+)/g), ([, count]) => Number(count));

    expect(counts.slice(0, 2)).toEqual([received, whole]);
    expect((await faultline('replay')).output).toContain('identical');
  });
});

test('a pause during a transfer delays the rest, and loses nothing', async () => {
  const { run, log } = project({ 'server.cjs': PEERS, 'plan.yaml': planWith() });

  expect(await run('nemesis=[{ fault: pause, on: { during: transfer }, for: 200ms, every: 1h }]')).toEqual(
    PASSED,
  );
  expect(new Set(log('n2').match(/received \d+/g))).toEqual(new Set(['received 20000']));
});

describe('faults during start-up', () => {
  /** n1 serves only once it has reached n2. `onError` handles a failed attempt. */
  const joining = (
    onError: string,
  ): string => `const start = () => require('./serve.cjs').serve({ read() {} });
    const join = () => fetch('http://n2:8080/k1', { signal: AbortSignal.timeout(100) }).then(start, () => { ${onError} });
    if (process.argv[2] === 'n1') setTimeout(join, 600);
    else start();`;

  test('end before the first operation', async () => {
    const { run, log, folder } = project({
      'server.cjs': joining("console.log('cannot join'); setTimeout(join, 100);"),
      'plan.yaml': `${planWith("prepare: { http: 'GET :8080/k1', on: n1 }")}
startup:
  forming: [{ fault: partition, target: n1, after: 0s, for: 2s, every: 1h }]
  preparing: [{ fault: pause, target: n2, always: true }]`,
    });

    expect(await run()).toEqual(PASSED);
    const history = historyOf(folder);
    const steps = history
      .slice(
        0,
        history.findIndex(({ process }) => typeof process === 'number'),
      )
      .filter(({ type, f }) => type === 'ok' && /\.(start|stop)$/.test(f));

    expect(steps.map(({ f }) => f)).toEqual([
      'partition.start',
      'partition.stop',
      'pause.start',
      'pause.stop',
    ]);
    expect(log()).toContain('cannot join');
  });

  test('do not fail the search of a program that gives up on its peer', async () => {
    const { explore } = project({ 'server.cjs': joining('process.exit(1);'), 'plan.yaml': planWith() });

    expect(
      await explore('--seeds=30', '--no-steer', '--time=300ms', '--set=explore.faults=[partition]'),
    ).toEqual(ended(0, /ran without its startup faults/));
  });
});

test('clients take turns, so that each node is asked throughout the run', async () => {
  const { run, folder } = project({ 'server.cjs': PEERS, 'plan.yaml': planWith() });
  await run();
  const nodes = historyOf(folder).flatMap(({ type, f, node }) => (type === 'ok' && f === 'get' ? node : []));

  for (const id of ['n1', 'n2']) expect(nodes.filter((node) => node === id).length).toBeGreaterThan(15);
});

test('a search finds a follower that only the next write brings up to date', async () => {
  const server = `const isLeader = process.argv[2] === 'n1';
    const values = [];
    let commit = 0;
    require('./serve.cjs').serve({
      status: () => ({ role: isLeader ? 'leader' : 'follower', term: 1, commit }),
      read: (key) => (isLeader ? values.filter(([one]) => one === key).map(([, value]) => value) : []),
      add(key, value) {
        commit = isLeader ? values.push([key, value]) : Math.max(commit, value);
        if (isLeader)
          for (const peer of ['n2', 'n3']) fetch(\`http://\${peer}:8080/commit/\${commit}\`, { method: 'POST' }).catch(() => {});
      },
    });`;
  const status = "status: { http: 'GET :8080/status', role: role, term: term, commit: commit }";
  const plan = PLAN.replace('nodes: 1', `nodes: 3\n  ${status}`)
    .replace('server.mjs', 'server.cjs {node}')
    .replace('http: 8080,', 'http: 8080, to: n1,');
  const { explore } = project({ 'server.cjs': server, 'plan.yaml': plan });

  expect(
    await explore('--seeds=20', '--no-shrink', '--set=explore.faults=[partition]', '--set=calm=idle'),
  ).toEqual(ended(1, /behind while idle/));
});
