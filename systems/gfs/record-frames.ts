/**
 * Record framing. Each record has a checksummed frame, which the GFS paper leaves to applications (§2.7.2). Framing
 * lets readers skip padding and the fragments of failed appends.
 */
import { encodeRecord, HEADER_BYTES, recordAt } from '../kit/records.ts';
import { bytesToText } from './bytes.ts';

/** The offset of the data within a frame. A record's reported offset is that of its data. */
export const FRAME_DATA_OFFSET = HEADER_BYTES;

export function frameRecord(data: Uint8Array): Uint8Array {
  return encodeRecord(data);
}

/** Returns all complete records in a chunk's content, each with the offset of its data. */
export function parseRecords(content: Uint8Array): readonly (readonly [offset: number, data: string])[] {
  const found: (readonly [number, string])[] = [];
  for (let at = 0; at + HEADER_BYTES <= content.length;) {
    const data = recordAt(content, at);
    if (data === undefined) at++;
    else {
      found.push([at + FRAME_DATA_OFFSET, bytesToText(data)]);
      at += HEADER_BYTES + data.length;
    }
  }
  return found;
}
