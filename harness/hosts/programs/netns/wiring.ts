/**
 * The sandbox's network: a network namespace per node, a veth pair from each to the sandbox, and routes between them.
 * Routing is used instead of bridging so that all packets pass one nftables table, which can also reply with a reset.
 * Hardware addresses are fixed, so no packet waits for address resolution.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { AddressChange } from '../../../../nemesis/host.ts';
import type { NodeId } from '../../../../systems/contract.ts';
import { runSetup } from '../../../../platform/sandbox/setup-command.ts';
import {
  addressOf,
  CLIENTS_ADDRESS,
  GATEWAY_ADDRESS,
  STATUS_SOURCE_ADDRESS,
  type AddressedNodes,
} from '../../../../platform/sandbox/addresses.ts';

/** If both ends of a veth pair have the same interface index, the kernel reports the link as up only after up to 1 s. */
const FIRST_DEVICE_INDEX = 1000;
/** Otherwise a node cannot send from its IPv6 address for the first second or two. */
const SKIP_DUPLICATE_DETECTION = 'echo 0 2>/dev/null >/proc/sys/net/ipv6/conf/eth0/accept_dad\n';

/** Returns the file of a node's network namespace, for `nsenter --net=FILE`. */
export function namespaceFile(folder: string, node: NodeId): string {
  return join(folder, `${node}.net`);
}

/** Returns the sandbox's end of the veth pair of the node with this index. */
export const routerDeviceOf = (index: number): string => `to-${index + 1}`;

/** `folder` receives the namespace files. */
export async function connectNamespaces(run: AddressedNodes, folder: string): Promise<void> {
  const cables = run.nodes.map((node, index) => ({
    file: namespaceFile(folder, node),
    address: addressOf(node, run),
    device: routerDeviceOf(index),
    deviceIndex: FIRST_DEVICE_INDEX + index,
    near: hardwareAddress(0, index + 1),
    far: hardwareAddress(1, index + 1),
  }));
  writeFileSync('/proc/sys/net/ipv4/ip_forward', '1');
  for (const { file } of cables) writeFileSync(file, '');
  await Promise.all(cables.map(({ file }) => runSetup(['unshare', `--net=${file}`, 'true'])));
  const router = [
    `addr add ${CLIENTS_ADDRESS}/32 dev lo`,
    `addr add ${STATUS_SOURCE_ADDRESS}/32 dev lo`,
    ...cables.flatMap(({ file, address, device, deviceIndex, near, far }) => [
      `link add ${device} index ${deviceIndex} address ${near} type veth peer name eth0 address ${far} netns ${file}`,
      `link set ${device} up`,
      `addr add ${GATEWAY_ADDRESS}/32 dev ${device}`,
      `neighbor add ${address} lladdr ${far} dev ${device}`,
      `route add ${address} dev ${device} src ${CLIENTS_ADDRESS}`,
    ]),
  ];
  await runSetup(['sh'], setupScript(router));
  await Promise.all(
    cables.map(({ file, address, near }) => {
      const input = setupScript([
        `addr add ${address}/32 dev eth0`,
        'link set eth0 up',
        `neighbor add ${GATEWAY_ADDRESS} lladdr ${near} dev eth0`,
        `route add ${GATEWAY_ADDRESS} dev eth0 scope link`,
        `route add default via ${GATEWAY_ADDRESS} src ${address}`,
      ]);
      return runSetup(['nsenter', `--net=${file}`, 'sh'], SKIP_DUPLICATE_DETECTION + input);
    }),
  );
}

/** Gives a node that is down its new address. The old one keeps its route, so that a sender gets no error. */
export async function rewire(
  run: AddressedNodes,
  folder: string,
  node: NodeId,
  { from, to }: AddressChange,
): Promise<void> {
  const index = run.nodes.indexOf(node);
  const device = routerDeviceOf(index);
  const inNode = [
    `addr add ${to}/32 dev eth0`,
    `route replace default via ${GATEWAY_ADDRESS} src ${to}`,
    `addr del ${from}/32 dev eth0`,
  ];
  const inRouter = [
    `neighbor replace ${to} lladdr ${hardwareAddress(1, index + 1)} dev ${device}`,
    `route replace ${to} dev ${device} src ${CLIENTS_ADDRESS}`,
  ];
  await runSetup(['nsenter', `--net=${namespaceFile(folder, node)}`, 'ip', '-batch', '-'], inNode.join('\n'));
  await runSetup(['ip', '-batch', '-'], inRouter.join('\n'));
}

/**
 * Returns a script that starts the loopback device and runs `ip`. It also caps TCP's retransmission timeout, on kernels
 * that support this. Otherwise exponential backoff can delay recovery by as long as the cut lasted. With the cap, the usual
 * number of retries would end a connection after 15 s instead of minutes, so that number is raised.
 */
function setupScript(ipCommands: readonly string[]): string {
  const batch = ['link set lo up', ...ipCommands].join('\n');
  return `echo 1000 2>/dev/null >/proc/sys/net/ipv4/tcp_rto_max_ms && echo 255 >/proc/sys/net/ipv4/tcp_retries2\nip -batch - <<END || exit 1\n${batch}\nEND\n`;
}

function hardwareAddress(side: number, number: number): string {
  return `02:00:0a:09:0${side}:${number.toString(16).padStart(2, '0')}`;
}
