/** `statements.jsonl`: what an SQL client sent for each operation, one operation on each line. */
import { createReadStream } from 'node:fs';
import { dirname, join } from 'node:path';
import { z } from 'zod';
import type { SentStatement } from '../../systems/contract.ts';
import { isSafeFile } from './run-files.ts';
import { STATEMENTS_FILE } from './run-folder.ts';

const recordSchema = z.object({
  /** The indices of the invocation and the completion. */
  op: z.int(),
  end: z.int(),
  type: z.enum(['ok', 'fail', 'info']),
  node: z.string().optional(),
  session: z.array(z.string()),
  statements: z.array(
    z.object({
      text: z.string(),
      /** The send time, in ms since the start of the run. */
      sent: z.number(),
      answered: z.number().optional(),
      rows: z.array(z.array(z.json())).optional(),
      count: z.number().optional(),
      error: z.string().optional(),
      step: z.int().optional(),
      changes: z.literal(true).optional(),
      recovers: z.literal(true).optional(),
      commits: z.literal(true).optional(),
    }),
  ),
});

export interface OpStatements {
  readonly op: number;
  readonly end: number;
  readonly type: 'ok' | 'fail' | 'info';
  readonly node?: string | undefined;
  readonly session: readonly string[];
  readonly statements: readonly SentStatement[];
}

/** Returns the statements file of the run that a history belongs to, if there is one. */
export function findStatementsFile(history: string): string | undefined {
  const file = join(dirname(history), STATEMENTS_FILE);
  return isSafeFile(dirname(history), file) ? file : undefined;
}

/** Returns the operations whose invocation or completion index satisfies `isWanted`. Skips damaged lines. */
export async function readStatements(
  file: string,
  isWanted: (index: number) => boolean,
): Promise<readonly OpStatements[]> {
  const opStatements: OpStatements[] = [];
  // Loaded on first use, so that `check` starts faster.
  const { createInterface } = process.getBuiltinModule('node:readline');
  for await (const line of createInterface({ input: createReadStream(file) })) {
    const [, op, end] = /^\{"op":(\d+),"end":(\d+),/.exec(line) ?? [];
    if (op === undefined || !(isWanted(Number(op)) || isWanted(Number(end)))) continue;
    try {
      opStatements.push(recordSchema.parse(JSON.parse(line)) as OpStatements);
    } catch {
      // The last line is incomplete if the run was killed.
    }
  }
  return opStatements;
}
