/**
 * Folders that are removed when the whole test run ends. `afterAll` does not run if every test of a file is skipped, and a process
 * that a test kills cannot clean up.
 */
import { chmodSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

const PARENT_VARIABLE = 'FAULTLINE_TEST_FOLDER';

export const temporaryFolder = (name: string): string =>
  mkdtempSync(join(process.env[PARENT_VARIABLE]!, `${name}-`));

/** Vitest's global setup. Returns the teardown. */
export function setup(): () => void {
  const parent = mkdtempSync(join(tmpdir(), 'faultline-tests-'));
  // A test may open its own folder to another user.
  chmodSync(parent, 0o755);
  process.env[PARENT_VARIABLE] = parent;
  return () => rmSync(parent, { recursive: true, force: true });
}
