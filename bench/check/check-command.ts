/** Times a checker as users run it: wall time from the command to its exit, and the peak size of its processes. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import { childrenCpuMs, processTreeOf, readResidentMemory } from './proc.ts';
import type { Round } from './round.ts';

const CLI_PATH = fileURLToPath(new URL('../../harness/cli/main.js', import.meta.url));
const ACCOUNTS_PATH = fileURLToPath(new URL('./accounts.js', import.meta.url));
const POLL_INTERVAL_MS = 20;
/** Verdicts indexed by exit code. */
const VERDICTS = ['valid', 'invalid'] as const;

export function runCheckCommand(history: string, ...options: readonly string[]): Promise<Round> {
  return runScript([CLI_PATH, 'check', history, ...options]);
}

export function runCustomModel(history: string, hasEqual = false): Promise<Round> {
  return runScript([ACCOUNTS_PATH, history, ...(hasEqual ? ['equal'] : [])]);
}

/** Copies the output to stderr if the history is not valid, so that the explanation can be read. */
async function runScript(args: readonly string[]): Promise<Round> {
  const output: Buffer[] = [];
  const round = await timeCommand(process.execPath, args, output);
  if (round.verdict !== 'valid') process.stderr.write(Buffer.concat(output));
  return round;
}

/** Runs a shell command with the history as its last argument. Exit code 0 means valid, and 1 invalid. */
export function runPeer(command: string, history: string): Promise<Round> {
  return timeCommand('sh', ['-c', `exec ${command} "$1"`, 'sh', history]);
}

async function timeCommand(program: string, args: readonly string[], output?: Buffer[]): Promise<Round> {
  const start = performance.now();
  const cpuBefore = childrenCpuMs();
  const child = spawn(program, args, { stdio: ['ignore', output ? 'pipe' : 'ignore', 'inherit'] });
  child.stdout?.on('data', (chunk: Buffer) => output?.push(chunk));
  const stop = (): void => void child.kill();
  process.once('exit', stop);
  let peakBytes = 0;
  const pollTimer = setInterval(() => {
    const family = processTreeOf(child.pid!);
    peakBytes = Math.max(
      peakBytes,
      family.reduce((sum, pid) => sum + (readResidentMemory(pid, 'VmHWM') ?? 0), 0),
    );
  }, POLL_INTERVAL_MS);
  const [code] = (await once(child, 'close')) as [number | null];
  const ms = performance.now() - start;
  const cpuMs = childrenCpuMs() - cpuBefore;
  clearInterval(pollTimer);
  process.off('exit', stop);
  const verdict = VERDICTS[code ?? -1] ?? 'unknown';
  return { event: 'checked', phase: 'cold', verdict, ms, cpuMs, baseBytes: 0, peakBytes };
}
