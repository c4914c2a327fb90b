/** Tests the file system's operations without faults. */
import { describe, expect, test } from 'vitest';
import { Chunkserver } from './chunkserver/chunkserver.ts';
import { parseMessage } from './messages.ts';
import { beginOperation, runOperation, runUntilComplete, startedCluster } from './testing/drive.ts';

test.each(['strong', 'relaxed'])(
  'in %s mode, a GFS file can be created, written, appended to and read',
  (mode) => {
    const cluster = startedCluster({ options: { mode } });
    expect(runOperation(cluster, 'create', '/a')).toEqual({ type: 'ok', node: 'n1' });
    expect(runOperation(cluster, 'create', '/a')).toEqual({ type: 'fail', error: 'exists', node: 'n1' });
    expect(runOperation(cluster, 'read', '/a', { offset: 0, length: 10 })).toMatchObject({
      type: 'ok',
      value: '',
    });
    expect(runOperation(cluster, 'write', '/a', { offset: 3, data: 'bytes' })).toMatchObject({ type: 'ok' });
    expect(runOperation(cluster, 'read', '/a', { offset: 0, length: 6 })).toMatchObject({
      value: '\0\0\0byt',
    });
    expect(runOperation(cluster, 'read', '/a', { offset: 4, length: 100 })).toMatchObject({ value: 'ytes' });
    expect(runOperation(cluster, 'stat', '/a')).toMatchObject({ value: { length: 8 } });
    expect(runOperation(cluster, 'append', '/log', { data: 'one', create: true })).toMatchObject({
      type: 'ok',
      value: 12,
    });
    expect(runOperation(cluster, 'append', '/log', { data: 'two' })).toMatchObject({ type: 'ok', value: 27 });
    expect(runOperation(cluster, 'records', '/log', {})).toMatchObject({
      value: [
        [12, 'one'],
        [27, 'two'],
      ],
    });
    expect(runOperation(cluster, 'list')).toEqual({ type: 'ok', value: ['/a', '/log'], node: 'n1' });
    expect(runOperation(cluster, 'stat', '/none')).toMatchObject({ type: 'ok', value: null });
  },
);

test('reads and writes across a chunk boundary are split and joined', () => {
  const cluster = startedCluster({ options: { chunkSize: 128 } });
  const data = Array.from({ length: 500 }, (_, at) => String.fromCharCode(at % 256)).join('');
  expect(runOperation(cluster, 'write', '/a', { offset: 100, data, create: true })).toMatchObject({
    type: 'ok',
  });
  expect(runOperation(cluster, 'read', '/a', { offset: 110, length: 400 })).toMatchObject({
    value: data.slice(10, 410),
  });
  expect(runOperation(cluster, 'stat', '/a')).toMatchObject({ value: { length: 600 } });
});

test('a GFS record that does not fit in its chunk is written to the next chunk, after padding', () => {
  const cluster = startedCluster({ options: { chunkSize: 128 } });
  const records = ['a', 'b', 'c', 'd'].map((letter) => letter.repeat(32));
  const offsets = records.map(
    (data) => runOperation(cluster, 'append', '/log', { data, create: true }).value,
  );
  // A chunk of 128 bytes holds two frames of 44 bytes.
  expect(offsets).toEqual([12, 56, 140, 184]);
  expect(runOperation(cluster, 'records', '/log', {}).value).toEqual(
    records.map((data, at) => [offsets[at], data]),
  );
  expect(cluster.marks['chunk-padded']).toBe(1);
});

test('a GFS snapshot keeps the earlier content, and writes to either file do not affect the other', () => {
  const cluster = startedCluster();
  runOperation(cluster, 'write', '/a', { offset: 0, data: 'before', create: true });
  expect(runOperation(cluster, 'snapshot', '/a', '/b')).toMatchObject({ type: 'ok' });
  expect(runOperation(cluster, 'write', '/a', { offset: 0, data: 'after.' })).toMatchObject({ type: 'ok' });
  expect(runOperation(cluster, 'read', '/a', { offset: 0, length: 9 })).toMatchObject({ value: 'after.' });
  expect(runOperation(cluster, 'read', '/b', { offset: 0, length: 9 })).toMatchObject({ value: 'before' });
  expect(runOperation(cluster, 'write', '/b', { offset: 2, data: '!' })).toMatchObject({ type: 'ok' });
  expect(runOperation(cluster, 'read', '/a', { offset: 0, length: 9 })).toMatchObject({ value: 'after.' });
  expect(runOperation(cluster, 'read', '/b', { offset: 0, length: 9 })).toMatchObject({ value: 'be!ore' });
});

test('files can be renamed, and deleted files are garbage-collected later', () => {
  const cluster = startedCluster({ options: { trash: 500 } });
  runOperation(cluster, 'write', '/a', { offset: 0, data: 'text', create: true });
  expect(runOperation(cluster, 'rename', '/a', '/b')).toMatchObject({ type: 'ok' });
  expect(runOperation(cluster, 'rename', '/a', '/c')).toMatchObject({ type: 'fail', error: 'no-such-file' });
  expect(runOperation(cluster, 'read', '/b', { offset: 0, length: 9 })).toMatchObject({ value: 'text' });
  expect(runOperation(cluster, 'delete', '/b')).toMatchObject({ type: 'ok' });
  expect(runOperation(cluster, 'read', '/b', { offset: 0, length: 9 })).toMatchObject({
    error: 'no-such-file',
  });
  cluster.queue.run(2000);
  for (const id of cluster.nodes) {
    expect(
      cluster
        .getNode(id)
        .disk.list()
        .filter((file) => file.startsWith('chunk-')),
    ).toEqual([]);
  }
});

/** Returns text that contains every byte value and does not repeat at piece boundaries. */
const textOfLength = (length: number): string =>
  Array.from({ length }, (_, at) => String.fromCharCode(((at * 31) >>> 3) % 256)).join('');

describe('a write that is longer than a mutation', () => {
  const options = { chunkSize: 4_194_304, compactAfter: 16_777_216 };
  const data = textOfLength(2_700_000);

  test('a long GFS write is pushed to the replicas before the primary orders it, and is read back unchanged', () => {
    const cluster = startedCluster({ options });
    const pushes: string[] = [];
    cluster.onArriving = ({ inFlightMessage }) => {
      const message = parseMessage(inFlightMessage.message.json);
      if (message?.type === 'push') pushes.push(`push ${message.id.split('-')[1]}`);
      if (message?.type === 'prepare' && message.mutations.length > 0) {
        pushes.push(
          ...message.mutations.map(([, , , , seq, sent]) => `order ${seq}${sent ? ' with data' : ''}`),
        );
      }
    };
    expect(runOperation(cluster, 'write', '/a', { offset: 5, data, create: true })).toMatchObject({
      type: 'ok',
    });
    // Each mutation is pushed before the previous one is ordered, and no data is sent twice.
    expect(pushes.slice(0, pushes.indexOf('order 1'))).toContain('push 2');
    expect(pushes.slice(0, pushes.indexOf('order 2'))).toContain('push 3');
    expect(pushes.filter((line) => line.startsWith('order'))).toEqual([
      'order 1',
      'order 1',
      'order 2',
      'order 2',
      'order 3',
      'order 3',
    ]);
    expect(pushes.filter((line) => line === 'push 1')).toHaveLength(2 * 4);
    const read = runOperation(cluster, 'read', '/a', { offset: 0, length: 3_000_000 });
    expect(read.value === `\0\0\0\0\0${data}`).toBe(true);
  });

  test('a long GFS write succeeds even if the push buffer is too small for it', { tags: ['deep'] }, () => {
    const cluster = startedCluster({ options: { ...options, pushBuffer: 1_500_000 } });
    expect(runOperation(cluster, 'write', '/a', { offset: 5, data, create: true })).toMatchObject({
      type: 'ok',
    });
    expect(cluster.marks['data-evicted']).toBeGreaterThan(0);
    const read = runOperation(cluster, 'read', '/a', { offset: 5, length: 3_000_000 });
    expect(read.value === data).toBe(true);
  });

  test('a long GFS write survives a crash of all nodes', { tags: ['deep'] }, () => {
    const cluster = startedCluster({ options });
    runOperation(cluster, 'write', '/a', { offset: 0, data, create: true });
    for (const id of cluster.nodes) cluster.crashNow(id, () => ({ operations: 0, tornBytes: 0 }));
    for (const id of cluster.nodes) cluster.getNode(id).start();
    const read = runOperation(cluster, 'read', '/a', { offset: 0, length: 3_000_000 });
    expect(read.value === data).toBe(true);
  });
});

test(
  'GFS mutations in flight per chunk are bounded, and concurrent long writes all succeed',
  { tags: ['deep'] },
  () => {
    const cluster = startedCluster({ options: { chunkSize: 8_388_608, compactAfter: 16_777_216 } });
    runOperation(cluster, 'create', '/a');
    const size = 2_000_000;
    const writes = ['a', 'b', 'c', 'd'].map((letter, at) =>
      beginOperation(
        cluster.client(),
        'write',
        '/a',
        { offset: at * size, data: letter.repeat(size) },
        20_000,
      ),
    );
    let peakTailBytes = 0;
    cluster.onArriving = () => {
      for (const id of cluster.nodes) {
        const { node } = cluster.getNode(id);
        if (!(node instanceof Chunkserver)) continue;
        for (const { tailBytes } of node.serverState.chunks.values())
          peakTailBytes = Math.max(peakTailBytes, tailBytes);
      }
    };
    for (const write of writes) expect(runUntilComplete(cluster, write)).toMatchObject({ type: 'ok' });
    // The uncommitted data must fit in one frame, even on replicas that have not learned of the latest commits.
    expect(peakTailBytes).toBeGreaterThan(1_048_576);
    expect(peakTailBytes).toBeLessThanOrEqual(6 * 1_048_576);
    expect(cluster.marks['overloaded']).toBeGreaterThan(0);
    const read = runOperation(cluster, 'read', '/a', { offset: 0, length: 4 * size });
    expect(read.value === ['a', 'b', 'c', 'd'].map((letter) => letter.repeat(size)).join('')).toBe(true);
  },
);
