/** Sending UDP datagrams. The tracer sends them itself, because the kernel does not know their addresses. */
import { errno } from '../../kernel/libc.ts';
import { totalLength } from '../../kernel/memory.ts';
import type { Descriptor } from '../../world/descriptors.ts';
import { IPPROTO_UDP } from '../../world/network/sockets.ts';
import type { Thread } from '../../world/thread.ts';
import type { World } from '../../world/world.ts';
import { readEndpoint } from '../translation/addresses.ts';
import { controlMessages, type MessageHeader } from './messages.ts';

const MAX_DATAGRAM_BYTES = 65_507;
const UDP_SEGMENT = 103;
/** MSG_OOB, which fails, and MSG_MORE. */
const KEPT_FLAGS = 0x8001;

export function sendDatagram(
  thread: Thread,
  { network }: World,
  socket: Descriptor,
  bytes: Buffer,
  message: MessageHeader & { readonly flags?: number },
): number {
  const { router } = network;
  const { name = 0, nameLength = 0, flags = 0 } = message;
  const machine = router.layout.machineOf(thread.process.group);
  router.ensureBound(socket, machine);
  const isConnected = name === 0 || nameLength === 0;
  const destination = isConnected
    ? router.bindings.routeOf(socket)?.peer
    : readEndpoint(thread, socket, name, nameLength);
  if (destination === undefined) return -errno.EDESTADDRREQ;
  if (destination.port === 0) return -errno.EINVAL;
  if (totalLength(message.vectors) > MAX_DATAGRAM_BYTES) return -errno.EMSGSIZE;
  if (bytes.length < totalLength(message.vectors)) return -errno.EFAULT;
  const path = router.pathTo(socket, machine, destination);
  if (router.machineAt(path) === undefined && !router.layout.isGroup(path.peer.host, machine))
    return -errno.ENETUNREACH;
  if (isConnected) router.followPeer(socket, path);
  const segments = controlMessages(thread, message, IPPROTO_UDP).find(
    ({ type, data }) => type === UDP_SEGMENT && data.length >= 2,
  );
  const size = segments?.data.readUInt16LE() || Infinity;
  for (let at = 0; at === 0 || at < bytes.length; at += size) {
    const result = network.sendDatagram(socket, bytes.subarray(at, at + size), path, flags & KEPT_FLAGS);
    if (result < 0) return result;
  }
  return bytes.length;
}
