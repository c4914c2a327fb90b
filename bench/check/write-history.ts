/** Writes a history file in the harness's format, one op per line, in large chunks. */
import { closeSync, openSync, writeSync } from 'node:fs';
import type { Op } from '../../history/op.ts';

const OPS_PER_WRITE = 10_000;

export function writeHistory(file: string, history: Iterable<Op>): void {
  const fd = openSync(file, 'w');
  try {
    let piece: string[] = [];
    const flush = (): void => {
      if (piece.length > 0) writeSync(fd, `${piece.join('\n')}\n`);
      piece = [];
    };
    for (const op of history) {
      if (piece.push(JSON.stringify(op)) === OPS_PER_WRITE) flush();
    }
    flush();
  } finally {
    closeSync(fd);
  }
}
