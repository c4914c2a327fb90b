/**
 * Finds the other end of a local TCP connection in the kernel's socket tables. Reading a table takes several ms, so the
 * last reading is kept: it covers all connections that were waiting to be accepted, and a backlog cannot keep growing.
 */
import { existsSync, readFileSync } from 'node:fs';
import type { Socket } from 'node:net';

/** How long a reading is reused, in ms. An address pair may belong to another connection later. */
const MAX_SNAPSHOT_AGE_MS = 1000;
/** Java dials IPv4 addresses from IPv6 sockets, which have `::ffff:` before each address. */
const PROC_TABLES = [
  { file: '/proc/net/tcp', prefix: '' },
  { file: '/proc/net/tcp6', prefix: '0000000000000000FFFF0000' },
] as const;

interface TableSnapshot {
  readonly time: number;
  /** Inodes by local and remote address. */
  readonly inodes: ReadonlyMap<string, string>;
}

export class SocketTable {
  readonly #snapshots = new Map<string, TableSnapshot>();

  /** Returns the other end as `/proc/PID/fd` names it, or undefined if its process has closed it. */
  findPeerSocket(socket: Socket): string | undefined {
    return findSocketInode(socket, (file) => {
      const reading = { inodes: readInodes(file), time: performance.now() };
      this.#snapshots.set(file, reading);
      return reading;
    });
  }

  /** Like `findPeerSocket`, but only consults recent readings, which may lack the connection. */
  findCachedPeerSocket(socket: Socket): string | undefined {
    return findSocketInode(socket, (file) => {
      const reading = this.#snapshots.get(file);
      return reading !== undefined && performance.now() - reading.time < MAX_SNAPSHOT_AGE_MS
        ? reading
        : undefined;
    });
  }
}

function findSocketInode(
  socket: Socket,
  read: (file: string) => TableSnapshot | undefined,
): string | undefined {
  const { remoteAddress = '', remotePort = 0, localAddress = '', localPort = 0 } = socket;
  const remoteKey = toKernelAddress(remoteAddress, remotePort);
  const localKey = toKernelAddress(localAddress, localPort);
  for (const { file, prefix } of PROC_TABLES) {
    const inode = read(file)?.inodes.get(`${prefix}${remoteKey} ${prefix}${localKey}`);
    if (inode !== undefined) return inode === '0' ? undefined : `socket:[${inode}]`;
  }
  return undefined;
}

function readInodes(file: string): ReadonlyMap<string, string> {
  const inodes = new Map<string, string>();
  if (!existsSync(file)) return inodes; // The machine has no IPv6.
  for (const line of readFileSync(file, 'latin1').split('\n')) {
    const fields = line.trim().split(/\s+/);
    if (fields[9] !== undefined) inodes.set(`${fields[1]} ${fields[2]}`, fields[9]);
  }
  return inodes;
}

/** `127.0.0.1`, 80 → `0100007F:0050`, on little-endian machines. */
function toKernelAddress(address: string, port: number): string {
  const hex = (number: number, digits: number): string =>
    number.toString(16).toUpperCase().padStart(digits, '0');
  const bytes = address.split('.').map((byte) => hex(Number(byte), 2));
  return `${bytes.reverse().join('')}:${hex(port, 4)}`;
}
