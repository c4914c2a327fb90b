/**
 * Traffic shaper process. The kernel routes the packets of shaped links into a TUN device held by this process, which
 * delays them according to their link and writes them back.
 *
 *   node shaper-main.js ADDRESSES DESCRIPTOR-OF-THE-DEVICE
 */
import { read, writeSync } from 'node:fs';
import { constants } from 'node:os';
import { errnoOf } from '../../../../platform/disk/errno.ts';
import { serveHost } from '../nodes/helper-side.ts';
import { PacketLink } from './packet-link.ts';
import type { EndpointAddresses, ShaperCalls } from './shaper-protocol.ts';

const [json = '{}', device = ''] = process.argv.slice(2);
const tunDescriptor = Number(device);
const endpoints = new Map(
  Object.entries(JSON.parse(json) as EndpointAddresses).map(([end, address]) => [address, end]),
);
const links = new Map<string, PacketLink>();

const { ready } = serveHost<ShaperCalls>({
  shape(links, shape) {
    for (const { from, to } of links) getOrCreateLink(from, to).shape(shape);
  },
  mangled: (links) => links.map(({ from, to }) => getOrCreateLink(from, to).mangledCount),
});
readPackets(Buffer.alloc(65_536));
ready();

function readPackets(buffer: Buffer): void {
  read(tunDescriptor, buffer, 0, buffer.length, null, (error, length) => {
    if (error !== null) throw error;
    const packet = Uint8Array.prototype.slice.call(buffer, 0, length);
    const from = endpoints.get(packet.slice(12, 16).join('.'));
    const to = endpoints.get(packet.slice(16, 20).join('.'));
    if (from !== undefined && to !== undefined) getOrCreateLink(from, to).enqueue(packet);
    readPackets(buffer);
  });
}

function getOrCreateLink(from: string, to: string): PacketLink {
  const key = `${from} ${to}`;
  const link = links.get(key) ?? new PacketLink(from, to, writePacket);
  links.set(key, link);
  return link;
}

function writePacket(packet: Uint8Array): void {
  try {
    writeSync(tunDescriptor, packet);
  } catch (error) {
    // Drop the packet if buffers are full, as a real network would.
    const { EAGAIN, ENOBUFS } = constants.errno;
    if (![EAGAIN, ENOBUFS].includes(errnoOf(error))) throw error;
  }
}
