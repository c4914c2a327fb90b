/**
 * A run compresses a long history. Every command must treat such a folder like the plain one.
 *
 * @module-tag deep
 */
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { beforeAll, describe, expect, test } from 'vitest';
import { temporaryFolder } from '../../testing/temporary-folder.ts';
import { compressBlock } from '../../history/blocks.ts';
import { packFolder, unpackFolder } from '../campaign/workers/queue/packed-folder.ts';
import { faultlineIn } from './testing/in-process.ts';

const PLAN = `name: short
system: { name: raft-kv, nodes: 3, bugs: [stale-read], options: { checkQuorum: false } }
host: sim
workload: { name: kv, clients: 20, rate: 300/s, keys: 1, ops: { get: 15, put: 1 } }
nemesis: [{ fault: partition, shape: isolate-leader, every: 2s, for: 1500ms, after: 500ms }]
time: 4s
seed: 1
`;

const root = temporaryFolder('compressed-folder');

let uncompressedFolder: string;
beforeAll(async () => {
  writeFileSync(join(root, 'plan.yaml'), PLAN);
  expect((await faultlineIn(root, 'run', 'plan.yaml')).exitCode).toBe(1);
  uncompressedFolder = mkdtempSync(join(root, 'plain-'));
  cpSync(join(root, 'results/latest'), join(uncompressedFolder, 'run'), {
    recursive: true,
    dereference: true,
  });
});

function compressInBlocks(history: Buffer): Buffer {
  const lines = history.toString().split(/(?<=\n)/);
  const blocks = [];
  while (lines.length > 0) blocks.push(compressBlock(Buffer.from(lines.splice(0, 100).join(''))));
  return Buffer.concat(blocks);
}

describe.each([
  ['by the run', compressInBlocks],
  ['by gzip', (history: Buffer) => gzipSync(history)],
])('a history compressed %s', (_, compress) => {
  let compressed: string;
  beforeAll(() => {
    // Pack and unpack the folder, as happens to a run of a queue worker.
    const source = mkdtempSync(join(root, 'source-'));
    cpSync(join(uncompressedFolder, 'run'), source, { recursive: true });
    writeFileSync(join(source, 'history.jsonl.gz'), compress(readFileSync(join(source, 'history.jsonl'))));
    rmSync(join(source, 'history.jsonl'));
    compressed = mkdtempSync(join(root, 'compressed-'));
    unpackFolder(packFolder(source), join(compressed, 'run'));
  });

  test.each([
    [['check', 'run'], 1],
    [['inspect', 'run'], 0],
    [['inspect', 'run', '--process', '1'], 0],
    [['inspect', 'run', '--ops', '--time', '0.5s..0.6s'], 0],
  ])('the command %j prints the same output for a compressed history', async (args, exitCode) => {
    const expected = await faultlineIn(uncompressedFolder, ...args);
    const found = await faultlineIn(compressed, ...args);
    expect(found).toMatchObject({ exitCode, stderr: expected.stderr });
    expect(found.stdout.replaceAll('.jsonl.gz', '.jsonl')).toBe(expected.stdout);
  });

  test('report writes the same page for a compressed history', async () => {
    for (const folder of [uncompressedFolder, compressed])
      expect((await faultlineIn(folder, 'report', 'run')).exitCode).toBe(0);
    const [expected, found] = [uncompressedFolder, compressed].map((folder) =>
      readFileSync(join(folder, 'run/report.html'), 'utf8'),
    );
    const withoutFiles = (page = ''): string => page.replace(/<section id="files">.*?<\/section>/s, '');
    expect(withoutFiles(found)).toBe(withoutFiles(expected));
    expect(found).toContain('href="./history.jsonl.gz"');
  });

  test('replay repeats a run whose history is compressed', async () => {
    expect((await faultlineIn(compressed, 'replay', 'run')).stdout).toContain('identical, byte for byte');
    expect((await faultlineIn(compressed, 'replay', 'run', '--host', 'sim')).stdout).toContain('1 of 1 run');
  });

  test('shrink reduces a run whose history is compressed', async () => {
    const { exitCode, stdout } = await faultlineIn(
      compressed,
      'shrink',
      'run',
      '--budget',
      '500ms',
      '--json',
    );
    expect(exitCode).toBe(0);
    expect(JSON.parse(stdout)).toMatchObject({ verdict: { verdict: 'invalid' } });
  });
});

test('shrink refuses a run that does not fit in memory', async () => {
  const long = mkdtempSync(join(root, 'long-'));
  cpSync(join(uncompressedFolder, 'run'), long, { recursive: true });
  const verdict = JSON.parse(readFileSync(join(long, 'verdict.json'), 'utf8')) as object;
  writeFileSync(join(long, 'verdict.json'), JSON.stringify({ ...verdict, ops: 1e9 }));
  expect(await faultlineIn(long, 'shrink', '.')).toMatchObject({
    exitCode: 254,
    stderr: expect.stringContaining('1,000,000,000 operations') as string,
  });
});
