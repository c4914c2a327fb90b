/** Checks the results directory. Nodes store their data there, so its disk is the disk under test. */
import {
  closeSync,
  existsSync,
  fsyncSync,
  mkdtempSync,
  openSync,
  rmSync,
  statfsSync,
  writeSync,
} from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import type { Diagnostic } from './finding.ts';

const SYNC_SAMPLES = 20;
const TEST_BLOCK = Buffer.alloc(4096, 1);
const SLOW_SYNC_MS = 20;
const MIN_FREE_SPACE_BYTES = 2 ** 30;
/** Linux `statfs` type numbers of the in-memory file systems tmpfs and ramfs. */
const MEMORY_FILE_SYSTEMS = [0x01021994, 0x858458f6];

/** Checks the directory `resultsFolder`, or its nearest existing ancestor if `resultsFolder` does not exist yet. */
export async function diagnoseResultsFolder(resultsFolder: string): Promise<readonly Diagnostic[]> {
  const folder = nearestExistingFolder(resolve(resultsFolder));
  const name = 'results';
  let scratch: string;
  try {
    scratch = mkdtempSync(join(folder, '.faultline-doctor-'));
  } catch (error) {
    const reason = error instanceof Error ? error.message : String(error);
    return [
      {
        name,
        state: 'missing',
        found: reason,
        hint: 'choose another directory with --out DIR',
        needed: true,
      },
    ];
  }
  try {
    return [diagnoseFreeSpace(folder), checkSyncLatency(scratch)];
  } finally {
    rmSync(scratch, { recursive: true, force: true });
  }
}

function nearestExistingFolder(folder: string): string {
  return existsSync(folder) || dirname(folder) === folder ? folder : nearestExistingFolder(dirname(folder));
}

function diagnoseFreeSpace(folder: string): Diagnostic {
  const { bavail, bsize } = statfsSync(folder);
  const free = bavail * bsize;
  const found = `writable; ${(free / 2 ** 30).toFixed(1)} GiB free`;
  if (free >= MIN_FREE_SPACE_BYTES) return { name: 'results', state: 'ok', found };
  return {
    name: 'results',
    state: 'poor',
    found,
    hint: 'a run stores its history and all node data: free some space, or use --out DIR',
  };
}

function checkSyncLatency(scratch: string): Diagnostic {
  const name = 'fsync';
  const fd = openSync(join(scratch, 'sync'), 'a');
  const times: number[] = [];
  try {
    for (let n = 0; n < SYNC_SAMPLES; n++) {
      const begin = performance.now();
      writeSync(fd, TEST_BLOCK);
      fsyncSync(fd);
      times.push(performance.now() - begin);
    }
  } finally {
    closeSync(fd);
  }
  times.sort((a, b) => a - b);
  const median = times[SYNC_SAMPLES / 2]!;
  const found = `median ${median.toFixed(2)} ms, longest ${times.at(-1)!.toFixed(1)} ms, of ${SYNC_SAMPLES}`;
  if (process.platform === 'linux' && MEMORY_FILE_SYSTEMS.includes(statfsSync(scratch).type)) {
    return {
      name,
      state: 'poor',
      found: `${found}; in memory`,
      hint: 'syncs do not reach a disk here; use --out with a directory on a real disk',
    };
  }
  if (median <= SLOW_SYNC_MS) return { name, state: 'ok', found };
  return {
    name,
    state: 'poor',
    found,
    hint: 'slow syncs delay every write: use lower rates, or --out on a faster disk',
  };
}
