/** From the failure of a simulation to the user's line: the explanation, `debug` and coverage. */
import { once } from 'node:events';
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { execaNode } from 'execa';
import { expect, onTestFinished, test } from 'vitest';
import WebSocket from 'ws';
import { temporaryFolder } from '../../../../testing/temporary-folder.ts';

const root = fileURLToPath(new URL('../../../..', import.meta.url));
const folder = temporaryFolder('source');
const SOURCE = `import { defineSystem, Refused } from 'faultline';
interface Data {
  [key: string]: string;
}
export default defineSystem({
  nodes: 2,
  bugs: { stale: 'x', refuses: 'x', rewinds: 'x', throws: 'x' },
  node({ id, bugs, call }) {
    const data: Data = {};
    let term = 1;
    const read = (key: string) => data[key];
    const write = (key: string, value: string) => void (data[key] = value);
    function rewind() { // declared
      term -= 2; // rewinds
    }
    setInterval(function tick() {
      term++;
      if (term === 4 && bugs.includes('rewinds')) rewind();
      if (term === 4 && bugs.includes('throws'))
        throw new Error('tick'); // throws
    }, 100);
    return {
      calls: { read, write },
      status: () => ({ role: id === 'n1' ? 'leader' : 'follower', term, commit: 1 }),
      operations: {
        async get({ key }) {
          if (id === 'n2' && bugs.includes('refuses')) throw new Refused('not the leader'); // begins
          const value = await call('n1', read, key);
          if (bugs.includes('stale'))
            return 'wrong'; // stale
          return value; // right
        },
        put: ({ key, value }) => call('n1', write, key, value),
      },
    };
  },
});
`;
const lineOf = (comment: string) =>
  SOURCE.split('\n').findIndex((line) => line.endsWith(`// ${comment}`)) + 1;

mkdirSync(join(folder, 'node_modules'));
symlinkSync(root, join(folder, 'node_modules/faultline'));
writeFileSync(join(folder, 'store.ts'), SOURCE);
writeFileSync(
  join(folder, 'plan.yaml'),
  '{ system: ./store.ts, host: sim, seed: 1, time: 1s, workload: { name: kv, clients: 2, rate: 30/s }, explore: { faults: [] } }',
);

const faultline = (...args: string[]) =>
  execaNode(join(root, 'dist/harness/cli/main.js'), args, { cwd: folder, reject: false, nodeOptions: [] });

async function explain(bugs: string, ...options: string[]): Promise<string> {
  await faultline('run', 'plan.yaml', `--set=system.bugs=[${bugs}]`, ...options);
  return JSON.parse(
    readFileSync(join(folder, 'results/latest/verdict.json'), 'utf8'),
  ).explanation.sentences.join('\n');
}

/** Attaches as an editor does, and resumes after each stop. */
async function debug(...options: string[]) {
  const child = faultline('debug', '--listen=0', ...options);
  onTestFinished(() => void child.kill('SIGKILL'));
  const stops: unknown[] = [];
  const sources: string[] = [];
  for await (const line of child.iterable({ from: 'stderr' })) {
    const url = /listening on (ws:\/\/127\.0\.0\.1:\S+)/.exec(line)?.[1];
    if (url === undefined) continue;
    const socket = new WebSocket(url);
    const send = (method: string) => socket.send(JSON.stringify({ id: 1, method }));
    socket.on('message', (data: Buffer) => {
      const { method, params } = JSON.parse(data.toString());
      if (params?.url?.endsWith('store.ts'))
        sources.push(JSON.parse(atob(params.sourceMapURL.split(',')[1])).sourcesContent[0]);
      // Node.js loses this request if it arrives before the wait has begun.
      if (method === 'NodeRuntime.waitingForDebugger') send('Runtime.runIfWaitingForDebugger');
      if (method !== 'Debugger.paused') return;
      stops.push([params.callFrames[0].functionName, params.callFrames[0].location.lineNumber + 1]);
      send('Debugger.resume');
    });
    await once(socket, 'open');
    ['Runtime.enable', 'Debugger.enable', 'NodeRuntime.enable'].forEach(send);
  }
  const { exitCode, stderr } = await child;
  expect([exitCode, sources[0]], stderr).toEqual([0, SOURCE]);
  return stops;
}

test('a wrong answer leads to its return, and the debugger to its function', { tags: ['deep'] }, async () => {
  const text = await explain('stale');

  expect(text).toContain(`in get() at store.ts:${lineOf('stale')}; for that get`);
  expect(text).not.toContain('refused');
  expect(await debug()).toEqual([['get', lineOf('begins')]]);
});

test('an earlier refusal is named', { tags: ['deep'] }, async () => {
  const texts = [];
  for (const seed of [1, 2, 3]) texts.push(await explain('stale, refuses', `--seed=${seed}`));

  expect(texts.join()).toMatch(/n1 answered the get .*\nIt was first refused by n2 \(not the leader\)/);
});

test('a broken invariant leads to the assignment', { tags: ['deep'] }, async () => {
  expect(await explain('rewinds')).toMatch(
    new RegExp(`ran tick\\(\\).*term in rewind\\(\\) at store.ts:${lineOf('rewinds')}\\.`, 's'),
  );
  expect(await debug()).toEqual([['tick', expect.any(Number)]]);
});

test(
  'the debugger stops at the exception that ended a node, or at a given time',
  { tags: ['deep'] },
  async () => {
    await explain('throws');

    expect(await debug()).toEqual([['tick', lineOf('throws')]]);
    expect(await debug('--at=100ms', '--node=n2')).toEqual([['tick', expect.any(Number)]]);
    expect((await faultline('debug', '--step=1')).stderr).toContain('--step does not apply');
  },
);

test('coverage lists what never ran, and does not change the search', { tags: ['deep'] }, async () => {
  const search = async (...options: string[]) =>
    JSON.parse((await faultline('explore', 'plan.yaml', '--seeds=8', '--json', ...options)).stdout);
  const plain = await search();
  const { code, tally } = await search('--coverage');
  const lcov = readFileSync(join(folder, code.folder, 'lcov.info'), 'utf8');

  expect([plain.code, plain.tally]).toEqual([undefined, tally]);
  expect(code.packages[0].neverEntered).toEqual([`rewind:${lineOf('declared')}`]);
  expect(lcov.match(/^DA:\d+,0/gm)).toEqual(
    ['declared', 'rewinds', 'throws', 'stale'].map((comment) => `DA:${lineOf(comment)},0`),
  );
  expect(lcov).toContain(`DA:${lineOf('right')},1`);
});
