/** Loopback ports for tests, which no other test or connection can take in the meantime. */
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { connect, createServer, type AddressInfo } from 'node:net';
import { onTestFinished } from 'vitest';

const HOST = '127.0.0.1';
/** Below the range from which the kernel assigns ports to connections and to listeners on port 0. */
const FIRST_PORT = 21_000;
const LAST_PORT = 26_000;

/** Returns a port for a server that the test starts. Binding the same UDP port reserves it until this process ends. */
export async function freePort(): Promise<number> {
  for (let port = FIRST_PORT; port <= LAST_PORT; port++) {
    const reservation = createSocket('udp4').unref();
    try {
      await once(reservation.bind(port, HOST), 'listening');
      const probe = createServer().listen(port, HOST);
      await once(probe, 'listening');
      await once(probe.close(), 'close');
      return port;
    } catch (error) {
      reservation.close();
      if ((error as NodeJS.ErrnoException).code !== 'EADDRINUSE') throw error;
    }
  }
  throw new Error(`no free port from ${FIRST_PORT} to ${LAST_PORT}`);
}

/** Returns a port that refuses connections. An open connection occupies it until the test ends. */
export async function closedPort(): Promise<number> {
  const server = createServer((accepted) => accepted.on('error', () => undefined).resume()).listen(0, HOST);
  await once(server, 'listening');
  const socket = connect({ host: HOST, port: (server.address() as AddressInfo).port, localAddress: HOST });
  onTestFinished(() => {
    socket.destroy();
    server.close();
  });
  await once(socket, 'connect');
  return socket.localPort!;
}
