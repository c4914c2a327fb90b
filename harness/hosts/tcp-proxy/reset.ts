/**
 * Resets a connection, so that the other end sees ECONNRESET instead of an orderly close.
 *
 * A socket that is still sending its FIN is destroyed instead. libuv refuses to reset a socket that is shutting down,
 * Node then wrongly considers the handle closed, and a thread holding such a handle spins forever when terminated.
 */
import type { Socket } from 'node:net';

export function resetSocket(socket: Socket): void {
  if (socket.writableEnded && !socket.writableFinished) socket.destroy();
  else socket.resetAndDestroy();
}
