/** Every fault does what docs/reference/faults.md says, as seen from inside the nodes: one table of host × fault × mode. */
import { beforeAll, describe, expect, test } from 'vitest';
import { faultLimits } from '../programs/netns/support.ts';
import { HOST_NAMES, hosts, isSimulator, type HostName } from '../registry.ts';
import { diskRows } from './testing/disk-rows.ts';
import { networkRows } from './testing/network-rows.ts';
import { nodeRows } from './testing/node-rows.ts';
import { availableHosts, PROBED_HOSTS } from './testing/probe-run.ts';
import { checkDuring, type FaultTestRow } from './testing/row.ts';
import { runRows, type FaultTableResult } from './testing/run-rows.ts';

const hostAvailability = await availableHosts();

function faultRowsForHost(name: HostName): readonly FaultTestRow[] {
  const host = hosts[name];
  return [...networkRows(host), ...nodeRows, ...diskRows(host)].filter(({ entry }) =>
    host.faults.includes(entry.fault),
  );
}

/** An ordinary user may have namespaces, but no access to the devices that some faults need. */
function canRun(host: HostName, { entry, prepare }: FaultTestRow): boolean {
  const lacking = host === 'netns' ? faultLimits().flatMap((limit) => limit.faults) : [];
  return (
    hostAvailability.includes(host) && ![entry, prepare].some((one) => one && lacking.includes(one.fault))
  );
}

/** Makes one run per host, all at the same time, and tests each row against the run of its host. */
function defineRowTests(plans: readonly (readonly [HostName, readonly FaultTestRow[]])[]): void {
  const runs = new Map<HostName, Promise<FaultTableResult>>();
  beforeAll(async () => {
    for (const [host, rows] of plans) {
      const possible = rows.filter((row) => canRun(host, row));
      if (possible.length > 0) runs.set(host, runRows(host, possible));
    }
    await Promise.allSettled(runs.values());
  }, 900_000);
  for (const [host, rows] of plans) {
    for (const row of rows) {
      test.skipIf(!canRun(host, row))(
        `on host ${host}, nodes observe the documented effect of the fault: ${row.name}`,
        { tags: ['deep'] },
        async () => {
          const { errors, control } = await runs.get(host)!;
          if (errors.has(row)) throw errors.get(row);
          expect(() => checkDuring(row, control), 'the check fails without the fault').toThrow();
        },
      );
    }
  }
}

const NETNS_ROW_NAMES = ['partition, reset, out', 'power-loss, unsynced'];

describe('a few faults', () =>
  defineRowTests([
    ['sim', faultRowsForHost('sim')],
    ['netns', faultRowsForHost('netns').filter(({ name }) => NETNS_ROW_NAMES.includes(name))],
  ]));

describe('every fault', { tags: ['deep'] }, () => {
  // PROBE_HOSTS=netns,stdio selects hosts.
  const selected = process.env['PROBE_HOSTS']?.split(',') ?? HOST_NAMES;
  defineRowTests(
    PROBED_HOSTS.filter((host) => selected.includes(host) && !isSimulator(host)).map((host) => [
      host,
      faultRowsForHost(host),
    ]),
  );
});

/** An upgrade needs two releases of a program, a hold a compiled one, a rejoin a cluster, a procedure a module, and `move` and `dns` names; their own tests provide them. */
const FAULTS_TESTED_ELSEWHERE: readonly string[] = ['upgrade', 'hold', 'rejoin', 'procedure', 'move', 'dns'];

test.each(PROBED_HOSTS)(
  'the table of expected fault effects has a row for every fault of host %s',
  (host) => {
    const expected = hosts[host].faults.filter((fault) => !FAULTS_TESTED_ELSEWHERE.includes(fault));
    expect(new Set(faultRowsForHost(host).map(({ entry }) => entry.fault))).toEqual(new Set(expected));
  },
);
