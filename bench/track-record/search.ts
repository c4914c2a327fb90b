/** Runs one `faultline` command and watches its output for the symptom of a published bug. */
import { execa } from 'execa';
import { join, resolve } from 'node:path';
import { POLL_INTERVAL_MS, ProcessTreeCpuMeter } from './cpu-time.ts';

export const ROOT = resolve(import.meta.dirname, '../../..');

export interface SymptomSearchResult {
  readonly isFound: boolean;
  /** The CPU time until the symptom appeared, or else until the command ended. */
  readonly seconds: number;
}

export async function searchForSymptom(
  args: readonly string[],
  symptom: RegExp,
): Promise<SymptomSearchResult> {
  const command = execa(process.execPath, [join(ROOT, 'dist/harness/cli/main.js'), ...args], {
    cwd: ROOT,
    env: { NO_COLOR: '1' },
    all: true,
    reject: false,
  });
  const cpu = new ProcessTreeCpuMeter(command.pid!);
  const seconds = (): number => Math.round(cpu.read());
  const timer = setInterval(seconds, POLL_INTERVAL_MS);
  let foundAt: number | undefined;
  let output = '';
  for await (const line of command.iterable({ from: 'all' })) {
    output += `${line}\n`;
    if (symptom.test(line)) foundAt ??= seconds();
  }
  clearInterval(timer);
  const { exitCode = 255 } = await command;
  if (exitCode > 2) throw new Error(`faultline ${args.join(' ')} exited with ${exitCode}:\n${output}`);
  return { isFound: foundAt !== undefined, seconds: foundAt ?? seconds() };
}
