/** Support for the tests that need Go. */
import { execaSync } from 'execa';
import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFinished, type TestContext } from 'vitest';

const hasGo = !execaSync('go', ['version'], { reject: false }).failed;

export function needsGo({ skip }: TestContext): void {
  if (!hasGo) skip('go is not on the PATH');
}

/** Returns a temporary directory for the current test, with a copy of the named fixture in it. */
export function createFixtureFolder(fixture?: 'lab' | 'cases'): string {
  const folder = mkdtempSync(join(tmpdir(), 'faultline-labs-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  if (fixture !== undefined)
    cpSync(new URL(`../fixtures/${fixture}`, import.meta.url), join(folder, fixture), { recursive: true });
  return folder;
}
