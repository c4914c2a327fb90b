/** Internet addresses with a port, and their encoding as `sockaddr_in` and `sockaddr_in6`. */

export const AF_UNIX = 1;
export const AF_INET = 2;
export const AF_INET6 = 10;
export const ANY_IPV4 = '0.0.0.0';
export const LOOPBACK_IPV4 = '127.0.0.1';
export const ANY_IPV6 = '0'.repeat(32);
export const LOOPBACK_IPV6 = '1'.padStart(32, '0');
const IPV4_MAPPED = '00000000000000000000ffff';
const LINK_LOCAL_PREFIX = 'fe80'.padEnd(24, '0');
/** The multicast groups to which every machine belongs. */
export const ALL_NODES_GROUPS = ['224.0.0.1', `${'ff02'.padEnd(31, '0')}1`];
/** The index of `eth0`, which is the scope of link-local addresses. */
export const DEVICE_INDEX = 2;
/** The shortest address that the kernel accepts in each family. */
export const MIN_ADDRESS_LENGTH: Readonly<Record<number, number>> = { [AF_INET]: 16, [AF_INET6]: 24 };

export interface Endpoint {
  /** An IPv4 address in dotted form, even if it was mapped to IPv6, or an IPv6 address as 32 hexadecimal digits. */
  readonly host: string;
  readonly port: number;
}

export const isIpv4 = (host: string): boolean => host.includes('.');
export const isWildcard = (host: string): boolean => host === ANY_IPV4 || host === ANY_IPV6;
export const isLoopback = (host: string): boolean => host.startsWith('127.') || host === LOOPBACK_IPV6;
export const isMulticast = (host: string): boolean =>
  isIpv4(host) ? parseInt(host) >> 4 === 14 : host.startsWith('ff');
/** Returns the IPv6 address of the device that has an IPv4 address. */
export const linkLocalOf = (address: string): string =>
  LINK_LOCAL_PREFIX + encodeHost(address, AF_INET).toString('hex');

/** Takes the 4 or 16 bytes of an address. */
export function decodeHost(bytes: Buffer): string {
  const digits = bytes.toString('hex');
  return bytes.length === 4 || digits.startsWith(IPV4_MAPPED) ? bytes.subarray(-4).join('.') : digits;
}

export function encodeHost(host: string, family: number): Buffer {
  if (!isIpv4(host)) return Buffer.from(host, 'hex');
  const bytes = Buffer.from(host.split('.').map(Number));
  return family === AF_INET ? bytes : Buffer.concat([Buffer.from(IPV4_MAPPED, 'hex'), bytes]);
}

export function decodeEndpoint(address: Buffer, family = address.readUInt16LE()): Endpoint {
  const host = decodeHost(family === AF_INET ? address.subarray(4, 8) : address.subarray(8, 24));
  return { host, port: address.readUInt16BE(2) };
}

export function encodeEndpoint({ host, port }: Endpoint, family: number): Buffer {
  const address = Buffer.alloc(family === AF_INET ? 16 : 28);
  address.writeUInt16LE(family);
  address.writeUInt16BE(port, 2);
  encodeHost(host, family).copy(address, family === AF_INET ? 4 : 8);
  if (host.startsWith(LINK_LOCAL_PREFIX)) address.writeUInt32LE(DEVICE_INDEX, 24);
  return address;
}
