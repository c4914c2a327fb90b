import { describe, expect, test, vi } from 'vitest';
import { readMessage } from './message.ts';
import type { DeliveryOutcome } from '../host.ts';
import { Network } from './network.ts';
import { PERFECT_NETWORK, type NetworkSettings } from './settings.ts';
import { buildTopology } from './topologies.ts';

const setUpNetwork = (settings: Partial<NetworkSettings> = {}) => {
  const fates: DeliveryOutcome[] = [];
  const receivedNumbers: number[] = [];
  const network = new Network({
    nodes: ['n0', 'n1', 'cat'],
    settings: { ...PERFECT_NETWORK, ...settings },
    seed: 7,
    now: () => Date.now(),
    onFate: (fate) => fates.push(fate),
  });
  network.attach('n1', ({ body }) => receivedNumbers.push(Number(body['n'])) > 0);
  const sendNumber = (n: number, dest = 'n1') => network.send({ src: 'n0', dest, body: { type: 'say', n } });
  return { network, say: sendNumber, fates, heard: receivedNumbers };
};
const links = [{ from: 'n0', to: 'n1' }];

describe('the network between nodes', () => {
  test('on the Maelstrom network, a cut link drops messages and a stalled link buffers them, and both are counted', () => {
    const { network, say, fates, heard } = setUpNetwork();
    say(1);
    network.cut(links, 'discard');
    say(2);
    network.heal(links);
    network.cut(links, 'stall');
    say(3);
    expect(heard).toEqual([1]);
    network.heal(links);
    expect(heard).toEqual([1, 3]);
    say(4, 'cat');
    expect(fates).toEqual(['ok', 'cut', 'ok', 'down']);
    expect(network.traffic).toEqual({ messages: 4, types: { say: 4 } });
    const [{ offered, delivered }] = network.counters(links) as [{ offered: number; delivered: number }];
    expect(delivered / offered).toBeCloseTo(2 / 3);
  });

  test('the network applies the given latency, and a partition affects messages in transit', () => {
    vi.useFakeTimers();
    try {
      const { network, say, heard } = setUpNetwork({ latency: 100 });
      say(1);
      vi.advanceTimersByTime(99);
      expect(heard).toEqual([]);
      vi.advanceTimersByTime(2);
      expect(heard).toEqual([1]);
      say(2);
      network.cut(links, 'discard');
      vi.advanceTimersByTime(200);
      expect(heard).toEqual([1]);
    } finally {
      vi.useRealTimers();
    }
  });

  test('the same seed loses the same messages on a link, whatever other links carry', () => {
    const one = setUpNetwork({ loss: 0.5 });
    const other = setUpNetwork({ loss: 0.5 });
    for (let n = 0; n < 100; n++) {
      one.say(n);
      other.say(n, 'cat');
      other.say(n);
    }
    expect(one.heard).toEqual(other.heard);
    expect(one.heard.length).toBeGreaterThan(20);
    expect(one.heard.length).toBeLessThan(80);
  });
});

test('an invalid message line is reported with the reason', () => {
  expect(readMessage('{"src":"n0","dest":"n1","body":{"type":"x"}}')).toMatchObject({ dest: 'n1' });
  expect(readMessage('got 17')).toContain('not JSON');
  expect(readMessage('17')).toContain('not a message');
  expect(readMessage('{"src":"n0","body":{}}')).toContain('"dest"');
  expect(readMessage('{"src":"n0","dest":"n1","body":[]}')).toContain('"body"');
});

test('the topology sent to nodes has the same neighbours as in Maelstrom', () => {
  const nodes = ['n0', 'n1', 'n2', 'n3', 'n4'];
  expect(buildTopology('line', nodes)['n1']).toEqual(['n0', 'n2']);
  expect(buildTopology('grid', nodes)['n1']).toEqual(['n4', 'n0', 'n2']);
  expect(buildTopology('tree4', nodes)['n0']).toEqual(['n1', 'n2', 'n3', 'n4']);
  expect(buildTopology('tree', nodes)['n1']).toEqual(['n0', 'n3', 'n4']);
  expect(buildTopology('total', nodes)['n4']).toEqual(['n0', 'n1', 'n2', 'n3']);
});
