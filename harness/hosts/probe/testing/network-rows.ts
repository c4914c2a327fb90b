/** Test cases for network faults, with what the probe nodes must observe. */
import { expect } from 'vitest';
import { DIRECTIONS, type Direction } from '../../../../nemesis/entry.ts';
import type { CutMode } from '../../../../nemesis/host.ts';
import type { HostDefinition } from '../../definition.ts';
import {
  receivedMessages,
  observedDurations,
  expectAtLeast,
  distinctResults,
  type FaultTestRow,
} from './row.ts';
import type { ProbeObservations } from './seen.ts';

const DELAY_MS = 80;

export function networkRows(host: HostDefinition): readonly FaultTestRow[] {
  // `cloud.test.ts` has `forget`, after which the connections of these nodes would never work again.
  const cutModes = host.cutModes.filter((mode) => mode !== 'forget');
  return [
    ...cutModes.flatMap((mode) => DIRECTIONS.map((direction) => partitionRow(mode, direction))),
    ...cutModes.flatMap((mode) => DIRECTIONS.map((direction) => clientPartitionRow(mode, direction))),
    delayRow,
    ...packetRows,
  ];
}

function partitionRow(mode: CutMode, direction: Direction): FaultTestRow {
  const links = [
    { from: 'n1', to: 'n2', isCut: direction !== 'in' },
    { from: 'n2', to: 'n1', isCut: direction !== 'out' },
  ];
  return {
    name: `partition, ${mode}, ${direction}`,
    entry: { fault: 'partition', shape: 'one', target: 'n1', mode, direction },
    checkDuring(seen) {
      // Heartbeats can be reported before the host has routed their messages, of which `checkAfter` examines the first three.
      expect(receivedMessages(seen, 'during', 'n2', 'n3').length).toBeGreaterThan(3);
      for (const { from, to, isCut } of links) {
        if (isCut) expect(receivedMessages(seen, 'during', from, to), `${from} to ${to}`).toEqual([]);
        if (seen.host.runs === 'programs') checkConnections(seen, mode, from, to, isCut);
        else if (!isCut)
          expect(receivedMessages(seen, 'during', from, to), `${from} to ${to}`).not.toEqual([]);
      }
    },
    checkAfter(seen) {
      if (seen.host.runs === 'programs' || mode === 'reset') return;
      for (const { from, to } of links.filter(({ isCut }) => isCut)) {
        // Each node sends a message on every heartbeat. Mode `stall` delivers the first messages of the cut after
        // healing; mode `discard` never delivers them.
        const [first, , third] = seen.during(from, 'beat').map(({ began }) => began);
        const earlyMessages = receivedMessages(seen, 'since', from, to).filter(
          ({ began }) => began >= first! && began < third!,
        );
        expect(earlyMessages.length > 0, `messages that ${from} sent during the cut arrive`).toBe(
          mode === 'stall',
        );
      }
    },
  };
}

function checkConnections(
  { host, during, since }: ProbeObservations,
  mode: CutMode,
  from: string,
  to: string,
  isCut: boolean,
): void {
  // A round trip needs both directions. On a busy machine any dial may time out.
  const dials = distinctResults(during(from, 'dial', to));
  if (mode === 'stall') {
    expect(dials, `${from} dials ${to}`).toEqual(['timeout']);
    expect(during(from, 'stream', to), 'streams that broke').toEqual([]);
  } else {
    expect(
      dials.filter((result) => result !== 'timeout'),
      `${from} dials ${to}`,
    ).toEqual(['reset']);
    if (isCut) expect(distinctResults(since(from, 'stream', to))).toContain('reset');
  }
  // Datagrams need no acknowledgements, so they show the open direction. Hosts without packets carry only TCP.
  if (host.faults.includes('packet') || host.needsMachines)
    expect(during(to, 'message', from).length === 0).toBe(isCut);
  else if (mode === 'stall') expect(during(to, 'line', from).length === 0).toBe(isCut);
}

function clientPartitionRow(mode: CutMode, direction: Direction): FaultTestRow {
  return {
    name: `partition of clients, ${mode}, ${direction}`,
    entry: { fault: 'partition', shape: 'clients', target: 'n1', mode, direction },
    checkDuring(seen) {
      const { completions } = seen;
      expect(completions).not.toEqual([]);
      expect(completions.filter(({ type }) => type === 'ok')).toEqual([]);
      // A request that arrived before the cut may be handled after it.
      const texts = completions.map(({ key, value }) => `${key}=${String(value)}`);
      const arrived = seen.during('n1', 'put').filter(({ text }) => texts.includes(text!));
      if (direction !== 'out') expect(arrived).toEqual([]);
      const resets = completions.filter(({ error }) =>
        /ECONNRESET|ECONNREFUSED|EPIPE|closed/.test(error ?? ''),
      );
      const refusals = completions.filter(({ error }) => error === 'not-sent');
      if (mode === 'reset') expect([...resets, ...refusals], JSON.stringify(completions)).not.toEqual([]);
      else expect(resets).toEqual([]);
      expect(receivedMessages(seen, 'during', 'n1', 'n2')).not.toEqual([]);
    },
  };
}

const delayRow: FaultTestRow = {
  name: 'delay',
  entry: { fault: 'delay', delay: `${DELAY_MS}ms` },
  checkDuring(seen) {
    expectAtLeast(observedDurations(receivedMessages(seen, 'during', 'n1', 'n2')), DELAY_MS - 1);
    if (seen.host.runs === 'programs')
      expectAtLeast(observedDurations(seen.during('n1', 'dial', 'n2')), 2 * DELAY_MS - 2);
  },
  checkAfter: (seen) =>
    expect(Math.min(...observedDurations(receivedMessages(seen, 'after', 'n1', 'n2')))).toBeLessThan(
      DELAY_MS - 1,
    ),
};

/** Returns the send times of the messages or datagrams that n2 received from n1, in order of arrival. */
const messageSendTimes = (select: ProbeObservations['during']): number[] =>
  select('n2', 'message', 'n1').map(({ began }) => began);
const sortAscending = (times: readonly number[]): number[] => times.toSorted((a, b) => a - b);

function expectUndisturbed({ after }: ProbeObservations): void {
  const times = messageSendTimes(after);
  expect(times.length).toBeGreaterThan(5);
  expect(new Set(times).size).toBe(times.length);
}

const packetRows: readonly FaultTestRow[] = [
  {
    name: 'packet, loss',
    entry: { fault: 'packet', loss: '100%' },
    checkDuring: ({ during }) => expect(messageSendTimes(during)).toEqual([]),
    checkAfter: expectUndisturbed,
  },
  {
    name: 'packet, duplicate',
    entry: { fault: 'packet', duplicate: '50%' },
    checkDuring({ during }) {
      expect(new Set(messageSendTimes(during)).size).toBeLessThan(messageSendTimes(during).length);
      const lines = during('n2', 'line', 'n1').map(({ began }) => began);
      expect(new Set(lines).size, 'TCP hides duplicates').toBe(lines.length);
    },
    checkAfter: expectUndisturbed,
  },
  {
    name: 'packet, reorder',
    entry: { fault: 'packet', reorder: '50%' },
    checkDuring: ({ during }) =>
      expect(messageSendTimes(during)).not.toEqual(sortAscending(messageSendTimes(during))),
    checkAfter: expectUndisturbed,
  },
];
