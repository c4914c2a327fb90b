/** Loopback addresses. */

/** On Linux all of 127.0.0.0/8 is local, so each node of each harness gets its own address. */
export function loopbackAddress(index: number): string {
  if (process.platform !== 'linux') return '127.0.0.1';
  return `127.${1 + (process.pid % 250)}.${Math.floor(process.pid / 250) % 250}.${1 + (index % 250)}`;
}
