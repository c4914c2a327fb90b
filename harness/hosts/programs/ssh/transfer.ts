/** Copies files to and from a machine with `tar`. */
import { execa } from 'execa';
import { appendFileSync } from 'node:fs';
import { withTimeout } from '../../../../systems/programs/wire/within.ts';
import { shellWord } from '../../../../platform/text/shell-words.ts';
import { MAX_OUTPUT_BYTES } from '../../../../platform/os/output-limit.ts';
import type { Agent } from './agent.ts';

/** How long to wait for the rest of a program's output after the program has ended, in ms. */
const CATCH_UP_TIMEOUT_MS = 10_000;

/** Copies each of the absolute `paths` to the same path below `upload/`. Follows symbolic links. */
export async function upload(agent: Agent, paths: readonly string[], planFolder: string): Promise<void> {
  if (paths.length === 0) return;
  const session = await agent.openSession(
    `mkdir -p ${shellWord(`upload${planFolder}`)}; exec tar -xof - -C upload`,
  );
  session.output.resume();
  const tar = execa('tar', ['-chf', '-', '-C', '/', ...paths.map((path) => `.${path}`)], {
    // Keeps macOS from adding a file of attributes for each file.
    env: { COPYFILE_DISABLE: '1' },
    buffer: { stdout: false },
    stdin: 'ignore',
    reject: false,
  });
  tar.stdout.pipe(session.input);
  const problem = await session.whenClosed;
  if (problem === undefined) tar.stdout.unpipe().resume();
  else tar.kill();
  const { failed, isTerminated, stderr, shortMessage } = await tar;
  if (!failed && problem === undefined) return;
  const reason = failed && !isTerminated ? stderr.split('\n')[0] || shortMessage : problem;
  throw new Error(`cannot upload to ${agent.name}: ${reason}`);
}

/**
 * Copies the output of Antithesis SDKs to `folder`, and the files of the data folder that match `patterns` to `files/`
 * there. Call after the node has ended.
 */
export async function download(agent: Agent, patterns: readonly string[], folder: string): Promise<void> {
  const pathPatterns = ['assertions/*', ...patterns.map((pattern) => `files/${pattern}`)].join(' ');
  const list = `set --; for file in ${pathPatterns}; do [ ! -e "$file" ] || set -- "$@" "$file"; done`;
  if ((await agent.requestOutput(`mv data files; ${list}; echo $#`)) === '0') return;
  const session = await agent.openSession(`${list}; exec tar -cf - "$@"`);
  const tar = await execa('tar', ['-xof', '-', '-C', folder], { input: session.output, reject: false });
  if (tar.failed) session.kill();
  const problem = tar.failed ? tar.stderr : await session.whenClosed;
  if (problem !== undefined) throw new Error(`cannot download from ${agent.name}: ${problem}`);
}

/**
 * Appends a growing file on a machine to a local file. The program writes to a file rather than to the connection, so
 * that a slow network never blocks it.
 */
export class FollowedFile {
  readonly #agent: Agent;
  readonly #name: string;
  #receivedBytes = 0;
  /** The bytes at the start of the remote file whose disk space was freed. */
  #freedBytes = 0;
  #onData: (() => void) | undefined;

  /** `name` is relative to the run's folder on the machine. */
  constructor(agent: Agent, name: string, local: string) {
    this.#agent = agent;
    this.#name = name;
    const follow = async (): Promise<string> => {
      const session = await agent.openSession(`: >>${name}; exec tail -c +1 -f ${name}`);
      session.output.on('data', (chunk: Buffer) => this.#append(local, chunk)).resume();
      return (await session.whenClosed) ?? 'tail exited';
    };
    // Without the output, marks would silently be missed.
    void follow()
      .catch((error: Error) => error.message)
      .then((reason) => agent.giveUp(reason));
  }

  /** Resolves when everything that the file holds now has arrived. */
  async catchUp(): Promise<void> {
    const size = Number(await this.#agent.requestOutput(`: >>${this.#name}; wc -c <${this.#name}`));
    const arrived = new Promise<void>((resolve) => {
      this.#onData = () => void (this.#receivedBytes >= size && resolve());
      this.#onData();
    });
    await withTimeout(CATCH_UP_TIMEOUT_MS, arrived);
  }

  #append(local: string, chunk: Buffer): void {
    appendFileSync(local, chunk);
    this.#receivedBytes += chunk.length;
    this.#onData?.();
    if (this.#receivedBytes - this.#freedBytes < MAX_OUTPUT_BYTES) return;
    this.#freedBytes = this.#receivedBytes;
    this.#agent.request(`fallocate --punch-hole -l ${this.#freedBytes} ${this.#name}`).catch(() => undefined);
  }
}
