/**
 * The network devices that programs see: `lo`, and `eth0` on a machine with an address. The tracer answers the queries
 * of netlink and `ioctl`, which would otherwise describe the real machine.
 */
import { errno, sys } from '../../kernel/libc.ts';
import { encodeInts, readLong } from '../../kernel/memory.ts';
import { NETLINK_HEADER_SIZE, netlinkAttribute, netlinkMessage } from '../../kernel/netlink.ts';
import type { Descriptor } from '../../world/descriptors.ts';
import {
  AF_INET,
  AF_INET6,
  AF_UNIX,
  ANY_IPV4,
  DEVICE_INDEX,
  encodeEndpoint,
  encodeHost,
  linkLocalOf,
  LOOPBACK_IPV4,
  LOOPBACK_IPV6,
} from '../../world/network/endpoints.ts';
import { broadcastOf, PREFIX_LENGTH } from '../../world/network/layout.ts';
import { send } from '../../world/network/sockets.ts';
import type { Thread } from '../../world/thread.ts';
import type { World } from '../../world/world.ts';
import { INTERFACE_IOCTLS } from '../lists.ts';

const RTM = {
  error: 2,
  done: 3,
  newLink: 16,
  getLink: 18,
  newAddress: 20,
  getAddress: 22,
  newRoute: 24,
  getRoute: 26,
} as const;
const MULTIPART = 2;
const DUMP = 0x300;
const SOCK_DGRAM = 2;
const SOCKET_FLAGS = 0x80800;
const IFREQ_SIZE = 40;
const NAME_SIZE = 16;
const LINK_SCOPE = 253;
const HOST_SCOPE = 254;
const PERMANENT = 0x80;
const MAIN_TABLE = 254;

interface Device {
  readonly index: number;
  readonly name: string;
  /** An ARPHRD_ constant. */
  readonly type: number;
  readonly flags: number;
  readonly mtu: number;
  readonly address: string;
  readonly prefixLength: number;
  readonly hardwareAddress: Buffer;
}

/** Up, running and loopback. */
const LOOPBACK: Device = {
  index: 1,
  name: 'lo',
  type: 772,
  flags: 0x10049,
  mtu: 65_536,
  address: LOOPBACK_IPV4,
  prefixLength: 8,
  hardwareAddress: Buffer.alloc(6),
};

function devicesOf(
  { process }: Thread,
  {
    network: {
      router: { layout },
    },
  }: World,
): readonly Device[] {
  const address = layout.addressOf(layout.machineOf(process.group));
  if (address === undefined) return [LOOPBACK];
  const hardwareAddress = Buffer.concat([Buffer.of(2, 0), encodeHost(address, AF_INET)]);
  // Up, running, broadcast and multicast.
  return [
    LOOPBACK,
    {
      index: DEVICE_INDEX,
      name: 'eth0',
      type: 1,
      flags: 0x11043,
      mtu: 1500,
      address,
      prefixLength: PREFIX_LENGTH,
      hardwareAddress,
    },
  ];
}

/** Serves `socket` for NETLINK_ROUTE. The program gets a Unix socket that is connected to itself, to queue the answers. */
export function openNetlink(thread: Thread, { network: { localNames } }: World): number {
  const fd = thread.execute({ 0: AF_UNIX, 1: SOCK_DGRAM | (thread.intArg(1) & SOCKET_FLAGS), 2: 0 });
  const socket = fd < 0 ? undefined : thread.process.descriptors.get(fd);
  if (socket === undefined) return fd;
  const address = localNames.real('', Buffer.from(socket.inode));
  sys.bind(socket.fd, address, address.length);
  sys.connect(socket.fd, address, address.length);
  localNames.netlinkPorts.set(socket.inode, thread.process.id);
  return fd;
}

/** Returns the result of sending `request`. Only queries are served. */
export function answerNetlink(thread: Thread, world: World, socket: Descriptor, request: Buffer): number {
  if (request.length <= NETLINK_HEADER_SIZE) return request.length;
  const type = request.readUInt16LE(4);
  const flags = request.readUInt16LE(6);
  const family = request[NETLINK_HEADER_SIZE]!;
  const header = {
    sequence: request.readInt32LE(8),
    port: world.network.localNames.netlinkPorts.get(socket.inode)!,
  };
  const devices = devicesOf(thread, world);
  const isDump = (flags & DUMP) !== 0;
  const all = (answerType: number, bodies: readonly Buffer[]): Buffer[] => [
    ...bodies
      .filter((body) => answerType === RTM.newLink || family === 0 || body[0] === family)
      .map((body) => netlinkMessage({ ...header, type: answerType, flags: MULTIPART }, body)),
    netlinkMessage({ ...header, type: RTM.done, flags: MULTIPART }, encodeInts(0)),
  ];
  const one = (answerType: number, ...body: Buffer[]): Buffer[] => [
    netlinkMessage({ ...header, type: answerType, flags: 0 }, ...body),
  ];
  const failure = (error: number): Buffer[] =>
    one(RTM.error, encodeInts(error), request.subarray(0, NETLINK_HEADER_SIZE));
  let answers: Buffer[];
  if (isDump && type === RTM.getLink) answers = all(RTM.newLink, devices.map(encodeLink));
  else if (isDump && type === RTM.getAddress) answers = all(RTM.newAddress, devices.flatMap(encodeAddresses));
  else if (isDump && type === RTM.getRoute)
    answers = all(RTM.newRoute, devices.slice(1).map(encodeDefaultRoute));
  else if (type === RTM.getLink) {
    const index = request.length < NETLINK_HEADER_SIZE + 8 ? 0 : request.readInt32LE(NETLINK_HEADER_SIZE + 4);
    const device = devices.find(
      (each) => each.index === index || request.includes(`${each.name}\0`, NETLINK_HEADER_SIZE),
    );
    answers = device === undefined ? failure(-errno.ENODEV) : one(RTM.newLink, encodeLink(device));
  } else if (type === RTM.getRoute) answers = one(RTM.newRoute, encodeDefaultRoute(devices.at(-1)!));
  // Types come in groups of four, of which the third asks for information.
  else answers = isDump && type % 4 === 2 ? all(0, []) : failure(world.refusals.refuse(thread, errno.EPERM));
  send(socket, Buffer.concat(answers));
  return request.length;
}

function encodeLink({ index, name, type, flags, mtu, hardwareAddress }: Device): Buffer {
  const IFLA = { address: 1, name: 3, mtu: 4, queueLength: 13, state: 16 };
  return Buffer.concat([
    encodeInts(type << 16, index, flags, 0),
    netlinkAttribute(IFLA.name, Buffer.from(`${name}\0`)),
    netlinkAttribute(IFLA.address, hardwareAddress),
    netlinkAttribute(IFLA.mtu, encodeInts(mtu)),
    netlinkAttribute(IFLA.queueLength, encodeInts(1000)),
    netlinkAttribute(IFLA.state, Buffer.of(6)),
  ]);
}

function encodeAddresses(device: Device): Buffer[] {
  const IFA = { address: 1, local: 2, label: 3, broadcast: 4 };
  const { index, name, address, prefixLength } = device;
  const isLoopback = device === LOOPBACK;
  const ipv4 = Buffer.concat([
    Buffer.of(AF_INET, prefixLength, PERMANENT, isLoopback ? HOST_SCOPE : 0),
    encodeInts(index),
    netlinkAttribute(IFA.address, encodeHost(address, AF_INET)),
    netlinkAttribute(IFA.local, encodeHost(address, AF_INET)),
    ...(isLoopback ? [] : [netlinkAttribute(IFA.broadcast, encodeHost(broadcastOf(address), AF_INET))]),
    netlinkAttribute(IFA.label, Buffer.from(`${name}\0`)),
  ]);
  const ipv6 = Buffer.concat([
    Buffer.of(AF_INET6, isLoopback ? 128 : 64, PERMANENT, isLoopback ? HOST_SCOPE : LINK_SCOPE),
    encodeInts(index),
    netlinkAttribute(IFA.address, encodeHost(isLoopback ? LOOPBACK_IPV6 : linkLocalOf(address), AF_INET6)),
  ]);
  return [ipv4, ipv6];
}

function encodeDefaultRoute({ index, address }: Device): Buffer {
  const RTA = { device: 4, gateway: 5, source: 7 };
  const atBoot = 3;
  const unicast = 1;
  return Buffer.concat([
    Buffer.of(AF_INET, 0, 0, 0, MAIN_TABLE, atBoot, 0, unicast, 0, 0, 0, 0),
    netlinkAttribute(RTA.gateway, encodeHost(address.replace(/\d+$/, '254'), AF_INET)),
    netlinkAttribute(RTA.source, encodeHost(address, AF_INET)),
    netlinkAttribute(RTA.device, encodeInts(index)),
  ]);
}

/** Serves one of `INTERFACE_IOCTLS`. */
export function describeInterface(thread: Thread, world: World): number {
  const { memory } = thread;
  const request = thread.intArg(1);
  const argument = thread.arg(2);
  const devices = devicesOf(thread, world);
  const socketAddress = (host: string): Buffer => encodeEndpoint({ host, port: 0 }, AF_INET);
  const entry = ({ name }: Device, value: Buffer): Buffer =>
    Buffer.concat([Buffer.concat([Buffer.from(name)], NAME_SIZE), value], IFREQ_SIZE);
  if (request === INTERFACE_IOCTLS.list) {
    const list = memory.load(argument, 16);
    const room = readLong(list, 8) === 0 ? Infinity : Math.floor(list.readInt32LE() / IFREQ_SIZE);
    const entries = Buffer.concat(
      devices.slice(0, room).map((one) => entry(one, socketAddress(one.address))),
    );
    if (room !== Infinity) memory.store(readLong(list, 8), entries);
    memory.store(argument, encodeInts(entries.length));
    return 0;
  }
  const query = memory.load(argument, IFREQ_SIZE);
  const device = devices.find(({ index, name }) =>
    request === INTERFACE_IOCTLS.name
      ? index === query.readInt32LE(NAME_SIZE)
      : query.indexOf(`${name}\0`) === 0,
  );
  if (device === undefined) return -errno.ENODEV;
  const mask = [24, 16, 8, 0].map((shift) => ((-1 << (32 - device.prefixLength)) >>> shift) & 0xff).join('.');
  const values: Readonly<Record<number, Buffer>> = {
    [INTERFACE_IOCTLS.flags]: encodeInts(device.flags & 0xffff),
    [INTERFACE_IOCTLS.address]: socketAddress(device.address),
    [INTERFACE_IOCTLS.broadcast]: socketAddress(device === LOOPBACK ? ANY_IPV4 : broadcastOf(device.address)),
    [INTERFACE_IOCTLS.mask]: socketAddress(mask),
    [INTERFACE_IOCTLS.mtu]: encodeInts(device.mtu),
    [INTERFACE_IOCTLS.hardwareAddress]: Buffer.concat([
      encodeInts(device.type).subarray(0, 2),
      device.hardwareAddress,
    ]),
    [INTERFACE_IOCTLS.queueLength]: encodeInts(1000),
  };
  memory.store(argument, entry(device, values[request] ?? encodeInts(device.index)));
  return 0;
}
