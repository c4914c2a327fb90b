/**
 * The ways into the results, and into a file of known findings, that do not lead through a node's log.
 *
 * @module-tag deep
 */
import { chmodSync, existsSync, globSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execaNode } from 'execa';
import { expect, test } from 'vitest';
import { findExecutable } from '../../platform/os/executables.ts';
import { ATOMIC, ended, PASSED, PLAN, project, storeWith } from '../hosts/javascript/sim/testing/project.ts';

const SECRET = 'Zq81LmXw93Kd7';

const filesWith = (folder: string, text: string): string[] =>
  readdirSync(join(folder, 'results'), { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile() && readFileSync(join(entry.parentPath, entry.name)).includes(text))
    .map(({ name }) => name);

test('a failed assertion stores and shows no secret', async () => {
  const history = [
    { process: 0, type: 'invoke', f: 'write', value: 1 },
    { process: 0, type: 'fail', f: 'write', error: `cannot reach redis://app:${SECRET}@db` },
    { process: 0, type: 'invoke', f: 'read' },
    { process: 0, type: 'ok', f: 'read', value: 1 },
  ];
  const { folder } = project({
    'a.mjs': `await (await import('faultline')).assertLinearizable(${JSON.stringify(history)},\n'register');`,
  });
  const { stderr } = await execaNode('a.mjs', { cwd: folder, reject: false, nodeOptions: [] });

  expect(filesWith(folder, 'cannot reach')).toHaveLength(1);
  expect(filesWith(folder, SECRET)).toEqual([]);
  expect(stderr).toMatch(/not linearizable/);
  expect(stderr).not.toContain(SECRET);
});

test('a Maelstrom node gets the password among its arguments, and the results do not', async () => {
  const { folder, faultline, env } = project({
    'echo.mjs': `#!/usr/bin/env node
      console.error('arguments', process.argv.slice(2), process.argv[3].length);
      for await (const line of (await import('node:readline')).createInterface(process.stdin)) {
        const { src, dest, body } = JSON.parse(line);
        console.log(JSON.stringify({ src: dest, dest: src, body: { ...body, type: body.type + '_ok', in_reply_to: body.msg_id } }));
      }`,
  });
  chmodSync(join(folder, 'echo.mjs'), 0o755);
  env['XDG_CACHE_HOME'] = join(folder, 'cache');
  const options = '-w echo --bin ./echo.mjs --node-count 1 --time-limit 1'.split(' ');

  expect(await faultline('maelstrom', ...options, '--', '--password', SECRET)).toEqual(PASSED);
  expect(filesWith(folder, `'***' ] ${SECRET.length}`)).not.toEqual([]);
  expect(filesWith(folder, SECRET)).toEqual([]);
});

test.for([SECRET, 'sunshine'])('an action gets the password %s, and the results do not', async (secret) => {
  const { folder, run, faultline } = project({
    'server.mjs': `${storeWith(ATOMIC)}
      (await import('node:http')).createServer((request, response) => {
        const password = request.url.slice(1);
        console.log('length', password.length, 'password:', password);
        response.end('changed to ' + password);
      }).listen(9000);`,
    admin: secret,
    'rotate.mjs': `import { readFileSync } from 'node:fs';
      export default ({ nodes, act }) => act('rotate', nodes[0], { password: readFileSync('admin', 'utf8'), reason: 'routine' });`,
    'plan.yaml': `${PLAN}\nnemesis: [{ fault: ./rotate.mjs, every: 1s }]`,
  });
  const actions = "system.actions={ rotate: { http: 'POST :9000/{password}' } }";

  expect(await run(actions, 'system.changesMembers={ rotate: false }')).toEqual(PASSED);
  expect(filesWith(folder, `length ${secret.length}`)).not.toEqual([]);
  expect(filesWith(folder, 'routine')).toContain('history.jsonl');
  expect(filesWith(folder, secret)).toEqual([]);
  expect(await faultline('replay', 'results/latest')).toEqual(ended(0, /identical|same/));
});

test('a known finding has no plain password, and matches with any other', async () => {
  const { folder, explore, env } = project({
    'server.mjs': storeWith(
      "throw new Error('the server has rejected ' + process.env.DB_PASSWORD + ' again');",
    ),
  });
  const search = (...more: string[]) => explore('--seeds=1', '--no-shrink', '--known=known.yaml', ...more);
  env['DB_PASSWORD'] = 'sunshine';
  expect(await search('--update-known')).toEqual(ended(1, /2 findings added/));
  const known = readFileSync(join(folder, 'known.yaml'), 'utf8');

  expect(known).toContain('has rejected *** again');
  expect(known).not.toContain('sunshine');
  for (const set of ['seed=1', 'system.env.DB_PASSWORD=moonlight', 'seed=1']) {
    await search('--update-known', `--set=${set}`);
    expect(readFileSync(join(folder, 'known.yaml'), 'utf8'), set).toBe(known);
    delete env['DB_PASSWORD'];
  }
});

test.runIf(findExecutable('go', process.env['PATH'] ?? ''))(
  'a test program with an embedded .env stays out of the results, and replays without the cache',
  async () => {
    const { folder, faultline, env } = project({
      'go.mod': 'module embedding\n\ngo 1.22\n',
      '.env': `API_TOKEN=${SECRET}\n`,
      'a_test.go': `package a\nimport (_ "embed"; "testing")\n//go:embed .env\nvar settings string\nfunc TestA(t *testing.T) { t.Fatal(len(settings), settings[:1]) }\n`,
    });
    env['GOCACHE'] = process.env['GOCACHE'] ?? join(process.env['HOME']!, '.cache/go-build');
    env['XDG_CACHE_HOME'] = join(folder, 'cache');

    expect(await faultline('go-test', '.', '--seed=1')).toEqual(ended(1, /TestA/));
    expect(filesWith(folder, SECRET)).toEqual([]);
    rmSync(join(folder, 'cache/faultline/programs'), { recursive: true });
    const [seed] = globSync('results/go-test/*/TestA/seed-1', { cwd: folder });
    expect((await faultline('replay', seed!)).output).toMatch(/identical|exact|same/);
  },
);

test('a procedure on sim has files of its own, also in a package and after a wait', async () => {
  const { folder, run } = project({
    'server.mjs': storeWith(ATOMIC),
    'kept.json': 'mine',
    'node_modules/saver/index.js': "exports.save = require('node:fs').writeFileSync;",
    'backup.mjs': `import assert from 'node:assert';
      import fs from 'node:fs';
      import { save } from 'saver';
      fs.writeFileSync('loaded', '');
      export default async ({ nodes, inject, sleep }) => {
        const resume = await inject({ fault: 'pause', target: nodes[0] });
        await fs.promises.appendFile('kept.json', '+');
        await sleep(50);
        await resume();
        save('copy.json', fs.readFileSync('kept.json'));
        assert.match(fs.readFileSync('copy.json', 'utf8'), /^mine\\+/);
      };`,
  });
  writeFileSync(join(folder, 'plan.yaml'), `${PLAN}\nnemesis: [{ fault: ./backup.mjs, every: 500ms }]`);

  expect(await run()).toEqual(PASSED);
  expect(readFileSync(join(folder, 'kept.json'), 'utf8')).toBe('mine');
  expect(['loaded', 'copy.json'].filter((name) => existsSync(join(folder, name)))).toEqual([]);
  expect(readFileSync(join(folder, 'results/latest/history.jsonl'), 'utf8')).toContain('pause');
});
