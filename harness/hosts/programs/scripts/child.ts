/** Runs a script, or one of its remote commands. */
import { spawn } from 'node:child_process';
import { constants } from 'node:os';
import type { Readable } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import { killGroup } from '../../../../platform/os/tether.ts';
import { sandboxEnvironment } from '../../../../platform/sandbox/enter.ts';
import { elideMiddle } from '../../../../platform/text/text.ts';
import type { Command } from '../../../../systems/program.ts';
import { STAND_IN_FOLDER } from './stand-ins.ts';

/** A process in the background may keep the output open for ever. The rest of the output arrives within this many ms. */
const DRAIN_MS = 200;
const MAX_ERROR_LENGTH = 300;
const KEPT_CHARACTERS = 2000;

export interface ChildOptions {
  readonly input?: Readable | undefined;
  readonly onOutput: (stream: 'stdout' | 'stderr', data: Buffer) => void;
  /** Kills the command with its process group, also after it has exited. */
  readonly signal: AbortSignal;
}

export interface ChildEnd {
  /** As a shell reports it. */
  readonly code: number;
  /** The last lines of its errors, or else of its output. */
  readonly lastWords: string;
}

export async function runChild({ argv, env }: Command, options: ChildOptions): Promise<ChildEnd> {
  const { input, onOutput, signal } = options;
  signal.throwIfAborted();
  const inherited = { ...sandboxEnvironment(), ...env };
  const child = spawn(argv[0]!, argv.slice(1), {
    cwd: '/',
    // At the first level, a Bash whose input is a socket reads `.bashrc` instead of `BASH_ENV`.
    env: { ...inherited, PATH: `${STAND_IN_FOLDER}:${inherited['PATH']}`, PERL_BADLANG: '0', SHLVL: '2' },
    stdio: [input === undefined ? 'ignore' : 'pipe', 'pipe', 'pipe'],
    detached: true,
  });
  input?.pipe(child.stdin!.on('error', () => undefined));
  const tails = { stdout: '', stderr: '' };
  for (const stream of ['stdout', 'stderr'] as const)
    child[stream]!.on('data', (data: Buffer) => {
      tails[stream] = (tails[stream] + data.toString()).slice(-KEPT_CHARACTERS);
      onOutput(stream, data);
    });
  signal.addEventListener('abort', () => child.pid !== undefined && killGroup(child.pid), { once: true });

  const closed = new Promise((resolve) => child.once('close', resolve));
  const code = await new Promise<number>((resolve, reject) =>
    child
      .once('error', reject)
      .once('exit', (own, killer) => resolve(own ?? 128 + constants.signals[killer!])),
  );
  const timer = new AbortController();
  await Promise.race([closed, sleep(DRAIN_MS, undefined, timer).catch(() => undefined)]);
  timer.abort('over');
  const lines = (tails.stderr.trim() || tails.stdout.trim()).split(/\s*\n\s*/);
  return { code, lastWords: elideMiddle(lines.slice(-2).join(' '), MAX_ERROR_LENGTH) };
}
