/**
 * Traffic shaper process. The kernel routes the packets of shaped links into a TUN device held by this process, which
 * delays them according to their link and writes them back.
 *
 *   node shaper-main.js ADDRESSES DESCRIPTOR-OF-THE-DEVICE
 */
import { read, writeSync } from 'node:fs';
import { constants } from 'node:os';
import type { Link, Shape } from '../../../../nemesis/host.ts';
import { combineShapes } from '../../../../nemesis/composition.ts';
import { linkKey } from '../../../../nemesis/link-table.ts';
import { errnoOf } from '../../../../platform/disk/errno.ts';
import { serveHost } from '../nodes/helper-side.ts';
import { PacketLink } from './packet-link.ts';
import type { EndpointAddresses, ShaperCalls } from './shaper-protocol.ts';

interface Entry {
  readonly link: Link;
  readonly queue: PacketLink;
  shape: Shape | null;
}

const [json = '{}', device = ''] = process.argv.slice(2);
const tunDescriptor = Number(device);
const endpoints = new Map(
  Object.entries(JSON.parse(json) as EndpointAddresses).map(([end, address]) => [address, end]),
);
/** By `linkKey`. A port that has ever been shaped has a queue of its own, on which the shape of its whole link applies too. */
const queues = new Map<string, Entry>();

const { ready } = serveHost<ShaperCalls>({
  shape(links, shape) {
    for (const link of links) entryOf(link).shape = shape;
    for (const entry of links.flatMap(entriesOn)) {
      const parts = new Set([entryOf({ from: entry.link.from, to: entry.link.to }), entry]);
      const shapes = [...parts].flatMap((part) => part.shape ?? []);
      entry.queue.shape(shapes.length === 0 ? null : combineShapes(shapes));
    }
  },
  addAddress: (end, address) => void endpoints.set(address, end),
  mangled: (links) =>
    links.map((link) => entriesOn(link).reduce((sum, { queue }) => sum + queue.mangledCount, 0)),
});
readPackets(Buffer.alloc(65_536));
ready();

function readPackets(buffer: Buffer): void {
  read(tunDescriptor, buffer, 0, buffer.length, null, (error, length) => {
    if (error !== null) throw error;
    const packet = Uint8Array.prototype.slice.call(buffer, 0, length);
    const from = endpoints.get(packet.slice(12, 16).join('.'));
    const to = endpoints.get(packet.slice(16, 20).join('.'));
    if (from !== undefined && to !== undefined) queueFor({ from, to }, packet).enqueue(packet);
    readPackets(buffer);
  });
}

function entryOf(link: Link): Entry {
  return queues.getOrInsertComputed(linkKey(link), () => ({
    link,
    queue: new PacketLink(link.from, link.to, writePacket),
    shape: null,
  }));
}

/** Returns the entry of a port, or those of a whole link and its ports. */
function entriesOn({ from, to, port }: Link): Entry[] {
  return [...queues.values()].filter(
    ({ link }) => link.from === from && link.to === to && (port === undefined || port === link.port),
  );
}

/** TCP and UDP both begin with the two ports. */
function queueFor(link: Link, packet: Uint8Array): PacketLink {
  const headerBytes = 4 * (packet[0]! & 0xf);
  const [destination, source] = [2, 0].map((at) =>
    queues.get(linkKey({ ...link, port: 256 * packet[headerBytes + at]! + packet[headerBytes + at + 1]! })),
  );
  return (destination ?? source ?? entryOf(link)).queue;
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
