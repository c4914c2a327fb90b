/** Test cases for faults that restart nodes or affect their disks, with what the probe nodes must observe. */
import { expect } from 'vitest';
import { DATA_LOSS_KINDS, DISK_FAULT_KINDS } from '../../../../nemesis/entry.ts';
import type { Losses } from '../../../../nemesis/host.ts';
import type { HostDefinition } from '../../definition.ts';
import type { Observation } from './probe-run.ts';
import {
  observedDurations,
  expectAtLeast,
  distinctResults,
  observedValues,
  type FaultEntry,
  type FaultTestRow,
} from './row.ts';
import type { ProbeObservations } from './seen.ts';

const SLOW_DISK_MS = 200;
const ARM_ACTION: FaultEntry = { fault: 'do', target: 'n1', run: 'arm' };

/**
 * The disk states that may remain after each kind of power loss, as patterns for the probe's report `PAGES EARLY-NAMES
 * LATE-NAMES` (see `program.py`).
 */
const EXPECTED_DISK_STATES: Record<Losses | 'nothing', { readonly always: RegExp; readonly once?: RegExp }> =
  {
    nothing: { always: /^n+ \++ \++$/ },
    unsynced: { always: /^o+ \++ \++$/ },
    torn: { always: /^n*o* \++ \++$/, once: /no/ },
    names: { always: /^n*o* \++ \+*-*$/, once: /-/ },
    pages: { always: /^[no]+ \++ \++$/, once: /on/ },
    any: { always: /^[no]+ \++ \+*-*$/, once: /on.*-/ },
    folders: { always: /^n*o* (\++ \+*-*|\+*-+ -+)$/, once: /- -/ },
  };

export function diskRows({ runs }: HostDefinition): readonly FaultTestRow[] {
  const crash = { fault: 'crash', target: 'n1' } as const;
  return [
    ...DISK_FAULT_KINDS.map((faultKind) => DISK_FAULT_ROWS[faultKind]),
    { modules: moduleCrashRow, programs: rowWithUnsyncedData, maelstrom: restartRow, running: restartRow }[
      runs
    ]('crash', crash),
    rowWithUnsyncedData('shutdown', { fault: 'shutdown', target: 'n1' }),
    ...DATA_LOSS_KINDS.map((loses) =>
      rowWithUnsyncedData(`power-loss, ${loses}`, { fault: 'power-loss', target: 'n1', loses }, loses),
    ),
    bitFlipRow,
  ];
}

/** Checks that `node` started again, once, with all that it had synced. */
function expectOneRestart(
  { host, before, since }: ProbeObservations,
  node: string,
  isGraceful = false,
): Observation {
  const starts = since(node, 'start');
  expect(starts).toHaveLength(1);
  expect(since(node, 'sigterm')).toHaveLength(isGraceful ? 1 : 0);
  if (host.runs !== 'maelstrom') {
    const previous = before(node, 'start').at(-1)!;
    const [writes, syncs] = ['write', 'sync'].map((kind) =>
      before(node, kind).filter(({ began }) => began >= previous.ended),
    ) as [Observation[], Observation[]];
    // Each sync follows a write of one byte. On a full disk the write fails, although the sync succeeds.
    const durable = syncs.filter(
      ({ result }, index) => result === 'ok' && (writes[index]?.result ?? 'ok') === 'ok',
    );
    expectAtLeast([starts[0]!.sizes!.synced], previous.sizes!.synced + durable.length);
  }
  return starts[0]!;
}

function restartRow(name: string, entry: FaultEntry): FaultTestRow {
  const node = String(entry['target']);
  return {
    name,
    entry,
    silencedNode: node,
    checkDuring({ during }) {
      expect(during(node, 'beat')).toEqual([]);
      expect(distinctResults(during('n2', 'dial', node))).not.toContain('ok');
    },
    checkAfter: (seen) => void expectOneRestart(seen, node),
  };
}

/** The test case for a crash of a JavaScript system, after which a prefix of the unsynced writes may remain. */
function moduleCrashRow(name: string, entry: FaultEntry): FaultTestRow {
  return {
    ...restartRow(name, entry),
    checkAfterSomeRound(seen) {
      const previous = seen.before('n1', 'start').at(-1)!;
      const writes = seen.before('n1', 'unsynced-write').filter(({ began }) => began >= previous.ended);
      expect(expectOneRestart(seen, 'n1').sizes!.unsynced).toBeLessThan(
        previous.sizes!.unsynced! + writes.length,
      );
    },
  };
}

function rowWithUnsyncedData(
  name: string,
  entry: FaultEntry,
  loses: Losses | 'nothing' = 'nothing',
): FaultTestRow {
  const { always, once } = EXPECTED_DISK_STATES[loses];
  const sceneOf = (probeObservations: ProbeObservations): string => {
    const { pages, early, late } = expectOneRestart(
      probeObservations,
      'n1',
      entry.fault === 'shutdown',
    ).scene!;
    return `${pages} ${early} ${late}`;
  };
  return {
    ...restartRow(name, entry),
    prepare: ARM_ACTION,
    checkAfter: (seen) => expect(sceneOf(seen)).toMatch(always),
    ...(once && {
      checkAfterSomeRound: (probeObservations: ProbeObservations) =>
        expect(sceneOf(probeObservations)).toMatch(once),
    }),
  };
}

const expectSyncsAgain = ({ after }: ProbeObservations): void =>
  expect(distinctResults(after('n1', 'sync'))).toContain('ok');

const DISK_FAULT_ROWS: Record<(typeof DISK_FAULT_KINDS)[number], FaultTestRow> = {
  slow: {
    name: 'disk, slow',
    entry: { fault: 'disk', target: 'n1', trouble: 'slow', delay: `${SLOW_DISK_MS}ms` },
    checkDuring({ during }) {
      expectAtLeast(observedDurations(during('n1', 'sync')), SLOW_DISK_MS - 1);
      expect(distinctResults(during('n1', 'sync'))).toEqual(['ok']);
    },
    checkAfter: ({ after }) =>
      expect(Math.min(...observedDurations(after('n1', 'sync')))).toBeLessThan(SLOW_DISK_MS - 1),
  },
  fail: {
    name: 'disk, fail',
    entry: { fault: 'disk', target: 'n1', trouble: 'fail' },
    checkDuring({ during }) {
      expect(distinctResults(during('n1', 'sync'))).toEqual(['EIO']);
      expect(distinctResults(during('n2', 'sync'))).toEqual(['ok']);
    },
    checkAfter: expectSyncsAgain,
  },
  broken: {
    name: 'disk, broken',
    entry: { fault: 'disk', target: 'n1', trouble: 'broken' },
    checkDuring({ host, during }) {
      expect(distinctResults(during('n1', host.runs === 'programs' ? 'write' : 'sync'))).toEqual(['EIO']);
      expect(during('n1', 'read')).not.toEqual([]);
    },
    checkAfter: expectSyncsAgain,
  },
  full: {
    name: 'disk, full',
    entry: { fault: 'disk', target: 'n1', trouble: 'full' },
    checkDuring({ host, during }) {
      // In a JavaScript system an append cannot fail, so the sync reports the error.
      expect(distinctResults(during('n1', host.runs === 'programs' ? 'write' : 'sync'))).toEqual(['ENOSPC']);
      expect(during('n1', 'read')).not.toEqual([]);
    },
    checkAfter: expectSyncsAgain,
  },
};

const bitFlipRow: FaultTestRow = {
  ...restartRow('flip', { fault: 'flip', target: 'n3' }),
  checkAfter(seen) {
    expectOneRestart(seen, 'n3');
    // In this probe, a read reports how many stored bits differ from what was written.
    expect(new Set(observedValues(seen.before('n3', 'read')))).toEqual(new Set([0]));
    expect(new Set(observedValues(seen.after('n3', 'read')))).toEqual(new Set([1]));
  },
};
