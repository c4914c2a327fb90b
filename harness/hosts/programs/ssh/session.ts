/** One `ssh` process that runs a script in the `sh` of a machine. */
import { spawn, type ChildProcessWithoutNullStreams } from 'node:child_process';
import type { Readable, Writable } from 'node:stream';
import pLimit from 'p-limit';
import { withTimeout } from '../../../../systems/programs/wire/within.ts';

/** Precedes the script's output, because login scripts may print text of their own. */
const OUTPUT_MARKER = 'faultline-session\n';
/** In ms. Covers a jump host, and a key that waits for a touch. */
const OPEN_TIMEOUT_MS = 60_000;
const MAX_ERROR_LENGTH = 2000;

/** `ssh` uses the first value of an option, so the plan's own options take precedence over these. */
const DEFAULT_SSH_OPTIONS = [
  // The sandbox process has no terminal for a password prompt.
  'BatchMode=yes',
  'ConnectTimeout=15',
  // Ends `ssh` about 8 s after the network fails, even if the harness is gone.
  'ServerAliveInterval=2',
  'ServerAliveCountMax=3',
  'ClearAllForwardings=yes',
  'RemoteCommand=none',
].flatMap((option) => ['-o', option]);

/** By default, sshd drops connections when more than ten are logging in. All of them may share one jump host. */
const limitConcurrentOpens = pLimit(8);

export interface Destination {
  /** The `ssh` command with the plan's options. */
  readonly command: readonly string[];
  readonly cwd: string;
  /** The machine as `ssh` knows it. */
  readonly name: string;
}

export class Session {
  readonly input: Writable;
  /** The script's output. Must be read. */
  readonly output: Readable;
  /** Resolves when `ssh` has exited: with undefined if the script succeeded, or else with the reason. */
  readonly whenClosed: Promise<string | undefined>;
  readonly #child: ChildProcessWithoutNullStreams;

  private constructor({ command: [program = '', ...args], cwd, name }: Destination) {
    const child = spawn(program, [...args, '-T', ...DEFAULT_SSH_OPTIONS, '--', name, 'exec sh'], { cwd });
    this.#child = child;
    this.input = child.stdin.on('error', () => undefined); // `closed` has the reason
    this.output = child.stdout;
    let errors = '';
    child.stderr
      .setEncoding('utf8')
      .on('data', (text: string) => (errors = (errors + text).slice(-MAX_ERROR_LENGTH)));
    this.whenClosed = new Promise((resolve) => {
      child.once('error', (error) => resolve(`cannot run ${program}: ${error.message}`));
      child.once('close', (code, signal) => {
        const lines = errors.trim().split(/\s*\n\s*/);
        resolve(
          code === 0 ? undefined : lines.slice(-2).join('; ') || `${program} ended (${signal ?? code})`,
        );
      });
    });
  }

  /** Runs `setup` and then `script`. Resolves between the two, after which `input` goes to `script`. */
  static open(destination: Destination, setup: string, script: string): Promise<Session> {
    return limitConcurrentOpens(async () => {
      const session = new Session(destination);
      // The shell parses the whole group before it runs any of it, so it consumes none of the later input.
      session.input.write(`{\n${setup}\necho ${OUTPUT_MARKER}${script}\n}\n`);
      const closed = session.whenClosed.then((reason) => reason ?? 'the login did not start a shell');
      const problem = await withTimeout(OPEN_TIMEOUT_MS, Promise.race([session.#waitForGreeting(), closed]));
      if (problem === null) return session;
      session.kill();
      throw new Error(problem ?? `no response within ${OPEN_TIMEOUT_MS / 1000} s`);
    });
  }

  kill(): void {
    this.#child.kill('SIGKILL');
    // A proxy command or a shared master connection may keep the pipes open.
    for (const stream of this.#child.stdio) stream?.destroy();
  }

  #waitForGreeting(): Promise<null> {
    return new Promise((resolve) => {
      let received = Buffer.alloc(0);
      const read = (): void => {
        for (let chunk: unknown; (chunk = this.output.read()) !== null;)
          received = Buffer.concat([received, chunk as Buffer]);
        const at = received.indexOf(OUTPUT_MARKER);
        if (at < 0) return;
        this.output.off('readable', read);
        this.output.unshift(received.subarray(at + OUTPUT_MARKER.length));
        resolve(null);
      };
      this.output.on('readable', read);
    });
  }
}
