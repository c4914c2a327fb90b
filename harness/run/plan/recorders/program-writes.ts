/** Turns the writes that the tracer has listed in a replay into its message log. No protocol is parsed. */
import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { WRITES_FILE, type WriteEntry } from '../../../../tracer/index.ts';
import type { RecordedMessage } from '../../../judge/explain/messages/recorded.ts';
import { readLogLines } from '../../../judge/logs.ts';
import type { RunFolder } from '../../../store/run-folder.ts';
import { LineFile } from './line-file.ts';
import type { Secrets } from '../../../secrets/secrets.ts';

const BINARY_CHARACTER = /[^\P{Cc}\t\r\n]|\ufffd/u;
/** Shorter runs of printable bytes occur by chance. */
const PRINTABLE_PART = /[ -~]{5,}|\*\*\*/g;

export function saveWritesAsMessages(folder: RunFolder, secrets: Secrets): void {
  const writes = join(folder.path, WRITES_FILE);
  // Maelstrom nodes have a log of whole messages.
  if (!existsSync(writes) || existsSync(folder.messages)) return;
  const file = new LineFile(folder.messages, Infinity, (error) => {
    throw error;
  });
  for (const line of readLogLines(folder.path, writes)) {
    const { from, to, data, ...write } = JSON.parse(line) as WriteEntry;
    const body =
      write.size === 0 ? 'connection attempt' : writeText(Buffer.from(data, 'base64'), write.size, secrets);
    file.write(
      JSON.stringify({ ...write, message: { src: from, dest: to, body } } satisfies RecordedMessage),
    );
  }
  file.close();
  rmSync(writes);
}

/** `bytes` are the first of a write of `size` bytes. */
export function writeText(bytes: Buffer, size: number, secrets: Secrets): string {
  const isCut = bytes.length < size;
  // A write may begin or end within a secret, as a shortened text does.
  const text = secrets
    .hide(`…${new TextDecoder().decode(bytes, { stream: isCut })}…`)
    .slice(1)
    .replace(/…$/, '');
  if (!BINARY_CHARACTER.test(text)) return isCut ? `${text}… (${size} bytes)` : text;
  const parts = text.match(PRINTABLE_PART);
  return `${size} ${size === 1 ? 'byte' : 'bytes'}${parts === null ? '' : `: ${parts.join(' · ')}`}`;
}
