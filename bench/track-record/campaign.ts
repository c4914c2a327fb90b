/** Explores a plain plan within a budget of CPU time, and notes when each symptom first appears. */
import { execa } from 'execa';
import { appendFileSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { POLL_INTERVAL_MS, ProcessTreeCpuMeter } from './cpu-time.ts';

const PROGRESS_LINE = /^[\d,]+ seeds?( ·|$)/;

export interface CampaignOptions {
  /** The root of a built checkout. */
  readonly build: string;
  /** The plan and the options of `faultline explore`. */
  readonly args: readonly string[];
  readonly withoutMutator?: string;
  /** In CPU seconds. */
  readonly budget: number;
  /** The folder for the runs, and for `output.log`, which has the CPU time of every line. */
  readonly outputFolder: string;
}

export interface Campaign {
  /** The CPU seconds until each symptom appeared. */
  readonly cpuSecondsBySymptom: ReadonlyMap<RegExp, number>;
  /** The CPU seconds until the search was stopped. */
  readonly cpuSeconds: number;
  readonly seeds: number;
}

/** Ends when all symptoms have appeared, or when the budget or the seeds are used up. */
export async function runCampaign(
  { build, args, budget, outputFolder, withoutMutator = '' }: CampaignOptions,
  symptoms: readonly RegExp[],
): Promise<Campaign> {
  mkdirSync(outputFolder, { recursive: true });
  const common = ['--jobs', '1', '--keep-going', '--no-shrink', '--for', '24h', '--out', outputFolder];
  const main = join(build, 'dist/harness/cli/main.js');
  const command = execa(process.execPath, [main, 'explore', ...args, ...common], {
    env: { NO_COLOR: '1', FAULTLINE_SEARCH_WITHOUT: withoutMutator },
    all: true,
    reject: false,
  });
  const cpu = new ProcessTreeCpuMeter(command.pid!);
  let cpuSeconds: number | undefined;
  const stop = (): void => {
    if (cpuSeconds === undefined) command.kill('SIGINT');
    cpuSeconds ??= cpu.read();
  };
  const timer = setInterval(() => cpu.read() >= budget && stop(), POLL_INTERVAL_MS);
  const cpuSecondsBySymptom = new Map<RegExp, number>();
  let output = '';
  for await (const line of command.iterable({ from: 'all' })) {
    const seconds = cpu.read();
    output += `${line}\n`;
    if (!PROGRESS_LINE.test(line))
      appendFileSync(join(outputFolder, 'output.log'), `${seconds.toFixed(0).padStart(5)} s  ${line}\n`);
    if (cpuSeconds !== undefined || !line.startsWith('✗')) continue;
    for (const symptom of symptoms)
      if (!cpuSecondsBySymptom.has(symptom) && symptom.test(line)) cpuSecondsBySymptom.set(symptom, seconds);
    if (symptoms.length > 0 && symptoms.every((symptom) => cpuSecondsBySymptom.has(symptom))) stop();
  }
  clearInterval(timer);
  const { exitCode } = await command;
  const seeds = /^([\d,]+) seeds?, /m.exec(output)?.[1];
  if (seeds === undefined)
    throw new Error(`faultline explore ${args.join(' ')} exited with ${exitCode}:\n${output}`);
  return {
    cpuSecondsBySymptom,
    cpuSeconds: cpuSeconds ?? cpu.read(),
    seeds: Number(seeds.replaceAll(',', '')),
  };
}
