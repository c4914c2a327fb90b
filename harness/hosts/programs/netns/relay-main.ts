/** A helper process in a node's network namespace. It passes IPv4 connections to a server on ::1, which the kernel cannot do. */
import { once } from 'node:events';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';
import { serveHost } from '../nodes/helper-side.ts';

export interface RelayCalls {
  /** Starts to relay to `port`. Returns the relay's own port on 127.0.0.1, and its process ID. */
  listen(port: number): Promise<{ readonly port: number; readonly pid: number }>;
}

const SOCKET_OPTIONS = { allowHalfOpen: true, noDelay: true };

function relay(client: Socket, port: number): void {
  const server = connect({ host: '::1', port, ...SOCKET_OPTIONS });
  client.pipe(server).pipe(client);
  client.on('error', () => (server.connecting ? server.destroy() : server.resetAndDestroy()));
  server.on('error', ({ code }: NodeJS.ErrnoException) => {
    client.resetAndDestroy();
    // The server is gone. Without the relay, further clients are refused too, and so know that they have sent nothing.
    if (code === 'ECONNREFUSED') client.once('close', () => process.exit());
  });
}

serveHost<RelayCalls>({
  async listen(port) {
    const listener = createServer(SOCKET_OPTIONS, (client) => relay(client, port)).listen(0, '127.0.0.1');
    await once(listener, 'listening');
    return { port: (listener.address() as AddressInfo).port, pid: process.pid };
  },
}).ready();
