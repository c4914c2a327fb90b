/** What the checks of the tracer and of the commands share. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';

const selected = new RegExp(process.argv[2] ?? '');
export const PROGRAMS = process.cwd();
export const scratch = mkdtempSync('/var/tmp/faultline-arm64-');
process.on('exit', () => rmSync(scratch, { recursive: true }));

/** `needs` lists programs, by path or by name. The check is skipped if one is missing. */
export async function check(name, work, needs = []) {
  if (!selected.test(name)) return;
  const missing = needs.find((program) => spawnSync('sh', ['-c', 'command -v "$0"', program]).status !== 0);
  if (missing !== undefined) return console.log(`skipped ${name}: needs ${missing}`);
  try {
    await work();
    console.log(`ok ${name}`);
  } catch (error) {
    console.log(`FAILED ${name}: ${error.stack}`);
    process.exitCode = 1;
  }
}

/** Returns the numbers of the lines that end with `mark`. */
export function plantedLines(source, mark = '// race') {
  const lines = readFileSync(join(PROGRAMS, source), 'utf8').split('\n');
  return lines.flatMap((line, index) => (line.endsWith(mark) ? [index + 1] : []));
}
