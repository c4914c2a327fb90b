/** The file in which the tracer tells the driver where and when each write to a node's output began. */
import { closeSync, openSync, readSync } from 'node:fs';
import type { OutputBatches, OutputWrite } from '../../platform/os/output-log.ts';
import { request } from './requests.ts';

/** A record has two doubles: the offset, and the ns since the output is followed. */
const RECORD_BYTES = 16;
const RECORDS_PER_READ = 1024;

export const writesFileOf = (bell: string): string => `${bell}.writes`;

export const encodeWrite = (offset: number, time: number): Float64Array => Float64Array.of(offset, time);

/** For the driver. See `TracerControl.followOutput`. */
export function batchOutput(fd: number, bell: string, patterns: readonly string[]): OutputBatches {
  request('followOutput', fd, bell, patterns);
  const start = process.hrtime.bigint();
  const file = openSync(writesFileOf(bell), 'r');
  const records = new Float64Array(2 * RECORDS_PER_READ);
  let position = 0;
  return {
    bell,
    takeWrites() {
      const now = Number(process.hrtime.bigint() - start);
      const writes: OutputWrite[] = [];
      for (let count = RECORDS_PER_READ; count === RECORDS_PER_READ; position += count * RECORD_BYTES) {
        count = Math.floor(readSync(file, records, 0, records.byteLength, position) / RECORD_BYTES);
        for (let nth = 0; nth < count; nth++)
          writes.push([records[2 * nth]!, (now - records[2 * nth + 1]!) / 1e6]);
      }
      return writes;
    },
    close: () => closeSync(file),
  };
}
