/**
 * Tests each seeded bug with the smallest scenario that shows it. With the bug, clients see a violation; without it,
 * the same scenario is correct.
 */
import { expect, test } from 'vitest';
import { CLIENTS } from '../../nemesis/host.ts';
import type { Completion, Json, NodeId, OptionValues } from '../contract.ts';
import type { ArrivingMessage, Cluster } from '../testing/cluster.ts';
import { bugs, type Bug } from './bugs.ts';
import { parseMessage } from './messages.ts';
import {
  beginOperation,
  runOperation,
  runUntilComplete,
  replicasOf,
  startedCluster,
} from './testing/drive.ts';

interface Scenario {
  readonly options?: OptionValues;
  /** Runs the scenario. Returns the violation that clients saw, or undefined if there was none. */
  readonly findViolation: (cluster: Cluster) => string | undefined;
}

const write = (data: string): Json => ({ offset: 0, data, create: true });
const FIRST_THREE_BYTES: Json = { offset: 0, length: 3 };

function isolate(cluster: Cluster, ...ids: readonly NodeId[]): void {
  for (const id of ids) cluster.partition([id], cluster.nodes);
}

function formatResult({ type, value }: Completion): string {
  return type === 'ok' ? JSON.stringify(value) : type;
}

function violationUnless(isRight: boolean, description: string): string | undefined {
  return isRight ? undefined : description;
}

/** A scenario in which a replica misses a write, all other replicas fail, and a client then reads. */
function staleReplica(restartsMaster: boolean): Scenario['findViolation'] {
  return (cluster) => {
    runOperation(cluster, 'write', '/a', write('one'));
    const { primary, secondaries } = replicasOf(cluster, 1);
    const [stale = '', ...others] = secondaries;
    isolate(cluster, stale);
    expect(runOperation(cluster, 'write', '/a', write('two')).type).toBe('ok');
    if (restartsMaster) {
      cluster.crashNow('n1', () => ({ operations: 0, tornBytes: 0 }));
      cluster.getNode('n1').start();
    }
    cluster.healAll();
    isolate(cluster, primary, ...others);
    cluster.queue.run(700);
    const read = runOperation(cluster, 'read', '/a', FIRST_THREE_BYTES);
    return violationUnless(read.type !== 'ok', `read ${formatResult(read)} after two`);
  };
}

/**
 * A scenario in which the primary is cut off from the other nodes, and one client reads from it while another writes
 * elsewhere.
 */
function twoPrimaries(waitFor: number): Scenario['findViolation'] {
  return (cluster) => {
    const reader = cluster.client();
    runOperation(cluster, 'write', '/a', write('one'));
    runOperation(cluster, 'read', '/a', FIRST_THREE_BYTES, reader);
    isolate(cluster, replicasOf(cluster, 1).primary);
    cluster.queue.run(waitFor);
    expect(runOperation(cluster, 'write', '/a', write('two')).type).toBe('ok');
    const read = runOperation(cluster, 'read', '/a', FIRST_THREE_BYTES, reader);
    return violationUnless(read.value === 'two', `read ${formatResult(read)} after two`);
  };
}

const scenarios: { readonly [bug in Bug]: Scenario } = {
  'ack-before-secondaries': {
    options: { lease: 500, deadAfter: 300 },
    findViolation: (cluster) => {
      const writer = cluster.client();
      runOperation(cluster, 'write', '/a', write('one'), writer);
      isolate(cluster, replicasOf(cluster, 1).primary);
      expect(runOperation(cluster, 'write', '/a', write('two'), writer).type).toBe('ok');
      cluster.queue.run(1000);
      const read = runOperation(cluster, 'read', '/a', FIRST_THREE_BYTES);
      return violationUnless(read.value === 'two', `read ${formatResult(read)} after two`);
    },
  },
  'stale-replica-served': { options: { lease: 500, deadAfter: 300 }, findViolation: staleReplica(false) },
  'version-not-persisted': { options: { lease: 500, deadAfter: 300 }, findViolation: staleReplica(true) },
  'overlapping-leases': { options: { lease: 3000, deadAfter: 300 }, findViolation: twoPrimaries(500) },
  'primary-ignores-expiry': { options: { lease: 500, deadAfter: 300 }, findViolation: twoPrimaries(700) },
  'secondaries-unordered': {
    options: { lease: 500, deadAfter: 300 },
    findViolation: (cluster) => {
      runOperation(cluster, 'write', '/a', write('---'));
      const { primary, secondaries } = replicasOf(cluster, 1);
      const [swapped = '', other = ''] = secondaries;
      const writes = ['one', 'two'].map((data) =>
        beginOperation(cluster.client(), 'write', '/a', write(data)),
      );
      // Reorder two mutations on their way to one secondary.
      const waitingMessages: ArrivingMessage[] = [];
      cluster.isHoldingMessages = true;
      while (writes.some(({ completion }) => completion === undefined)) {
        cluster.queue.step();
        for (const arriving of cluster.heldMessages.splice(0)) {
          const { from, to } = arriving.link;
          const message = parseMessage(arriving.inFlightMessage.message.json);
          const isMutation = message?.type === 'prepare' && message.mutations.length > 0;
          if (from === primary && to === swapped && isMutation && waitingMessages.length < 2)
            waitingMessages.push(arriving);
          else cluster.admit(arriving);
        }
        if (waitingMessages.length === 2)
          for (const arriving of waitingMessages.splice(0).reverse()) cluster.admit(arriving);
      }
      cluster.isHoldingMessages = false;
      cluster.queue.run(100);
      const before = runOperation(cluster, 'read', '/a', FIRST_THREE_BYTES);
      isolate(cluster, primary, other);
      cluster.queue.run(700);
      const after = runOperation(cluster, 'read', '/a', FIRST_THREE_BYTES);
      return violationUnless(
        after.value === before.value,
        `read ${formatResult(before)}, then ${formatResult(after)}`,
      );
    },
  },
  'append-visible-before-commit': {
    options: { lease: 500, deadAfter: 300 },
    findViolation: (cluster) => {
      const writer = cluster.client();
      const reader = cluster.client();
      runOperation(cluster, 'append', '/log', { data: 'one', create: true }, writer);
      runOperation(cluster, 'records', '/log', {}, reader);
      isolate(cluster, replicasOf(cluster, 1).primary);
      // Use a timeout so short that the client gives up before it would resend the record.
      const appended = beginOperation(writer, 'append', '/log', { data: 'two' }, 300);
      cluster.queue.run(290);
      const before = runOperation(cluster, 'records', '/log', {}, reader);
      runUntilComplete(cluster, appended);
      cluster.queue.run(1000);
      const after = runOperation(cluster, 'records', '/log', {});
      return violationUnless(
        formatResult(before) === formatResult(after),
        `read ${formatResult(before)}, then ${formatResult(after)}`,
      );
    },
  },
  'no-append-dedup': {
    findViolation: (cluster) => {
      const writer = cluster.client();
      runOperation(cluster, 'append', '/log', { data: 'one', create: true }, writer);
      const { primary } = replicasOf(cluster, 1);
      const second = beginOperation(writer, 'append', '/log', { data: 'two' });
      // Let the data arrive, and then drop the response to the append.
      cluster.queue.run(8);
      cluster.network.cut([{ from: primary, to: CLIENTS }], 'discard');
      cluster.queue.run(200);
      cluster.healAll();
      expect(runUntilComplete(cluster, second).type).toBe('ok');
      const records = runOperation(cluster, 'records', '/log', {}).value;
      const count = Array.isArray(records) ? records.length : 0;
      return violationUnless(count === 2, `${count} records after two appends`);
    },
  },
  'master-acks-before-log': {
    findViolation: (cluster) => {
      cluster.getNode('n1').disk.setFault = { kind: 'slow', delay: 100 };
      expect(runOperation(cluster, 'create', '/a').type).toBe('ok');
      cluster.crashNow('n1', () => ({ operations: 0, tornBytes: 0 }));
      cluster.getNode('n1').start();
      const list = runOperation(cluster, 'list');
      return violationUnless(
        formatResult(list) === '["/a"]',
        `list ${formatResult(list)} after /a was created`,
      );
    },
  },
  'checkpoint-drops-log-tail': {
    options: { checkpointEvery: 5 },
    findViolation: (cluster) => {
      const paths = ['/a', '/b', '/c', '/d', '/e', '/f'];
      const creations = paths.map((path) => beginOperation(cluster.client(), 'create', path));
      for (const creation of creations) expect(runUntilComplete(cluster, creation).type).toBe('ok');
      cluster.queue.run(20);
      cluster.crashNow('n1', () => ({ operations: 0, tornBytes: 0 }));
      cluster.getNode('n1').start();
      const list = runOperation(cluster, 'list');
      return violationUnless(
        formatResult(list) === JSON.stringify(paths),
        `list ${formatResult(list)} after ${paths.join(' ')}`,
      );
    },
  },
  'no-checksum': {
    options: { lease: 500, deadAfter: 300 },
    findViolation: (cluster) => {
      runOperation(cluster, 'write', '/a', write('one'));
      const { primary } = replicasOf(cluster, 1);
      const { disk } = cluster.getNode(primary);
      cluster.crashNow(primary, () => ({ operations: 0, tornBytes: 0 }));
      // Corrupt the last byte of the data, which is followed by a 12-byte end-of-sync marker.
      disk.flipBit('chunk-1', disk.read('chunk-1')!.length - 13, 0);
      cluster.getNode(primary).start();
      cluster.queue.run(1000);
      const read = runOperation(cluster, 'read', '/a', FIRST_THREE_BYTES);
      return violationUnless(read.value === 'one', `read ${formatResult(read)} after one`);
    },
  },
  'split-read-wrong-offset': {
    options: { chunkSize: 128 },
    findViolation: (cluster) => {
      const data = Array.from({ length: 300 }, (_, at) => String.fromCharCode(at % 251)).join('');
      runOperation(cluster, 'write', '/a', write(data));
      const read = runOperation(cluster, 'read', '/a', { offset: 100, length: 150 });
      return violationUnless(read.value === data.slice(100, 250), `read ${formatResult(read)}`);
    },
  },
};

test.each(Object.keys(bugs) as Bug[])(
  'the scenario of the bug %s fails with the bug and passes without it',
  (bug) => {
    const { options = {}, findViolation } = scenarios[bug];
    expect(findViolation(startedCluster({ nodes: 4, options })), 'without the bug').toBeUndefined();
    expect(findViolation(startedCluster({ nodes: 4, options, bugs: [bug] })), 'with the bug').toBeDefined();
  },
);
