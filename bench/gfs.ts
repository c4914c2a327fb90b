/**
 * `npm run bench -- gfs`: streams a file through gfs (a master and three chunkservers that sync every mutation), and
 * compares that with a plain copy through a loopback socket into a file that is synced once. The two alternate on the
 * same disk, and the result is their ratio. The data read back is verified.
 *
 * `--mb N` sets the size and `--rounds N` the number of repetitions.
 */
import {
  closeSync,
  fsyncSync,
  mkdirSync,
  mkdtempSync,
  openSync,
  readFileSync,
  rmSync,
  writeFileSync,
  writeSync,
} from 'node:fs';
import { connect, createServer } from 'node:net';
import { loadavg } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { startProcessHost } from '../harness/hosts/javascript/process/index.ts';
import { defaultOptions } from '../harness/plan/index.ts';
import type { Completion } from '../systems/contract.ts';
import { bugsNamed } from '../systems/gfs/bugs.ts';
import { GfsClient } from '../systems/gfs/client.ts';
import { system } from '../systems/gfs/index.ts';
import { settingsFrom } from '../systems/gfs/settings.ts';

const FILE_PATH = '/stream';
const OPERATION_TIMEOUT_MS = 120_000;
/** Bytes per client request, typical for an application. */
const REQUEST_BYTES = 4 * 1024 * 1024;

/** The chunk size from the GFS paper, and timeouts generous enough for a busy machine. */
const GFS_OPTIONS = {
  chunkSize: 67_108_864,
  compactAfter: 268_435_456,
  attemptTimeout: 10_000,
  resend: 2000,
  secondaryTimeout: 10_000,
  deadAfter: 10_000,
  lease: 30_000,
};

const { values } = parseArgs({
  options: { mb: { type: 'string', default: '32' }, rounds: { type: 'string', default: '3' } },
});
const megabytes = Number(values.mb);
const rounds = Number(values.rounds);
const median = (rates: readonly number[]): number => [...rates].sort((a, b) => a - b)[rates.length >> 1]!;
const rateSince = (start: number): number => megabytes / ((performance.now() - start) / 1000);

/** Use the results disk, since the temporary folder may be in memory. */
mkdirSync('results', { recursive: true });
const resultsFolder = mkdtempSync(join('results', 'bench-gfs-'));
try {
  const bytes = Buffer.alloc(megabytes * 1024 * 1024);
  for (let at = 0; at < bytes.length; at++) bytes[at] = (at * 31) >>> 3;
  console.log(`${megabytes} MB, three replicas; load ${loadavg()[0]!.toFixed(1)}`);
  const rates: { copy: number[]; write: number[]; read: number[] } = { copy: [], write: [], read: [] };
  for (let round = 0; round < rounds; round++) {
    rates.copy.push(await measureCopy(bytes, join(resultsFolder, `copy-${round}`)));
    const { write, read } = await measureStreaming(bytes, join(resultsFolder, `gfs-${round}`));
    rates.write.push(write);
    rates.read.push(read);
    console.log(
      `  MB/s: copy ${rates.copy[round]!.toFixed(0)}, write ${write.toFixed(1)}, read ${read.toFixed(1)}`,
    );
  }
  const copy = median(rates.copy);
  const write = median(rates.write);
  const read = median(rates.read);
  console.log(
    `medians: copy ${copy.toFixed(0)} MB/s; write ${write.toFixed(1)} MB/s = ${(write / copy).toFixed(3)} of it (goal: at least 0.2); read ${read.toFixed(1)} MB/s = ${(read / copy).toFixed(3)} of it`,
  );
} finally {
  rmSync(resultsFolder, { recursive: true, force: true });
}

/** MB/s of a plain copy. */
async function measureCopy(bytes: Buffer, path: string): Promise<number> {
  const source = `${path}-source`;
  writeFileSync(source, bytes);
  const start = performance.now();
  await new Promise<void>((resolve, reject) => {
    const file = openSync(path, 'w');
    const server = createServer((socket) => {
      socket.on('data', (piece) => void writeSync(file, piece as Buffer));
      socket.on('error', reject);
      socket.on('end', () => {
        fsyncSync(file);
        closeSync(file);
        server.close(() => resolve());
      });
    });
    server.listen(0, '127.0.0.1', () => {
      const address = server.address();
      if (address === null || typeof address === 'string') throw new Error('no port');
      connect(address.port, '127.0.0.1').end(readFileSync(source));
    });
  });
  return rateSince(start);
}

/** Returns the MB/s of writing the bytes sequentially through gfs, and of reading them back. */
async function measureStreaming(
  bytes: Buffer,
  directory: string,
): Promise<{ readonly write: number; readonly read: number }> {
  mkdirSync(directory, { recursive: true });
  const config = { bugs: [], options: { ...defaultOptions(system), ...GFS_OPTIONS } };
  const host = await startProcessHost({
    system: 'gfs',
    ...config,
    nodes: ['n1', 'n2', 'n3', 'n4'],
    directory,
    seed: 1,
    onEvent: (event) => console.error(event),
  });
  try {
    const client = new GfsClient(host.clientEnv(1), settingsFrom(config.options), bugsNamed(config.bugs));
    await runOperation((done) => client.invoke({ f: 'create', key: FILE_PATH }, OPERATION_TIMEOUT_MS, done));
    await runOperation((done) =>
      client.writeBytes(FILE_PATH, 0, bytes.subarray(0, 1), OPERATION_TIMEOUT_MS, done),
    );
    const writing = performance.now();
    for (let at = 0; at < bytes.length; at += REQUEST_BYTES) {
      await runOperation((done) =>
        client.writeBytes(FILE_PATH, at, bytes.subarray(at, at + REQUEST_BYTES), OPERATION_TIMEOUT_MS, done),
      );
    }
    const write = rateSince(writing);
    const reading = performance.now();
    const readPieces: Uint8Array[] = [];
    for (let at = 0; at < bytes.length; at += REQUEST_BYTES) {
      await runOperation((done) =>
        client.readBytes(FILE_PATH, at, REQUEST_BYTES, OPERATION_TIMEOUT_MS, (completion, content) => {
          readPieces.push(content);
          done(completion);
        }),
      );
    }
    const read = rateSince(reading);
    if (!bytes.equals(Buffer.concat(readPieces))) throw new Error('what was read is not what was written');
    client.close();
    return { write, read };
  } finally {
    await host.stop();
  }
}

/** Runs one client operation. Rejects unless it succeeds. */
function runOperation(operation: (done: (completion: Completion) => void) => void): Promise<void> {
  return new Promise((resolve, reject) => {
    operation((completion) => {
      if (completion.type === 'ok') resolve();
      else reject(new Error(`${completion.type} ${completion.error ?? ''}`));
    });
  });
}
