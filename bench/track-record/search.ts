/** Runs one `faultline` command and watches its output for the symptoms of published bugs. */
import { execa } from 'execa';
import { join, resolve } from 'node:path';
import { POLL_INTERVAL_MS, ProcessTreeCpuMeter } from './cpu-time.ts';

export const ROOT = resolve(import.meta.dirname, '../../..');

export interface SymptomSearchResult {
  readonly outcome: 'found' | 'clean' | 'other violation' | 'inconclusive';
  /** The CPU time until the symptom appeared, or else until the command ended. */
  readonly seconds: number;
}

/** Returns a result for each symptom. Interrupts an exploration once all symptoms have appeared. */
export async function searchForSymptoms(
  args: readonly string[],
  symptoms: readonly RegExp[],
): Promise<SymptomSearchResult[]> {
  const command = execa(process.execPath, [join(ROOT, 'dist/harness/cli/main.js'), ...args], {
    cwd: ROOT,
    env: { NO_COLOR: '1' },
    all: true,
    reject: false,
  });
  const cpu = new ProcessTreeCpuMeter(command.pid!);
  const seconds = (): number => Math.round(cpu.read());
  const timer = setInterval(seconds, POLL_INTERVAL_MS);
  const times = new Map<RegExp, number>();
  let output = '';
  let isInterrupted = false;
  for await (const line of command.iterable({ from: 'all' })) {
    output += `${line}\n`;
    for (const symptom of symptoms)
      if (!times.has(symptom) && symptom.test(output)) times.set(symptom, seconds());
    if (args[0] === 'explore' && !isInterrupted && symptoms.every((symptom) => times.has(symptom)))
      isInterrupted = command.kill('SIGINT');
  }
  clearInterval(timer);
  const { exitCode = 255 } = await command;
  if (exitCode > 2 && !isInterrupted)
    throw new Error(`faultline ${args.join(' ')} exited with ${exitCode}:\n${output}`);
  const outcome = (['clean', 'other violation', 'inconclusive'] as const)[exitCode]!;
  return symptoms.map((symptom) =>
    times.has(symptom) ? { outcome: 'found', seconds: times.get(symptom)! } : { outcome, seconds: seconds() },
  );
}
