/** What nodes of a run said to each other and to clients, from the folder that its history is in (`harness/runner`). */
import { createReadStream } from 'node:fs';
import { dirname, join } from 'node:path';
import { createInterface } from 'node:readline';
import type { Json } from '../../history/op.ts';
import { parseExact } from '../hosts/stdio/exact-json.ts';
import { isSafeFile } from '../store/run-files.ts';
import { MESSAGES } from '../store/run-folder.ts';

export interface RecordedMessage {
  /** ns since the start of the run: when it was sent, and when it arrived or was lost. */
  readonly sent: number;
  readonly at: number;
  readonly fate: 'ok' | 'cut' | 'lost' | 'down';
  /** Of the client that it is from or to, as the history has it; not every host knows it. */
  readonly process?: number;
  readonly message: { readonly src: string; readonly dest: string; readonly body: Json };
}

/** Where they are; undefined where none were kept. */
export function messagesBeside(history: string): string | undefined {
  const file = join(dirname(history), MESSAGES);
  return isSafeFile(dirname(history), file) ? file : undefined;
}

const SENT = /^\{"sent":(\d+)/;

/**
 * In the order in which they arrived, those that were sent from `from` to `until` (ns). The last line says so where more
 * was not kept.
 */
export async function* readMessages(
  file: string,
  from = 0,
  until = Infinity,
): AsyncGenerator<RecordedMessage> {
  for await (const line of createInterface({ input: createReadStream(file), crlfDelay: Infinity })) {
    const sent = Number(SENT.exec(line)?.[1]);
    if (sent < from || sent > until) continue;
    try {
      yield parseExact(line) as unknown as RecordedMessage;
    } catch {
      return; // half a line, of a harness that was killed
    }
  }
}

export function isClient(name: string): boolean {
  return /^c\d+$/.test(name);
}

export function isService(name: string): boolean {
  return /^(lin|seq|lww)-/.test(name);
}
