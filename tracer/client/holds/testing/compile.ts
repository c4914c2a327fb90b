/** Builds the programs in `../fixtures` for tests. */
import { execa, execaSync } from 'execa';
import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';

export const isInstalled = (program: string): boolean =>
  !execaSync('sh', ['-c', 'command -v "$0"', program], { reject: false }).failed;

/** Returns a temporary folder with a copy of the fixtures, after running each command in it. */
export async function buildFixtures(...commands: readonly string[]): Promise<string> {
  const folder = mkdtempSync(join(tmpdir(), 'faultline-holds-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  cpSync(new URL('../fixtures', import.meta.url), folder, { recursive: true });
  for (const command of commands) await execa('sh', ['-c', command], { cwd: folder });
  return folder;
}
