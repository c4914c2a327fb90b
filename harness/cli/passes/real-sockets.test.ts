/**
 * The top level of a module can run outside the simulation, but must not reach a real socket there.
 *
 * @module-tag deep
 */
import { once } from 'node:events';
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { connect, type AddressInfo } from 'node:net';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { execaNode } from 'execa';
import { expect, onTestFinished, test } from 'vitest';
import { temporaryFolder } from '../../../testing/temporary-folder.ts';
import { replaceGlobals } from '../../hosts/javascript/sim/globals/index.ts';
import { withoutRealSockets } from '../../hosts/javascript/sim/sockets/loading.ts';

const root = fileURLToPath(new URL('../../..', import.meta.url));
const folder = temporaryFolder('real-sockets');
mkdirSync(join(folder, 'node_modules'));
symlinkSync(root, join(folder, 'node_modules/faultline'));
writeFileSync(
  join(folder, 'plan.yaml'),
  '{ system: ./system.mjs, seed: 1, time: 1s, workload: { name: kv, rate: 50/s }, explore: { faults: [] } }',
);

writeFileSync(join(folder, 'indirect.mjs'), "import made from './system.mjs'; export default made;");

async function runWith(top: string, command: string, ...options: string[]) {
  let connections = 0;
  const server = createServer((_, response) => response.end()).on('connection', () => connections++);
  onTestFinished(() => void server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  const url = `http://127.0.0.1:${port}`;

  writeFileSync(
    join(folder, 'system.mjs'),
    `import net from 'node:net'; import tls from 'node:tls'; import { defineSystem } from 'faultline';
    const port = ${port}, url = '${url}', data = new Map();
    ${top}
    export default defineSystem({ nodes: 1, node: () => ({ operations: { get: ({ key }) => data.get(key), put: ({ key, value }) => data.set(key, value) } }) });`,
  );
  const { exitCode, all } = await execaNode(
    join(root, 'dist/harness/cli/main.js'),
    [command, 'plan.yaml', ...options],
    { cwd: folder, reject: false, all: true, nodeOptions: [], timeout: 120_000, killSignal: 'SIGKILL' },
  );

  // The server accepts connections in order. Once it has answered this request, it has counted all that the command made.
  await fetch(url);
  return { exitCode, output: all, connections: connections - 1 };
}

test.each([
  'await fetch(url);',
  'await 0; fetch(url);',
  'await 0; net.connect(port);',
  "await 0; net.createServer().listen(0, '127.0.0.1');",
  'await new Promise((resolve) => setTimeout(resolve, 1)); await fetch(url).catch(() => {});',
  'while (!(await fetch(url).catch(() => new Promise((resolve) => setTimeout(resolve, 10)))));',
  'tls.connect(port);',
])('a simulation refuses `%s`', async (top) => {
  const { output, ...result } = await runWith(top, 'run', '--host=sim');

  expect(result, output).toEqual({ exitCode: 254, connections: 0 });
  expect(output).toMatch(/tried to open a real socket.*node's function/s);
});

test('a system that another file defines is refused too', async () => {
  const result = await runWith('await fetch(url);', 'run', '--host=sim', '--set=system.name=./indirect.mjs');

  expect(result).toMatchObject({ exitCode: 254, connections: 0 });
});

test('a search refuses a connection with its line', async () => {
  expect(await runWith('await 0; net.connect(port);', 'explore', '--seeds=1')).toEqual({
    exitCode: 254,
    connections: 0,
    output: expect.stringContaining('real socket (system.mjs:3)'),
  });
});

test('a timer that the top level leaves behind does not keep the command alive, and is a caveat', async () => {
  const top = 'await 0; setInterval(() => {}, 1e6);';

  expect(await runWith(top, 'explore', '--seeds=2', '--jobs=1')).toMatchObject({
    exitCode: 0,
    output: expect.stringContaining('a timer was not simulated'),
    connections: 0,
  });
});

test('such a timer cannot connect later, although other code can', async () => {
  replaceGlobals();
  const server = createServer();
  onTestFinished(() => void server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const open = () => connect((server.address() as AddressInfo).port, '127.0.0.1').destroy();

  const [later] = await withoutRealSockets(async () => [
    new Promise((resolve) => setTimeout(resolve)).then(open),
  ]);

  await expect(later).rejects.toThrow('real socket');
  expect(open).not.toThrow();
});

test('on processes, the top level reaches a real server', async () => {
  const { exitCode, output, connections } = await runWith('await fetch(url);', 'run');

  expect(exitCode, output).toBe(0);
  expect(connections).toBeGreaterThan(0);
});
