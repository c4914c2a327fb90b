/** Lists the listening TCP sockets of a network namespace. */
import { readFile } from 'node:fs/promises';

export interface Listener {
  /** An IPv4 address in dotted form, even if it was mapped to IPv6, or an IPv6 address as 32 hexadecimal digits. */
  readonly host: string;
  readonly port: number;
}

/** The local address and port of a row whose state is LISTEN. */
const LISTENING_ROW = /^ *\d+: ([\dA-F]+):([\dA-F]+) \S+ 0A /gm;
const IPV4_MAPPED = '00000000000000000000ffff';

/** `pid` is a process in the namespace. Rejects if it has ended. */
export async function listenersOf(pid: number): Promise<readonly Listener[]> {
  // A machine without IPv6 has no second table.
  const ipv6 = await readFile(`/proc/${pid}/net/tcp6`, 'latin1').catch(() => '');
  const ipv4 = await readFile(`/proc/${pid}/net/tcp`, 'latin1');

  return [...(ipv4 + ipv6).matchAll(LISTENING_ROW)].map(([, address, port]) => {
    // The kernel prints each word of the address in the machine's byte order.
    const bytes = Buffer.from(address!, 'hex').swap32();
    const digits = bytes.toString('hex');
    const isIpv4 = bytes.length === 4 || digits.startsWith(IPV4_MAPPED);
    return { host: isIpv4 ? bytes.subarray(-4).join('.') : digits, port: parseInt(port!, 16) };
  });
}
