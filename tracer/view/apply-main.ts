/**
 * The process that applies the changes in a store. Prints `AppliedChanges` as JSON.
 *
 *   node apply-main.js STORE SINCE
 */
import { mkdirSync, mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import {
  bytesOf,
  fromBytePath,
  toBytePath,
  type AppliedChanges,
  type FileChange,
} from '../client/files/protocol.ts';
import { readLastingChanges } from '../client/files/scratch.ts';
import { Application, CHANGED_MEANWHILE } from './apply.ts';
import { duplicate } from './duplicate.ts';
import { selectChanges } from './pending.ts';

for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => undefined);
process.stdout.on('error', () => undefined);
process.stdout.write(JSON.stringify(apply(process.argv[2]!, Number(process.argv[3]))));

function apply(store: string, since: number): AppliedChanges {
  const { pending, conflicts } = selectChanges(readLastingChanges(store), since);
  const application = new Application(pending);
  try {
    application.run();
  } catch (error) {
    return {
      count: 0,
      skipped: [],
      error: (error as Error).message,
      keptIn: keep([...conflicts, ...pending]),
    };
  }
  const skipped = [
    ...conflicts.map((change) => [change, CHANGED_MEANWHILE] as const),
    ...application.failures,
  ];
  return {
    count: pending.length - application.failures.size,
    skipped: skipped.map(([{ path }, reason]) => ({ path: fromBytePath(path), reason })),
    keptIn: keep(skipped.map(([change]) => change)),
  };
}

/** Copies the command's files to a new folder, and returns that. They may be all that is left of a file that it moved. */
function keep(changes: readonly FileChange[]): string | undefined {
  const files = changes.filter(({ after }) => after?.kind === 'file');
  if (files.length === 0) return undefined;
  try {
    const folder = mkdtempSync(join(tmpdir(), 'faultline-unapplied-'));
    for (const { path, after } of files) {
      mkdirSync(bytesOf(toBytePath(folder) + dirname(path)), { recursive: true });
      duplicate(after!, toBytePath(folder) + path);
    }
    return folder;
  } catch {
    return undefined;
  }
}
