/**
 * Tests the traffic shaper with real packets between two network namespaces.
 *
 * @module-tag deep
 */
import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest';
import type { Link, Shape } from '../../../../nemesis/host.ts';
import { Shaper } from './shaper.ts';
import { TestSandbox, worksInSandbox } from '../../../../platform/sandbox/testing/sandbox.ts';
import { faultLimits } from './support.ts';
import { checkSandboxSupport } from '../../../../platform/sandbox/support.ts';

const ADDRESSES = { n1: '10.9.0.1', n2: '10.9.0.2', clients: '10.9.0.254' };
const canShape = worksInSandbox(
  '[ -c /dev/net/tun ]; exec 3<>/dev/net/tun; nft list tables; ip link; perl -e 1',
);

const NETWORK_SETUP_SCRIPT = `
  mount -t tmpfs run /run; mkdir /run/netns; echo 1 > /proc/sys/net/ipv4/ip_forward
  # With IPv6, the kernel sends packets of its own through the shaper's device.
  [ ! -d /proc/sys/net/ipv6 ] || echo 1 > /proc/sys/net/ipv6/conf/default/disable_ipv6
  ip link set lo up; ip addr add 10.9.0.254/32 dev lo
  for i in 1 2; do
    ip netns add n$i; ip link add v$i type veth peer name eth0 netns n$i
    ip link set v$i up; ip addr add 169.254.1.1/32 dev v$i; ip route add 10.9.0.$i dev v$i src 10.9.0.254
    ip -n n$i link set lo up; ip -n n$i addr add 10.9.0.$i/32 dev eth0; ip -n n$i link set eth0 up
    ip -n n$i route add 169.254.1.1 dev eth0 scope link
    ip -n n$i route add default via 169.254.1.1 src 10.9.0.$i
  done`;

/**
 * A program that sends numbered packets to each address that it reads, and prints the send and arrival time of each
 * packet that it receives.
 */
const UDP_PROGRAM_SOURCE = `
  const socket = require('dgram').createSocket({ type: 'udp4', recvBufferSize: 200_000 }); // the buffer holds 400 packets
  const now = () => performance.timeOrigin + performance.now();
  socket.bind(7000, process.argv[1], () => console.log('[]'));
  socket.on('message', (text) => console.log(JSON.stringify([...JSON.parse(text), now()])));
  require('readline').createInterface({ input: process.stdin }).on('line', async (line) => {
    const [address, count] = line.split(' ');
    for (let i = 0; i < count; i++) {
      socket.send(JSON.stringify([i, now()]), 7000, address);
      if (i % 10 === 9) await new Promise((resolve) => setTimeout(resolve, 1));
    }
  });`;

type Arrival = readonly [number: number, sent: number, came: number];

describe.runIf(canShape)('packets of a link', () => {
  let sandbox: TestSandbox;
  let shaper: Shaper;
  const programs = new Map<string, { tell: (line: string) => void; arrived: Arrival[] }>();

  beforeAll(async () => {
    sandbox = await TestSandbox.open();
    await sandbox.run(NETWORK_SETUP_SCRIPT);
    for (const [node, address] of Object.entries(ADDRESSES)) {
      const inNode = node === 'clients' ? [] : ['ip', 'netns', 'exec', node];
      const [command = '', ...args] = [
        ...sandbox.commandPrefix,
        ...inNode,
        process.execPath,
        '-e',
        UDP_PROGRAM_SOURCE,
        address,
      ];
      const child = spawn(command, args, { stdio: ['pipe', 'pipe', 'inherit'] });
      const arrivals: Arrival[] = [];
      await new Promise((resolve) => {
        createInterface({ input: child.stdout }).on('line', (line) => {
          const arrival = JSON.parse(line) as Arrival;
          if (arrival.length === 3) arrivals.push(arrival);
          else resolve(undefined);
        });
      });
      programs.set(node, { tell: (line) => child.stdin.write(`${line}\n`), arrived: arrivals });
    }
    shaper = await Shaper.start(ADDRESSES, sandbox.commandPrefix);
  });
  afterAll(() => sandbox.close());

  /** Sends `count` packets over a link, with `shape` if given. Polls `isDone` until all packets that will arrive have arrived. */
  async function send(
    { from, to }: Link,
    count: number,
    shape: Shape | undefined,
    isDone: (arrived: number, mangled: number) => boolean = (arrived) => arrived === count,
  ): Promise<readonly Arrival[]> {
    const sender = programs.get(from)!;
    const { arrived } = programs.get(to)!;
    const mangled = async (): Promise<number> => (await shaper.mangledCounts([{ from, to }]))[0]!;
    const before = await mangled();
    arrived.length = 0;
    if (shape !== undefined) await shaper.shape([{ from, to }], shape);
    sender.tell(`${ADDRESSES[to as keyof typeof ADDRESSES]} ${count}`);
    const ask = async (): Promise<boolean> => isDone(arrived.length, (await mangled()) - before);
    await expect.poll(ask).toBe(true);
    if (shape !== undefined) await shaper.shape([{ from, to }], null);
    return [...arrived];
  }
  const times = (arrivals: readonly Arrival[]) => arrivals.map(([, sent, arrivedAt]) => arrivedAt - sent);
  const numbers = (arrivals: readonly Arrival[]) => arrivals.map(([number]) => number);
  const inOrder = (count: number) => Array.from({ length: count }, (_, index) => index);

  const links: readonly Link[] = [
    { from: 'n1', to: 'n2' },
    { from: 'clients', to: 'n1' },
    { from: 'n2', to: 'clients' },
  ];
  test.each(links)(
    'packets from $from to $to are delayed by the requested time and stay in order',
    async (link) => {
      const arrivals = await send(link, 100, { delay: 60, jitter: 20 });
      expect(numbers(arrivals)).toEqual(inOrder(100));
      expect(Math.min(...times(arrivals))).toBeGreaterThanOrEqual(60);
      // The reverse link is not delayed. A stalled receiver makes a whole burst look late, so bursts are repeated.
      await shaper.shape([link], { delay: 60, jitter: 0 });
      const reverse = { from: link.to, to: link.from };
      await expect.poll(async () => Math.min(...times(await send(reverse, 100, undefined)))).toBeLessThan(60);
      await shaper.shape([link], null);
    },
  );

  const now = { delay: 0, jitter: 0 };
  test('packet loss drops packets and counts each one', async () => {
    const arrivals = await send(
      links[0]!,
      400,
      { ...now, loss: 0.3 },
      (arrivedCount, lost) => arrivedCount + lost === 400,
    );
    expect(arrivals.length).toBeGreaterThan(220);
    expect(arrivals.length).toBeLessThan(340);
    expect(numbers(arrivals)).toEqual(numbers(arrivals).sort((a, b) => a - b));
  });

  test("packet duplication affects nodes' packets but not clients'", async () => {
    const duplicatedResult = await send(
      links[0]!,
      200,
      { ...now, duplicate: 0.5 },
      (arrivedCount, duplicateCount) => arrivedCount === 200 + duplicateCount,
    );
    expect(new Set(numbers(duplicatedResult)).size).toBe(200);
    expect(duplicatedResult.length).toBeGreaterThan(250);
    expect(await send(links[1]!, 300, { ...now, duplicate: 0.5 })).toHaveLength(300);
  });

  test('packet reordering changes the order and loses nothing', async () => {
    const arrivals = numbers(await send(links[0]!, 300, { ...now, reorder: 0.1 }));
    expect(arrivals).not.toEqual(inOrder(300));
    expect(arrivals.sort((a, b) => a - b)).toEqual(inOrder(300));
  });

  test('queued packets are delivered immediately when the fault ends', async () => {
    const { arrived } = programs.get('n2')!;
    arrived.length = 0;
    const taken = async (): Promise<number> => {
      const [device] = JSON.parse(await sandbox.run('ip -json -stats link show dev faultline'));
      return device.stats64.tx.packets;
    };
    const before = await taken();
    await shaper.shape([links[0]!], { delay: 3_600_000, jitter: 0 });
    programs.get('n1')!.tell(`${ADDRESSES.n2} 5`);
    await expect.poll(taken).toBe(before + 5);
    await shaper.shape([links[0]!], null);
    await expect.poll(() => numbers(arrived)).toEqual(inOrder(5));
  });
});

test('the link shaper reports the requirements that the machine lacks', async () => {
  vi.stubEnv('PATH', '');
  onTestFinished(() => void vi.unstubAllEnvs());
  await expect(Shaper.start(ADDRESSES)).rejects.toThrow(
    /^`delay` and `packet` need \/dev\/net\/tun and perl on this host: .*(ENOENT|EACCES|EPERM)/,
  );
});

test('the link shaping tests are skipped only on a machine that cannot shape links', async () => {
  const { isSupported } = await checkSandboxSupport();
  const isLimited = faultLimits().some(({ faults }) => faults.includes('delay'));
  expect(isSupported && canShape).toBe(isSupported && !isLimited);
});
