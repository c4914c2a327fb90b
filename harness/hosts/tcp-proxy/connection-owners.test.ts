/** Tests the identification of the process at the other end of a TCP connection. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { connect, createServer, type AddressInfo, type Server, type Socket } from 'node:net';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { CLIENTS } from '../../../nemesis/host.ts';
import { ConnectionOwners, FOREIGN_PEER } from './connection-owners.ts';
import { newSecret } from './secret.ts';

let server: Server;
let port: number;
let sockets: Socket[];
beforeEach(async () => {
  sockets = [];
  server = createServer((socket) => sockets.push(socket.on('error', () => undefined)));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  ({ port } = server.address() as AddressInfo);
});
afterEach(() => {
  for (const socket of sockets) socket.destroy();
  server.close();
});

async function acceptConnection(): Promise<Socket> {
  const [socket] = (await once(server, 'connection')) as [Socket];
  return socket;
}

const CONNECT_SCRIPT = 'exec 3<>/dev/tcp/127.0.0.1/$PORT; cat <&3';

/** Runs `script` in a shell that exits when its connection closes. */
const runShell = (script: string, env: NodeJS.ProcessEnv = {}): void =>
  void spawn('bash', ['-c', script], {
    env: { ...process.env, PORT: String(port), ...env },
    stdio: 'ignore',
  });

const isLinux = process.platform === 'linux';

test.runIf(isLinux).each(['127.0.0.1', '::ffff:127.0.0.1'])(
  'a connection from the harness to %s is attributed to the clients',
  async (host) => {
    const acceptedSocket = acceptConnection();
    sockets.push(connect({ host, port }));
    expect(new ConnectionOwners({}).findConnectingEndpoint(await acceptedSocket)).toBe(CLIENTS);
  },
);

test.runIf(isLinux)(
  'a connection is attributed to the node or client whose process opened it, or to neither',
  async () => {
    const mark = newSecret();
    const diallers = new ConnectionOwners({ n1: `OF_NODE=${mark}` });
    const dialled = async (script: string, env?: NodeJS.ProcessEnv): Promise<string | undefined> => {
      const acceptedSocket = acceptConnection();
      runShell(script, env);
      return diallers.findConnectingEndpoint(await acceptedSocket);
    };
    expect(await dialled(CONNECT_SCRIPT, { OF_NODE: mark })).toBe('n1');
    expect(await dialled(CONNECT_SCRIPT)).toBe(CLIENTS);
    // This process connects only after its parent has exited, so it no longer descends from a node or the harness.
    const orphan = `(while kill -0 $$ 2>/dev/null; do sleep 0.01; done; ${CONNECT_SCRIPT}) &`;
    expect(await dialled(orphan)).toBe(FOREIGN_PEER);
  },
);
