/** Starts the loopback device of a new network namespace, with TCP settings under which no real-time timer matters. */
import { writeFileSync } from 'node:fs';
import { sys, throwIfError } from '../kernel/libc.ts';
import { encodeInts } from '../kernel/memory.ts';
import { AF_NETLINK, NETLINK_ROUTE, netlinkAttribute, netlinkMessage } from '../kernel/netlink.ts';
import { SOCKET_BUFFER_BYTES } from '../world/network/tuning.ts';

const SOCKET_BUFFER_SIZES = `4096 ${SOCKET_BUFFER_BYTES} ${SOCKET_BUFFER_BYTES}`;
const TCP_SETTINGS = {
  tcp_rmem: SOCKET_BUFFER_SIZES,
  tcp_wmem: SOCKET_BUFFER_SIZES,
  tcp_moderate_rcvbuf: '0',
  tcp_autocorking: '0',
  tcp_slow_start_after_idle: '0',
  tcp_no_metrics_save: '1',
  tcp_congestion_control: 'reno',
  icmp_ratemask: '0',
};
/** RTAX_INITCWND and RTAX_INITRWND, in segments, and RTAX_QUICKACK. */
const ROUTE_METRICS = { 11: 4000, 14: 4000, 15: 1 };
const SOCK_RAW = 3;
const RTM_SETLINK = 19;
const RTM_NEWROUTE = 24;
const REQUEST = 1;
const CREATE_OR_REPLACE = 0x500;
const LOOPBACK_INDEX = 1;
const IFF_UP = 1;
const RTA = { destination: 1, device: 4, source: 7, metrics: 8 } as const;

export function startLoopback(): void {
  for (const [name, value] of Object.entries(TCP_SETTINGS)) {
    try {
      writeFileSync(`/proc/sys/net/ipv4/${name}`, value);
    } catch {
      // The kernel lacks the setting, or a container has made the folder read-only.
    }
  }
  const socket = throwIfError('socket', sys.socket(AF_NETLINK, SOCK_RAW, NETLINK_ROUTE));
  const start = netlinkMessage(
    { type: RTM_SETLINK, flags: REQUEST },
    encodeInts(0, LOOPBACK_INDEX, IFF_UP, IFF_UP),
  );
  for (const request of [start, localRoute([127, 0, 0, 1], 32), localRoute([127, 0, 0, 0], 8)])
    throwIfError('starting the loopback device', sys.write(socket, request, request.length));
  sys.close(socket);
}

function localRoute(address: readonly number[], prefixLength: number): Buffer {
  const family = 2;
  const localTable = 255;
  const byKernel = 2;
  const hostScope = 254;
  const localType = 2;
  return netlinkMessage(
    { type: RTM_NEWROUTE, flags: REQUEST | CREATE_OR_REPLACE },
    Buffer.of(family, prefixLength, 0, 0, localTable, byKernel, hostScope, localType, 0, 0, 0, 0),
    netlinkAttribute(RTA.destination, Buffer.from(address)),
    netlinkAttribute(RTA.device, encodeInts(LOOPBACK_INDEX)),
    netlinkAttribute(RTA.source, Buffer.of(127, 0, 0, 1)),
    netlinkAttribute(
      RTA.metrics,
      ...Object.entries(ROUTE_METRICS).map(([type, value]) =>
        netlinkAttribute(Number(type), encodeInts(value)),
      ),
    ),
  );
}
