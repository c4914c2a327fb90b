/**
 * Runs program plans on the host `sim` through the command line.
 *
 * @module-tag deep
 */
import { appendFileSync, existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { ATOMIC, ended, IN_PLACE, PASSED, PLAN, project, storeWith } from '../testing/project.ts';

// Shrinking stops at a time limit, so its result depends on the machine's load. Only what every such result shows is expected.
test('a plain search finds a write in place, shrinks it, and replays it', async () => {
  const { explore, faultline, folder } = project({ 'server.mjs': storeWith(IN_PLACE) });

  expect(await explore('--seeds=40')).toEqual(ended(1, /shrunk to[^]*end of JSON input/));
  expect((await faultline('replay')).output).toContain('identical');
  expect(existsSync(join(folder, 'db.json'))).toBe(false);
});

test('a node is a main thread in a search too, which simulates it in a worker thread', async () => {
  const top = `import assert from 'node:assert';
import { isMainThread, parentPort, threadId, workerData } from 'node:worker_threads';
assert.deepStrictEqual([isMainThread, threadId, parentPort, workerData], [true, 0, null, null]);`;
  const { explore } = project({ 'server.mjs': storeWith(ATOMIC, top) });

  expect(await explore('--seeds=2')).toEqual(PASSED);
});

test('the explanation of each finding names the call that a crash has interrupted', async () => {
  // The node is restarted only for the final reads, which are then a finding too.
  const plan = `${PLAN.split('workload:')[0]}workload:
  name: set
  operations: [{ at: 0s, client: 0, f: add, key: k1, value: 1 }, { at: 500ms, client: 0, f: add, key: k1, value: 2 }]
schedule: [{ at: 400ms, fault: crash, nodes: [n1], on: { before: write, nth: 2 }, for: 200ms }]
time: 600ms
seed: 1`;
  const { run, folder } = project({ 'server.mjs': storeWith(IN_PLACE), 'plan.yaml': plan });

  expect(await run()).toEqual(ended(1, /end of JSON input/));
  const verdict = JSON.parse(readFileSync(join(folder, 'results/latest/verdict.json'), 'utf8'));

  expect(verdict.findings).toHaveLength(2);
  for (const { explanation } of [verdict, verdict.findings[1]])
    expect(explanation.sentences.join('\n')).toMatch(
      /before write db\.json, inside the call at server\.mjs:5/,
    );
});

describe('data that the project already has', () => {
  const OLD = { 'db.json': '{ "k1": [999999] }' };
  const NAMED = /started with what your project already had in db\.json/;
  const required = storeWith(IN_PLACE).replace(
    /const lists = .*/,
    "const lists = (await import('node:module')).createRequire(import.meta.url)('./db.json');",
  );

  test.each([
    ['overwrites', storeWith(IN_PLACE)],
    ['replaces', storeWith(ATOMIC)],
    ['requires and overwrites', required],
  ])('makes a violation unknown if the node %s it', async (_, server) => {
    const { exitCode, output } = await project({ ...OLD, 'server.mjs': server }).run();

    expect([exitCode, output]).toEqual([2, expect.stringMatching(NAMED)]);
    expect(output).toMatch(/\? set-full .*; but a node started with/);
  });

  test.runIf(process.platform === 'linux' && process.arch === 'x64')(
    'is named on `lockstep` once a run that shares the files has left it there',
    async () => {
      const { faultline } = project({
        'server.mjs': `process.chdir(import.meta.dirname); ${storeWith(ATOMIC)}`,
        'plan.yaml': PLAN.replace('  cwd: .\n', ''),
      });
      const run = (...options: string[]) =>
        faultline('run', 'plan.yaml', '--host=lockstep', '--time=500ms', ...options);

      expect(await run('--share-files')).toEqual(ended(0, /^(?![^]*already had)/));
      expect(await run()).toEqual(ended(1, NAMED));
    },
  );

  test.each(process.platform === 'linux' && process.arch === 'x64' ? ['sim', 'lockstep'] : ['sim'])(
    'is named on `%s` if `files` has put it back',
    async (host) => {
      const { faultline } = project({
        'server.mjs': storeWith(ATOMIC),
        'plan.yaml': `${PLAN.replace('cwd: .', "files: { db.json: '{}', same.conf: x }")}
nemesis: [{ fault: crash, after: 400ms, for: 50ms }]`,
      });
      const { output } = await faultline('run', 'plan.yaml', `--host=${host}`, '--time=800ms');

      expect(output).toMatch(/lost elements.*; but `files` overwrote db\.json/);
      expect(output).not.toContain('same.conf');
    },
  );

  test('does not include a configuration, a log or an empty file', async () => {
    const top = `fs.readFileSync('settings.json'); fs.appendFileSync('app.log', 'up');
      fs.readFileSync('empty'); fs.writeFileSync('empty', 'now');`;
    const files = {
      'settings.json': '{}',
      'app.log': 'old',
      empty: '',
      'server.mjs': storeWith(ATOMIC, top),
    };
    const result = await project(files).run();

    expect(result).toEqual(PASSED);
    expect(result.output).not.toContain('already had');
  });
});

test('the log of a silent program names the line of its `process.exit`', async () => {
  const { run, log } = project({
    'server.mjs': storeWith(ATOMIC, 'setTimeout(() => process.exit(3), 200);'),
  });

  expect((await run('time=500ms')).output).toContain('see nodes/n1/node.log');
  expect(log()).toContain('the process ended at server.mjs:7');
});

test.each([
  ['.env', true],
  ['notes', false],
])('a failed start without `cwd`, beside %s, suggests it: %s', async (name, isSuggested) => {
  const { run } = project({
    [name]: 'A=1',
    'server.mjs': 'process.env.A.trim();',
    'plan.yaml': PLAN.replace('  cwd: .\n', ''),
  });
  const { output } = await run();

  expect(output).toContain('n1 failed to start');
  expect(output.includes('set `cwd: .`')).toBe(isSuggested);
});

test.each(['process.env.A.trim();', "process.loadEnvFile('absent');"])(
  'a failed `npm start` does not suggest `cwd`, since npm sets it: %s',
  async (server) => {
    const { run } = project({
      '.env': 'A=1',
      'package.json': '{ "scripts": { "start": "node server.mjs" } }',
      'server.mjs': server,
      'plan.yaml': PLAN.replace('  cwd: .\n', ''),
    });
    const { output } = await run('system.command=npm start');

    expect(output).toContain('n1 failed to start');
    expect(output).not.toContain('set `cwd: .`');
  },
);

describe("the checks read a program's output", () => {
  test('to quote the exception behind a status 500', async () => {
    const { run } = project({
      'server.mjs': `import http from 'node:http';
        http.createServer((_, response) => { console.error(new Error('cannot load the lists')); response.writeHead(500).end(); }).listen(8080);`,
    });

    expect((await run('settle=1s')).output).toMatch(/as n1 printed it: Error: cannot load the lists/);
  });

  test('to match a pattern at the start of a line, also in a search', async () => {
    const { run, explore } = project({ 'server.mjs': storeWith(ATOMIC, "console.log('panic: no index');") });

    expect(await run('checks=[log-pattern]')).toEqual(ended(1, /panic: no index/));
    expect(await explore('--set=checks=[log-pattern]', '--seeds=1', '--no-shrink')).toEqual(
      ended(1, /panic: no index/),
    );
  });
});

test('a replay names a changed variable that the code reads, and the run stores no value', async () => {
  const server = `if (process.env.NODE_ENV === 'production' && process.env.API_TOKEN) await new Promise((resolve) => setTimeout(resolve, 300));
    await import('./store.mjs');`;
  const { run, faultline, env, folder } = project({ 'server.mjs': server, 'store.mjs': storeWith(ATOMIC) });
  Object.assign(env, { NODE_ENV: 'production', API_TOKEN: 'first', UNREAD: 'a' });
  await run();
  const { variables } = JSON.parse(readFileSync(join(folder, 'results/latest/run.json'), 'utf8'));
  Object.assign(env, { NODE_ENV: 'development', UNREAD: 'b' });

  expect(await faultline('replay')).toEqual(ended(2, /changed since the recording: NODE_ENV$/m));
  expect(variables).toEqual({ API_TOKEN: 'set', NODE_ENV: expect.stringMatching(/^\w\w$/) });
});

test('a replay names a module of the program that has changed', async () => {
  const { run, faultline, folder } = project({ 'server.mjs': storeWith(ATOMIC) });
  await run();
  appendFileSync(
    join(folder, 'serve.cjs'),
    "require('node:fs').writeFileSync('db.json', '{ \"k1\": [-1] }');",
  );

  expect(await faultline('replay')).toEqual(ended(2, /file serve\.cjs: sha256[^]*The program has changed/));
});

test('requests that arrive in the same instant are each traced to their own handler', async () => {
  const server = `import { serve } from './serve.cjs';
    function keep() {}
    function list() { return []; }
    serve({ add: keep, read: list });`;
  // The first two operations open the connections.
  const plan = `${PLAN.split('workload:')[0]}workload:
  name: set
  operations:
    - { at: 0s, client: 0, f: read, key: k1 }
    - { at: 20ms, client: 1, f: read, key: k2 }
    - { at: 50ms, client: 0, f: add, key: k1, value: 1 }
    - { at: 50ms, client: 1, f: read, key: k2 }
sim: { latency: { min: 1ms, max: 1ms } }
time: 100ms
seed: 1`;
  const { output } = await project({ 'server.mjs': server, 'plan.yaml': plan }).run();

  expect(output.replaceAll(/\s+/g, ' ')).toMatch(
    /handled the add \(op \d+\) in [^,]*, which called keep\(\)/,
  );
});

test('a lost write is traced to its own code, and not to that of the write that survived', async () => {
  const server = `import { createServer } from 'node:http';
    import { existsSync, readFileSync, writeFileSync } from 'node:fs';
    let value = existsSync('value') ? readFileSync('value', 'utf8') : '';
    function create(first) { writeFileSync('value', (value = first)); }
    function replace(next) { value = next; }
    createServer(({ method, url }, response) => {
      if (method === 'PUT') (value === '' ? create : replace)(url.slice(1));
      response.end(value);
    }).listen(8080);`;
  const plan = `system:
  nodes: 1
  command: node server.mjs
  client:
    http: 8080
    get: { do: 'GET /', ok: { 200: text } }
    put: { do: 'PUT /{value}', ok: 200 }
workload:
  name: kv
  operations:
    - { at: 0s, client: 0, f: put, key: k1, value: a }
    - { at: 100ms, client: 0, f: put, key: k1, value: b }
nemesis: [{ fault: crash, after: 300ms, for: 100ms, every: 60s }]
time: 1s
host: sim
seed: 1`;
  const { output } = await project({ 'server.mjs': server, 'plan.yaml': plan }).run();

  expect(output.replaceAll(/\s+/g, ' ')).toMatch(
    /lost write .* handled the put [^,]*, which called replace\(\)/,
  );
});

test("a stale read that ran only the server's one handler is traced to the code of a write", async () => {
  const server = `import { createServer } from 'node:http';
    let value;
    function remember(next) { value ??= next; }
    createServer(({ method, url }, response) => {
      if (method === 'PUT') remember(url.slice(1));
      response.end(value);
    }).listen(8080);`;
  const plan = `system:
  nodes: 1
  command: node server.mjs
  client:
    http: 8080
    get: { do: 'GET /', ok: { 200: text } }
    put: { do: 'PUT /{value}', ok: 200 }
workload:
  name: kv
  operations:
    - { at: 0s, client: 0, f: put, key: k1, value: a }
    - { at: 100ms, client: 0, f: put, key: k1, value: b }
    - { at: 200ms, client: 0, f: get, key: k1 }
time: 1s
host: sim
seed: 1`;
  const { output } = await project({ 'server.mjs': server, 'plan.yaml': plan }).run();

  expect(output.replaceAll(/\s+/g, ' ')).toMatch(
    /stale read .* handled the put [^,]*, which called remember\(\)/,
  );
});

test('the path of a request continues after a timer and a call on files, and omits minified code', async () => {
  const server = `import { createServer } from 'node:http';
    import { writeFile } from 'node:fs/promises';
    import { minified } from './bundle.mjs';
    function afterTimer() {}
    function afterFile() { minified(); }
    createServer(async ({ method }, response) => {
      if (method !== 'POST') return response.end('[]');
      await new Promise((resolve) => setTimeout(resolve, 5));
      afterTimer();
      await writeFile('log', 'x');
      afterFile();
      response.end();
    }).listen(8080);`;
  const plan = `${PLAN.split('workload:')[0]}workload:
  name: set
  operations: [{ at: 0s, client: 0, f: add, key: k1, value: 1 }]
time: 100ms
seed: 1`;
  const bundle = `export function minified(a){return ${'a+'.repeat(200)}"${'x'.repeat(20_000)}"}`;
  const { output } = await project({ 'server.mjs': server, 'bundle.mjs': bundle, 'plan.yaml': plan }).run();

  expect(output).not.toContain('minified');
  expect(output.replaceAll(/\s+/g, ' ')).toMatch(/for that add, .*afterTimer\(\) .* and afterFile\(\)/);
});

test("only clients reach a server on localhost by the node's name", async () => {
  const { run, log } = project({
    'server.mjs': `import { createServer } from 'node:http';
      const values = [];
      createServer(({ method, url }, response) =>
        response.end(JSON.stringify(method === 'POST' ? values.push(Number(url.split('/')[2])) : values)),
      ).listen(8080, 'localhost');
      setTimeout(() => fetch('http://n1:8080/').catch(({ cause }) => console.log(cause.code)), 500);`,
  });

  expect(await run('workload.keys=1')).toEqual(PASSED);
  expect(log()).toContain('ECONNREFUSED');
});

test('a search gives the hint for a server that does not serve', async () => {
  const { explore } = project({ 'server.mjs': storeWith(ATOMIC) });

  expect(await explore('--set=system.client.http=81')).toEqual(ended(254, /did not serve[^]*check the port/));
});

test('a server that writes, syncs, renames and syncs the folder passes, and has its coverage', async () => {
  const { explore } = project({ 'server.mjs': storeWith(ATOMIC, 'syncFolder(); function neverCalled() {}') });

  expect(await explore('--seeds=60', '--coverage')).toEqual(
    ended(0, /0 violations[^]*neverCalled:7|neverCalled:7[^]*0 violations/),
  );
});

test('a search is steered, and a pass says what it has not reached', async () => {
  const { explore } = project({ 'server.mjs': storeWith(ATOMIC, 'syncFolder(); function neverCalled() {}') });

  expect(await explore('--seeds=20', '--verbose')).toEqual(
    ended(
      0,
      /by mutator: .*at-file-operation[^]*no write was torn[^]*functions ran in[^]*entered neverCalled:7/,
    ),
  );
});

test('a search says nothing of torn writes if it has torn one', async () => {
  const append = "fs.appendFileSync('journal', 'x'.repeat(9000));";
  const faults =
    'nemesis=[{ fault: power-loss, loses: torn, on: { before: sync }, every: 400ms, for: 10ms }]';
  const { explore } = project({ 'server.mjs': storeWith(append + ATOMIC) });

  expect(await explore('--seeds=3', `--set=${faults}`)).toEqual(
    ended(0, /^(?![^]*was torn)[^]*interrupted: .*sync db\.tmp/),
  );
});

test('a search finds a server that listens before it has read its files', async () => {
  const server = storeWith(ATOMIC).replace(
    /const lists = .*/,
    "let lists = {}; fs.promises.readFile('db.json').then((text) => (lists = JSON.parse(text)), () => {});",
  );

  expect(await project({ 'server.mjs': server }).explore('--seeds=60', '--no-shrink')).toEqual(
    ended(1, /lost element/),
  );
});

const EMPTY_LOG = 'fs.truncateSync("log");';
const REPLACE_SNAPSHOT = 'fs.renameSync("snapshot.tmp", "snapshot");';

test.each([
  ['before', EMPTY_LOG + REPLACE_SNAPSHOT, ended(1, /lost element/)],
  ['after', REPLACE_SNAPSHOT + EMPTY_LOG, PASSED],
])('a search interrupts a rare compaction that empties its log %s the rename', async (_, steps, result) => {
  const server = `import fs from 'node:fs';
import { serve } from './serve.cjs';
const read = (file) => (fs.existsSync(file) ? fs.readFileSync(file, 'utf8').split('\\n').slice(0, -1) : []);
const lines = new Set([...read('snapshot'), ...read('log')]);
serve({
  read: (key) => [...lines].filter((line) => line.startsWith(key + ' ')).map((line) => Number(line.split(' ')[1])),
  add(key, value) {
    fs.appendFileSync('log', key + ' ' + value + '\\n');
    if (lines.add(key + ' ' + value).size % 120 !== 0) return;
    fs.writeFileSync('snapshot.tmp', [...lines, ''].join('\\n'));
    ${steps}
  },
});`;
  const { explore } = project({ 'server.mjs': server });

  expect(await explore('--seeds=20', '--no-shrink', '--set=explore.faults=[crash]')).toEqual(result);
});

test('only a power loss shows a missing sync', async () => {
  const { run } = project({ 'server.mjs': storeWith("fs.writeFileSync('db.json', text)") });

  expect(await run('nemesis=[{ fault: crash, every: 500ms, for: 50ms }]')).toEqual(PASSED);
  expect((await run('nemesis=[{ fault: power-loss, every: 500ms, for: 50ms }]')).exitCode).toBe(1);
});

test("`why` names the program's function that only the failing run entered", async () => {
  const server = storeWith(IN_PLACE).replace(
    /const lists = .*/,
    `function startEmpty() { return {}; }
    const text = fs.existsSync('db.json') ? fs.readFileSync('db.json', 'utf8') : '{}';
    const lists = text === '' ? startEmpty() : JSON.parse(text);`,
  );
  const { run, faultline } = project({ 'server.mjs': server });

  expect(
    await run('nemesis=[{ fault: crash, on: { before: write, nth: 11 }, every: 9s, for: 50ms }]'),
  ).toEqual(ended(1, /lost element/));
  expect((await faultline('why', '--jobs=1')).output).toMatch(/startEmpty +server\.mjs:\d/);
});

test('a process has its arguments, variables, files and main module', async () => {
  const { run, log } = project({
    'main.cjs': `const { argv, env } = process;
      console.log(require.main === module, argv.slice(2).join(), env.NAME, env.FROM_FILE, require(env.DATA + '/settings.json').size);
      import('./server.mjs');`,
    'server.mjs': storeWith(
      ATOMIC,
      'await new Promise((resolve) => setTimeout(resolve, 300)); console.log("up", import.meta.main);',
    ),
    '.env': 'FROM_FILE=yes\nNAME=other',
  });
  const result = await run(
    'system.command=node --env-file=.env main.cjs --id {number}',
    "system.env={ NAME: '{node}', DATA: '{data}' }",
    `system.files={ settings.json: '{ "size": 7 }' }`,
    'system.ready={ log: ^up }',
  );

  expect(result).toEqual(PASSED);
  expect(log()).toMatch(/"true --id,1 n1 yes 7"[^]*"up false"/);
});

test('`npm start` runs its script, after the modules that it preloads', async () => {
  const start = 'MODE=quick node --import ./second.mjs -r ./first.cjs --import tsx server.mjs';
  const { run, log } = project({
    'package.json': JSON.stringify({ version: '1.2.3', scripts: { start } }),
    'first.cjs': "globalThis.order = ['first'];",
    'second.mjs': "order.push(await 'second');",
    'server.mjs': storeWith(
      ATOMIC,
      'console.log(...order, process.env.MODE, process.env.npm_package_version);',
    ),
  });

  expect(await run('system.command=npm start')).toEqual(PASSED);
  expect(log()).toContain('first second quick 1.2.3');
});

test.each([
  ['node server.mjs', 'installed'],
  ['npx tsx server.mjs', 'mapped'],
  ['node --import tsx server.mjs', 'mapped'],
])('with `%s`, JavaScript imports the %s module of a name that `paths` has too', async (command, origin) => {
  const { run, log } = project({
    'tsconfig.json': JSON.stringify({ compilerOptions: { allowJs: true, paths: { config: ['./own.mjs'] } } }),
    'own.mjs': "export default 'mapped';",
    'node_modules/config/index.js': "module.exports = 'installed';",
    'server.mjs': storeWith(ATOMIC, "import origin from 'config'; console.log('origin:', origin);"),
  });

  expect(await run(`system.command=${command}`)).toEqual(PASSED);
  expect(log()).toContain(`origin: ${origin}`);
});

test.each([
  ["process.on('SIGTERM', () => server.close()); process.on('exit', flush);", 0],
  ["process.on('SIGTERM', () => { flush(); process.exit(); });", 0],
  ["process.on('exit', flush);", 1],
])('after `%s`, a shutdown gives exit code %i', async (top, exitCode) => {
  const flush = "const flush = () => fs.writeFileSync('db.json', JSON.stringify(lists));";
  const { run } = project({ 'server.mjs': storeWith('', flush + top) });

  expect(await run('nemesis=[{ fault: shutdown, every: 700ms, for: 50ms }]')).toMatchObject({ exitCode });
});

test('kinds start in order, reach each other, report a status, and have a client module', async () => {
  const { run } = project({
    'server.mjs': storeWith(ATOMIC),
    'front.mjs': `import { serve } from './serve.cjs';
      const ask = async (path, method) => (await fetch(process.env.STORE + path, { method })).json();
      await ask('/k');
      process.on('unhandledRejection', () => {});
      serve({ add: (key, value) => ask(\`/\${key}/\${value}\`, 'POST'), read: (key) => ask(\`/\${key}\`), status: () => ({ role: 'leader' }) });`,
    'client.mjs': `const ask = async (host, path, method) => (await fetch(\`http://\${host}:8080/\${path}\`, { method })).json();
      export const add = async ({ key, value }, { host }) => void (await ask(host, \`\${key}/\${value}\`, 'POST'));
      export const read = ({ key }, { host }) => ask(host, key);`,
    'plan.yaml': `system:
  cwd: .
  kinds:
    store: { command: node server.mjs, ready: { port: 8080 } }
    front: { command: node front.mjs, nodes: 2, after: store, env: { STORE: 'http://store1:8080' }, status: { http: 'GET :8080/status', role: role } }
  client: { module: ./client.mjs, operations: [add, read], to: front }
workload: { name: set, clients: 3, rate: 20/s, keys: 2 }
time: 3s
seed: 1
nemesis: [{ fault: crash, target: leader, every: 700ms, for: 100ms }, { fault: crash, target: store, every: 1s, for: 300ms }]`,
  });

  expect(await run()).toEqual(PASSED);
});

test.each(['', '.then(console.log)'])(
  'a crash from a fetch()%s that is not awaited names its line',
  async (rest) => {
    const top = `setTimeout(function notify() { fetch('http://n1:81/')${rest}; }, 500);`;
    expect(await project({ 'server.mjs': storeWith(ATOMIC, top) }).run()).toEqual(
      ended(1, /thrown in .*notify.* \(server\.mjs:7\)/),
    );
  },
);

test('if every write fails, the caveat blames that and not the workload', async () => {
  const server = `import { createServer } from 'node:http';
    createServer(({ method }, response) => response.writeHead(method === 'POST' ? 500 : 200).end('[]')).listen(8080);`;
  const { output } = await project({ 'server.mjs': server }).run(
    'system.nodes=2',
    "system.client.local={ do: 'GET /{key}', ok: { 200: json } }",
  );
  expect(output).toContain('no write had succeeded');
});

test('a server that cannot start is reported with its output', async () => {
  expect(await project({ 'server.mjs': 'throw new Error("no settings");' }).run()).toEqual(
    ended(254, /n1 failed to start.*no settings/),
  );
  expect(await project({ 'server.mjs': 'console.log("done");' }).run()).toEqual(
    ended(254, /n1 failed to start: it exited with code 0/),
  );
});

describe('what cannot be simulated is refused by name', () => {
  test.each([
    ['system.command=python3 server.py', 'python3'],
    ['system.command=node --inspect server.mjs', '--inspect'],
    ['system.setup=touch marker', 'setup'],
    ['system.ready={ command: touch marker }', 'command'],
    ['system.client={ program: touch marker, operations: [add, read] }', 'client program'],
  ])('%s', async (setting, name) => {
    const { run, folder } = project({ 'server.mjs': storeWith(ATOMIC) });

    expect(await run(setting)).toEqual(ended(254, new RegExp(`${name}[^]*lockstep`)));
    expect(readdirSync(folder)).not.toContain('marker');
  });

  test.each([
    ["new (await import('node:worker_threads')).Worker('./serve.cjs');", 'worker thread'],
    ["(await import('node:cluster')).default.fork();", 'node:cluster'],
    ["fs.watch('.');", 'watch\\(\\)'],
  ])('%s', async (top, name) => {
    const { run } = project({ 'server.mjs': storeWith(ATOMIC, top) });

    expect(await run()).toEqual(ended(254, new RegExp(`${name}.*lockstep.*server\\.mjs:7`)));
  });
});

test("the compiler's helpers for `using` are not cited as the program's code", async () => {
  const server = `import { serve } from './serve.cjs';
    function release() {}
    async function keep() { await using _ = { [Symbol.dispose]: release }; }
    serve({ add: keep, read: () => [] });`;
  const plan = PLAN.replace('server.mjs', 'server.ts');
  const { run, explore } = project({ 'server.ts': server, 'plan.yaml': plan });
  const output = (await run()).output.replaceAll(/\s+/g, ' ');
  expect(output).toContain('release() at server.ts:2');
  expect(output).not.toMatch(/_ts_|\b(next|dispose)\(\)/);

  const search = await explore('--seeds=1', '--no-shrink', '--set=workload.ops={read: 1}');
  expect(search.output).toMatch(/no seed entered.*release/);
  expect(search.output).not.toContain('SuppressedError');
});
