import { expect, test } from 'vitest';
import { EventQueue } from './event-queue.ts';
import { Network } from './network.ts';
import type { SerialisedMessage } from './serialise.ts';
import { HEALTHY_SETTINGS, type NetworkSettings } from './settings.ts';

const LINK = { from: 'n1', to: 'n2' };
const REVERSE_LINK = { from: 'n2', to: 'n1' };

function setUpNetwork(settings: Partial<NetworkSettings> = {}, seed = 1) {
  const queue = new EventQueue();
  const network = new Network(
    queue,
    { ...HEALTHY_SETTINGS, ...settings },
    [LINK, REVERSE_LINK],
    seed,
    undefined,
  );
  const arrived: number[] = [];
  const times: number[] = [];
  const link = network.link('n1', 'n2');
  let count = 0;
  const send = (isAtMostOnce = false): void => {
    const number = ++count;
    network.send(link, message(10), isAtMostOnce, () => {
      arrived.push(number);
      times.push(queue.now);
    });
  };
  return { queue, network, arrived, times, send };
}

const message = (size: number): SerialisedMessage => ({ json: null, size });

const numbersUpTo = (n: number): number[] => Array.from({ length: n }, (_, i) => i + 1);

test('messages of a link arrive in order, each after its latency', () => {
  const { queue, arrived, times, send } = setUpNetwork({ latency: { min: 1, max: 50 } });
  for (let i = 0; i < 100; i++) send();
  queue.run(1000);
  expect(arrived).toEqual(numbersUpTo(100));
  expect(Math.min(...times)).toBeGreaterThanOrEqual(1);
  expect(Math.max(...times)).toBeLessThan(50);
});

test('a stalled simulated link buffers messages, and delivers them in order when healed, before newer ones', () => {
  const { queue, network, arrived, send } = setUpNetwork();
  send();
  network.cut([LINK], 'stall');
  send();
  queue.run(100);
  expect(arrived).toEqual([]);
  expect(network.counters([LINK])).toEqual([{ offered: 20, delivered: 0, mangled: 0 }]);
  network.heal([LINK]);
  send();
  queue.run(100);
  expect(arrived).toEqual([1, 2, 3]);
  expect(network.counters([LINK])).toEqual([{ offered: 30, delivered: 30, mangled: 0 }]);
});

test.each(['discard', 'reset'] as const)(
  'a simulated partition in the mode %s loses only the messages that would arrive during it',
  (mode) => {
    const { queue, network, arrived, send } = setUpNetwork();
    network.cut([LINK], mode);
    send();
    queue.run(100);
    network.heal([LINK]);
    send();
    queue.run(100);
    expect(arrived).toEqual([2]);
  },
);

test('a message that the simulated network holds back arrives when released, unless its link is cut by then', () => {
  const { queue, network, arrived, send } = setUpNetwork();
  const waiting: (() => void)[] = [];
  network.interceptArrival = (link, parcel) => waiting.push(() => network.deliverUnlessCut(link, parcel));
  for (let i = 0; i < 3; i++) send();
  queue.run(100);
  expect(arrived).toEqual([]);
  waiting[2]!();
  network.cut([LINK], 'discard');
  waiting[0]!();
  network.heal([LINK]);
  waiting[1]!();
  expect(arrived).toEqual([3, 2]);
});

test('a simulated link cut affects only one direction of a link', () => {
  const { queue, network, arrived, send } = setUpNetwork();
  network.cut([REVERSE_LINK], 'discard');
  send();
  queue.run(100);
  expect(arrived).toEqual([1]);
});

test('a stalled link buffers up to a limit and drops the rest', () => {
  const { queue, network } = setUpNetwork();
  network.cut([LINK], 'stall');
  const link = network.link('n1', 'n2');
  const arrived: number[] = [];
  for (let i = 0; i < 10; i++) network.send(link, message(16 * 1024 * 1024), false, () => arrived.push(i));
  queue.run(100);
  network.heal([LINK]);
  queue.run(100);
  expect(arrived).toEqual([0, 1, 2, 3]);
});

test('the number of messages in transit on a link is bounded', () => {
  const { queue, network } = setUpNetwork();
  const link = network.link('n1', 'n2');
  let arrived = 0;
  for (let i = 0; i < 100_100; i++) network.send(link, message(1), false, () => arrived++);
  queue.run(100);
  expect(arrived).toBe(100_000);
  network.send(link, message(1), false, () => arrived++);
  queue.run(100);
  expect(arrived).toBe(100_001);
});

test('each simulated link has its own constant base latency', () => {
  const longest = Array.from({ length: 20 }, (_, seed) => {
    const { queue, times, send } = setUpNetwork({ latency: { min: 0, max: 100 } }, seed);
    for (let i = 0; i < 300; i++) {
      const sent = queue.now;
      send();
      queue.run(200);
      times[times.length - 1]! -= sent;
    }
    return Math.max(...times);
  });
  expect(Math.max(...longest)).toBeGreaterThan(80);
  expect(Math.min(...longest)).toBeLessThan(50);
  expect(Math.min(...longest)).toBeGreaterThan(19);
});

test('loss, duplication and reordering occur at about the requested rates, and are counted', () => {
  const { queue, network, arrived, send } = setUpNetwork();
  const count = 5000;
  const share = (n: number): number => n / count;
  network.shape([LINK], { delay: 0, jitter: 0, loss: 0.2 });
  for (let i = 0; i < count; i++) send();
  queue.run(200);
  expect(share(arrived.length)).toBeGreaterThan(0.77);
  expect(share(arrived.length)).toBeLessThan(0.83);
  expect(network.counters([LINK])[0]!.mangled).toBe(count - arrived.length);

  network.shape([LINK], { delay: 0, jitter: 0, duplicate: 0.2 });
  arrived.length = 0;
  for (let i = 0; i < count; i++) send();
  queue.run(200);
  expect(share(arrived.length)).toBeGreaterThan(1.17);
  expect(share(arrived.length)).toBeLessThan(1.23);

  network.shape([LINK], { delay: 0, jitter: 0, reorder: 0.2 });
  arrived.length = 0;
  for (let i = 0; i < 100; i++) {
    send();
    queue.run(0.5);
  }
  queue.run(200);
  expect(arrived).toHaveLength(100);
  expect(arrived).not.toEqual([...arrived].sort((a, b) => a - b));
});

test('a message that the simulated network duplicates is a separate copy', () => {
  const { queue, network } = setUpNetwork({ duplicate: 0.9 });
  const link = network.link('n1', 'n2');
  const arrived: unknown[] = [];
  for (let i = 0; i < 20; i++) {
    network.send(link, { json: { i, entries: [] }, size: 1 }, false, (json) => arrived.push(json));
  }
  queue.run(100);
  expect(arrived.length).toBeGreaterThan(25);
  expect(new Set(arrived).size).toBe(arrived.length);
});

test('the simulated network never duplicates messages that are sent as at-most-once', () => {
  const { queue, arrived, send } = setUpNetwork({ duplicate: 0.9 });
  for (let i = 0; i < 200; i++) send(true);
  queue.run(100);
  expect(arrived).toEqual(numbersUpTo(200));
});

test('a delay on a simulated link applies until it is removed', () => {
  const { queue, network, times, send } = setUpNetwork();
  network.shape([LINK], { delay: 100, jitter: 50 });
  send();
  queue.run(200);
  expect(times[0]).toBeGreaterThan(100);
  expect(times[0]).toBeLessThan(153);
  network.shape([LINK], null);
  send();
  queue.run(10);
  expect(times).toHaveLength(2);
});

test('an extra message on one link does not change the timing of another', () => {
  const timesOn = (extra: number): number[] => {
    const queue = new EventQueue();
    const network = new Network(queue, HEALTHY_SETTINGS, [LINK, REVERSE_LINK], 3, undefined);
    for (let i = 0; i < extra; i++)
      network.send(network.link('n1', 'n2'), message(1), false, () => undefined);
    const times: number[] = [];
    for (let i = 0; i < 10; i++)
      network.send(network.link('n2', 'n1'), message(1), false, () => times.push(queue.now));
    queue.run(100);
    return times;
  };
  expect(timesOn(5)).toEqual(timesOn(0));
});

test('after background faults are stopped, the simulated network loses no message and has normal latency', () => {
  const { queue, network, arrived, times, send } = setUpNetwork({
    loss: 0.9,
    latency: { min: 500, max: 900 },
  });
  network.stopBackgroundFaults();
  for (let i = 0; i < 50; i++) send();
  queue.run(1000);
  expect(arrived).toEqual(numbersUpTo(50));
  expect(Math.max(...times)).toBeLessThanOrEqual(HEALTHY_SETTINGS.latency.max);
});

test.each([
  ['at most four latencies', undefined, { min: 0, max: 8 }],
  ['`reorderDelay`', { min: 10, max: 100 }, { min: 10, max: 100 }],
])('a reordered message is held back for %s', (_, reorderDelay, { min, max }) => {
  const { queue, times, send } = setUpNetwork({ latency: { min: 2, max: 2 }, reorder: 1, reorderDelay });
  for (let i = 0; i < 500; i++) send();
  queue.run(1000);

  const fractions = times.map((time) => (time - 2 - min) / (max - min));
  expect(Math.min(...fractions)).toBeCloseTo(0, 1);
  expect(Math.max(...fractions)).toBeCloseTo(1, 1);
});
