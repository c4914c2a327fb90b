/** What the folder of a failing seed of `exec` records, so that `shrink` can run the seed again. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import type { RunSettings } from './engine.ts';

const COMMAND_FILE = 'command.json';

const schema = z.object({
  argv: z.array(z.string()).min(1).readonly(),
  cwd: z.string(),
  seed: z.int(),
  settings: z.object({
    timeout: z.number().positive(),
    limit: z.number().positive(),
    cpus: z.int().positive().exactOptional(),
    holds: z.boolean().exactOptional(),
    holdsIn: z.array(z.string()).readonly().exactOptional(),
    holdsFrom: z.string().exactOptional(),
  }),
});

export interface SavedCommand {
  /** The command that ran. For `go test` and `cargo test`, that is a script. */
  readonly argv: readonly string[];
  readonly cwd: string;
  readonly seed: number;
  readonly settings: RunSettings;
}

export const isCommandFolder = (folder: string): boolean => existsSync(join(folder, COMMAND_FILE));

export function saveCommand(folder: string, command: Omit<SavedCommand, 'cwd'>): void {
  const saved = schema.parse({ ...command, cwd: process.cwd() });
  writeFileSync(join(folder, COMMAND_FILE), `${JSON.stringify(saved, null, 2)}\n`);
}

/** Returns undefined if the record is damaged. */
export function readCommand(folder: string): SavedCommand | undefined {
  try {
    return schema.parse(JSON.parse(readFileSync(join(folder, COMMAND_FILE), 'utf8')));
  } catch {
    return undefined;
  }
}
