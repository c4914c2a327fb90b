/** Detects a process that is doing nothing and cannot be waiting for a server. */
import { readdirSync, readFileSync, readlinkSync } from 'node:fs';

/**
 * Whether every thread of the process and its descendants is asleep, and none of them has a TCP or UDP socket. Returns
 * false if /proc does not say.
 */
export function isIdleAndUnconnected(pid: number | undefined): boolean {
  if (pid === undefined) return false;
  try {
    return isIdle(pid, networkSockets(pid));
  } catch {
    return false;
  }
}

function isIdle(pid: number, sockets: ReadonlySet<string>): boolean {
  const isConnected = readdirSync(`/proc/${pid}/fd`).some((fd) =>
    sockets.has(readlinkSync(`/proc/${pid}/fd/${fd}`)),
  );
  return (
    !isConnected &&
    readdirSync(`/proc/${pid}/task`).every((thread) => {
      const read = (file: string): string => readFileSync(`/proc/${pid}/task/${thread}/${file}`, 'utf8');
      const children = read('children').split(' ').filter(Boolean);
      return /^State:\s+S/m.test(read('status')) && children.every((child) => isIdle(Number(child), sockets));
    })
  );
}

/** Returns the TCP and UDP sockets in the process's network namespace, as `socket:[INODE]` like in `/proc/PID/fd`. */
function networkSockets(pid: number): ReadonlySet<string> {
  const tables = readdirSync(`/proc/${pid}/net`).filter((name) => /^(tcp|udp)6?$/.test(name));
  const rows = tables.flatMap((table) => readFileSync(`/proc/${pid}/net/${table}`, 'utf8').split('\n'));
  return new Set(rows.map((row) => `socket:[${row.trim().split(/\s+/)[9]}]`));
}
