/**
 * Tests the node lifecycle that every registered host must implement, from the start of the nodes to the end of the
 * run.
 */
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { Op } from '../../../history/op.ts';
import { childrenOf, isAlive, pidsWithArgument } from '../../../platform/os/testing/proc.ts';
import { hosts, type HostName } from '../registry.ts';
import { availableHosts, PROBED_HOSTS, ProbeRun } from './testing/probe-run.ts';

const hostAvailability = await availableHosts();

/** Crashes n1 while it is paused, and lets n3 exit by itself. In real time, interrupts the run while n2 is paused. */
async function exerciseLifecycle(probe: ProbeRun): Promise<void> {
  const { runs, isVirtual } = hosts[probe.host];
  const time = isVirtual ? '4s' : '10m';
  const nemesis = [
    { fault: 'pause', target: 'n1', after: '300ms', for: '900ms' },
    { fault: 'crash', target: 'n1', after: '700ms', for: '700ms' },
    { fault: 'pause', target: 'n2', after: '1500ms', for: isVirtual ? '1s' : '5m' },
    ...(runs === 'programs' ? [{ fault: 'do', target: 'n3', run: 'wave', after: '1s', for: '100ms' }] : []),
  ].map((entry) => ({ ...entry, every: '20m' }));
  const marks = runs === 'maelstrom' ? {} : { require: { marks: ['put'] } };
  const plan = await probe.plan({ nemesis, time, ...marks }, 'n3');
  const stop = new AbortController();
  const awaited = new Set([
    'n3',
    'nemesis-0 pause.stop',
    'nemesis-1 crash.stop',
    'nemesis-2 pause.start',
    'first-op',
  ]);
  await probe.run(plan, {
    signal: stop.signal,
    onEvent(event) {
      if (event.kind === 'host') awaited.delete(event.event.node);
      else if (event.kind !== 'fault') awaited.delete(event.kind);
      else if (event.op.type !== 'invoke') awaited.delete(`${event.op.process} ${event.op.f}`);
      if (awaited.size === 0 && !isVirtual) stop.abort();
    },
  });
}

describe.each(PROBED_HOSTS)('host %s', (host: HostName) => {
  const tags = host === 'sim' || host === 'netns' ? [] : ['deep'];
  describe.runIf(hostAvailability.includes(host))('in a run', { tags }, () => {
    let probe: ProbeRun;
    const entries = (f: string): Op[] => probe.history().filter((op) => op.f === f && op.type !== 'invoke');
    const starts = (node: string) =>
      probe.observations().filter((seen) => seen.node === node && seen.kind === 'start');
    beforeAll(() => exerciseLifecycle((probe = new ProbeRun(host))));
    afterAll(() => probe.remove());

    test('the host starts each node once and delivers the requests of clients', () => {
      expect(starts('n2')).toHaveLength(1);
      const received = probe.observations().flatMap(({ kind, text }) => (kind === 'put' ? [text] : []));
      const acknowledged = entries('put').filter(({ type }) => type === 'ok');
      expect(acknowledged).not.toEqual([]);
      expect(received).toEqual(
        expect.arrayContaining(acknowledged.map(({ key, value }) => `${key}=${String(value)}`)),
      );
    });

    test('the host kills and restarts a paused node without reporting an exit', () => {
      expect(entries('crash.stop')).toMatchObject([{ type: 'ok', value: { observed: true } }]);
      expect(starts('n1')).toHaveLength(2);
      expect(entries('node.exited').filter(({ node }) => node !== 'n3')).toEqual([]);
    });

    test("the host reports a node that exits by itself with the node's own error, and leaves it down", () => {
      expect(entries('node.exited')).toMatchObject([
        { node: 'n3', error: expect.stringContaining('the probe gives up') },
      ]);
      expect(starts('n3')).toHaveLength(1);
    });

    test.skipIf(hosts[host].runs === 'maelstrom')(
      'the host reports once that a node has reached a required coverage mark',
      () => {
        expect(entries('reached')).toMatchObject([{ node: 'n1' }]);
      },
    );

    test('the host leaves no process behind, not even a paused one', async () => {
      await expect
        .poll(() => [...pidsWithArgument(probe.folder), ...childrenOf(process.pid)].filter(isAlive), {
          timeout: 10_000,
        })
        .toEqual([]);
    });

    test.runIf(hosts[host].isDeterministic)(
      'a deterministic host repeats the history exactly',
      { tags: ['deep'] },
      async () => {
        const again = new ProbeRun(host);
        try {
          await exerciseLifecycle(again);
          const withoutPaths = ({ folder }: ProbeRun, history: readonly Op[]): string =>
            JSON.stringify(history).replaceAll(folder, '');
          expect(withoutPaths(again, again.history())).toBe(withoutPaths(probe, probe.history()));
        } finally {
          again.remove();
        }
      },
    );
  });
});
