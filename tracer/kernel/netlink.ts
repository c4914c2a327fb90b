/** Encodes messages of the routing protocol of netlink, see rtnetlink(7). */
import { encodeInts } from './memory.ts';

export const AF_NETLINK = 16;
export const NETLINK_ROUTE = 0;
export const NETLINK_HEADER_SIZE = 16;

export interface NetlinkHeader {
  readonly type: number;
  readonly flags: number;
  readonly sequence?: number;
  readonly port?: number;
}

export function netlinkMessage(
  { type, flags, sequence = 0, port = 0 }: NetlinkHeader,
  ...parts: readonly Buffer[]
): Buffer {
  const body = Buffer.concat(parts);
  return Buffer.concat([
    encodeInts(NETLINK_HEADER_SIZE + body.length, type | (flags << 16), sequence, port),
    body,
  ]);
}

export function netlinkAttribute(type: number, ...parts: readonly Buffer[]): Buffer {
  const value = Buffer.concat(parts);
  const length = 4 + value.length;
  return Buffer.concat([encodeInts(length | (type << 16)), value], Math.ceil(length / 4) * 4);
}
