/** Tests how a chunkserver recovers a chunk's file after a crash or disk corruption. */
import { describe, expect, test } from 'vitest';
import { SimDisk } from '../../../harness/hosts/javascript/sim/disk.ts';
import type { DiskToken } from '../../contract.ts';
import { textToBytes } from '../bytes.ts';
import { Chunk } from './chunk.ts';

const FILE = 'chunk-7';

/** Returns a disk whose pending operations become durable when `flush` is called. */
function createFlushableDisk(onDone: (token: DiskToken) => void): {
  readonly disk: SimDisk;
  readonly flush: () => void;
} {
  const due: (() => void)[] = [];
  const disk = new SimDisk({
    now: () => 0,
    schedule: (_time, finish) => due.push(finish),
    duration: () => 0,
    complete: ({ token }) => onDone(token),
    fail: ({ error }) => expect(error).toBeUndefined(),
  });
  const flush = (): void => {
    for (let finish = due.shift(); finish !== undefined; finish = due.shift()) finish();
  };
  return { disk, flush };
}

function createChunk(disk: SimDisk, compactAfter = 10_000): Chunk {
  return new Chunk(disk, 7, {
    size: 1024,
    isStronglyConsistent: true,
    compactAfter,
    onCompacted: () => undefined,
  });
}

/** Returns a chunk with three mutations on disk, two of them committed. */
function chunkWithMutations(compactAfter?: number) {
  const { disk, flush } = createFlushableDisk((token) => void chunk.file.onDiskCompletion(token));
  const chunk = createChunk(disk, compactAfter);
  chunk.raiseVersion(3, false);
  chunk.beginVersion(3, 0, 0, []);
  chunk.prepare([1, 'write', 0, 11, 1, textToBytes('one')]);
  chunk.prepare([2, 'append', 3, 12, 5, textToBytes('-two')]);
  chunk.commitTo(2);
  chunk.prepare([3, 'write', 0, 11, 2, textToBytes('ONE')]);
  flush();
  return { chunk, disk, flush };
}

function contentOf(chunk: Chunk): string {
  return Buffer.from(chunk.read(0, 1024)).toString('latin1');
}

describe.each([
  ['as it was written', undefined],
  ['rewritten after each mutation', 1],
])('%s', (_, compactAfter) => {
  test('GFS chunkserver recovery restores a chunk, and keeps mutations that may be uncommitted as pending', () => {
    const { disk } = chunkWithMutations(compactAfter);
    const recoveredChunk = createChunk(disk);
    expect(recoveredChunk.recover(true)).toEqual({ torn: 0 });
    expect({
      version: recoveredChunk.version,
      begun: recoveredChunk.lastBeginVersion,
      last: recoveredChunk.lastSerial,
    }).toEqual({
      version: 3,
      begun: 3,
      last: 3,
    });
    recoveredChunk.commitTo(3);
    expect(contentOf(recoveredChunk)).toBe('ONE-two');
    expect(recoveredChunk.lastMutationOf(11)).toMatchObject({ seq: 2, offset: 0 });
    expect(recoveredChunk.lastMutationOf(12)).toMatchObject({ seq: 5, offset: 3 });
  });

  test('a flipped bit in a GFS chunk file is either detected or affects no mutation', () => {
    const size = chunkWithMutations(compactAfter).disk.read(FILE)!.length;
    for (let offset = 0; offset < size; offset++) {
      const { disk } = chunkWithMutations(compactAfter);
      disk.flipBit(FILE, offset, offset % 8);
      const recoveredChunk = createChunk(disk);
      const found = recoveredChunk.recover(true);
      if (found !== undefined && 'damagedAt' in found) continue;
      recoveredChunk.commitTo(3);
      expect({ offset, text: contentOf(recoveredChunk), last: recoveredChunk.lastSerial }).toEqual({
        offset,
        text: 'ONE-two',
        last: 3,
      });
    }
  });
});

test('GFS chunkserver recovery drops a torn write at any position and keeps the synced data before it', () => {
  const whole = chunkWithMutations();
  whole.chunk.prepare([4, 'write', 0, 11, 3, textToBytes('torn')]);
  const sizes = whole.disk.read(FILE)!.length - chunkWithMutations().disk.read(FILE)!.length;
  for (let tornBytes = 1; tornBytes < sizes; tornBytes++) {
    const { chunk, disk } = chunkWithMutations();
    chunk.prepare([4, 'write', 0, 11, 3, textToBytes('torn')]);
    disk.crash(() => ({ operations: 0, tornBytes }));
    const recoveredChunk = createChunk(disk);
    const found = recoveredChunk.recover(true);
    // Recovery succeeds: after the last complete mutation, only the end-of-sync marker is missing.
    expect(found).toBeDefined();
    expect([3, 4]).toContain(recoveredChunk.lastSerial);
    recoveredChunk.commitTo(3);
    expect(contentOf(recoveredChunk)).toBe('ONE-two');
  }
});

test('GFS chunkserver recovery drops a long write that is torn in its data or at its end', () => {
  const data = Uint8Array.from({ length: 100_000 }, (_, at) => at * 7);
  const options = {
    size: 200_000,
    isStronglyConsistent: true,
    compactAfter: 1_000_000,
    onCompacted: () => undefined,
  };
  for (const [operations, tornBytes, last] of [
    [0, 1, 3],
    [1, 0, 3],
    [1, 70_000, 3],
    [1, 99_999, 3],
    [2, 0, 4],
  ] as const) {
    const { chunk, disk } = chunkWithMutations();
    chunk.file.append({ op: [4, 'write', 0, 11, 3] }, data);
    disk.crash(() => ({ operations, tornBytes }));
    const again = new Chunk(disk, 7, options);
    expect(again.recover(true)).toBeDefined();
    expect({ operations, torn: tornBytes, last: again.lastSerial }).toEqual({
      operations,
      torn: tornBytes,
      last,
    });
    again.commitTo(4);
    expect(again.read(0, 200_000).length).toBe(last === 4 ? 100_000 : 'ONE-two'.length);
    if (last === 4) expect(Buffer.from(again.read(0, 200_000)).equals(Buffer.from(data))).toBe(true);
  }
});

test('recovery of a long chunk file restores the committed content and leaves few mutations pending', () => {
  const { disk, flush } = createFlushableDisk((token) => void chunk.file.onDiskCompletion(token));
  const options = {
    size: 8_000_000,
    isStronglyConsistent: true,
    compactAfter: 100_000_000,
    onCompacted: () => undefined,
  };
  const chunk = new Chunk(disk, 7, options);
  chunk.raiseVersion(1, false);
  chunk.beginVersion(1, 0, 0, []);
  const length = 300_000;
  for (let serial = 1; serial <= 20; serial++) {
    chunk.prepare([serial, 'write', (serial - 1) * length, 11, serial, new Uint8Array(length).fill(serial)]);
    chunk.commitTo(serial - 2);
  }
  flush();
  const again = new Chunk(disk, 7, options);
  again.recover(true);
  expect(again.lastSerial).toBe(20);
  expect(again.commit).toBeLessThanOrEqual(chunk.commit);
  expect(again.tailBytes).toBeLessThanOrEqual(1_048_576 + 3 * length);
  again.commitTo(20);
  expect(again.length).toBe(20 * length);
  for (let serial = 1; serial <= 20; serial++) expect(again.read((serial - 1) * length, 1)[0]).toBe(serial);
});

test("a new GFS primary's first message keeps a secondary's matching mutations and replaces the others", () => {
  const { chunk, disk, flush } = chunkWithMutations();
  chunk.prepare([4, 'append', 7, 13, 1, textToBytes('gone')]);
  chunk.beginVersion(4, 2, 4, [
    [3, 'write', 0, 11, 2, textToBytes('ONE')],
    [4, 'append', 7, 14, 1, textToBytes('kept')],
  ]);
  flush();
  const recoveredChunk = createChunk(disk);
  recoveredChunk.recover(true);
  recoveredChunk.commitTo(4);
  expect(contentOf(recoveredChunk)).toBe('ONE-twokept');
  expect(recoveredChunk.lastMutationOf(13)).toBeUndefined();
});

test('a crash while a new GFS primary starts never loses mutations that both replicas had', () => {
  const operations = 3;
  for (let survivingOperations = 0; survivingOperations <= operations; survivingOperations++) {
    const { chunk, disk } = chunkWithMutations();
    chunk.beginVersion(4, 0, 3, chunk.tail);
    disk.crash(() => ({ operations: survivingOperations, tornBytes: 0 }));
    const recoveredChunk = createChunk(disk);
    recoveredChunk.recover(true);
    expect({ kept: survivingOperations, last: recoveredChunk.lastSerial }).toEqual({
      kept: survivingOperations,
      last: 3,
    });
  }
});
