/** The processes of a client program in one run. Ends the run if the program has never worked. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { ProgramEnv } from '../../../../systems/program.ts';
import { SetupError } from '../../../../platform/node/setup-error.ts';
import type { ClientOptions } from './function-client.ts';
import { LineProgram } from './line-program.ts';

/** How long a program may take to answer `init`, ms: an interpreter on a busy machine is slow to start. */
const START_TIMEOUT_MS = 30_000;
/** The shorter limit that applies once the workload has ended, ms. */
const FINAL_START_TIMEOUT_MS = 5000;
/** How often a starting program is checked for a stall, ms. */
const STALL_INTERVAL_MS = 250;
/** A program that has never worked ends the run if every check for this many ms shows a stall. */
const STALL_LIMIT = 3000;
const FLUSH_HINT =
  'it must print one line of JSON with the "id" and a "type" for each request, and flush stdout';

export interface LineOptions {
  readonly command: readonly string[];
  readonly cwd: string;
  /** Whether one process serves all clients. */
  readonly isShared: boolean;
  readonly options?: ClientOptions | undefined;
}

export interface PooledProgram {
  readonly program: LineProgram;
  /** Resolves when the program has answered `init`. */
  readonly whenStarted: Promise<void>;
}

export class LinePool {
  readonly #options: LineOptions;
  readonly #idlePrograms: PooledProgram[] = [];
  #sharedProgram: PooledProgram | undefined;
  #firstStart: number | undefined;
  #hasStarted = false;
  #hasAnswered = false;
  /** The client program in which an operation most recently timed out. */
  #lastTimedOutProgram: LineProgram | undefined;
  /** The start time of the current series of timeouts during which the client program was stalled. */
  #stalledSince: number | undefined;

  constructor(options: LineOptions) {
    this.#options = options;
  }

  acquire(env: ProgramEnv): PooledProgram {
    const { isShared } = this.#options;
    const existing = isShared ? this.#sharedProgram : this.#idlePrograms.pop();
    if (existing !== undefined && !existing.program.hasEnded) return existing;
    const started = this.#start(env);
    if (isShared) this.#sharedProgram = started;
    return started;
  }

  release(pooledProgram: PooledProgram): void {
    if (!this.#options.isShared) this.#idlePrograms.push(pooledProgram);
  }

  /** Called if an operation timed out. The process may be stuck, so it is replaced unless it is shared. */
  handleTimeout(env: ProgramEnv, { program }: PooledProgram): void {
    this.#lastTimedOutProgram = program;
    const stall = this.#hasAnswered ? undefined : program.stallEvidence('an operation');
    this.#stalledSince = stall === undefined ? undefined : (this.#stalledSince ?? env.now());
    if (env.now() - (this.#stalledSince ?? Infinity) >= STALL_LIMIT)
      this.#abort(env, `${stall}; ${FLUSH_HINT}`);
    if (!this.#options.isShared) program.close();
  }

  recordAnswer(): void {
    this.#hasAnswered = true;
  }

  /** Called if a program ended during an operation. A program that has worked before is simply started again. */
  handleCrash(env: ProgramEnv, problem: string): void {
    if (!this.#hasAnswered) this.#abort(env, problem);
  }

  /** Called for each final read, so that a run does not wait for a client program that has never responded. */
  checkAlive(env: ProgramEnv, { program }: PooledProgram): void {
    if (this.#hasAnswered) return;
    if (this.#lastTimedOutProgram !== undefined) {
      this.#abort(
        env,
        this.#lastTimedOutProgram.appendFailureCause(
          `answered no operation within its timeout; ${FLUSH_HINT}`,
        ),
      );
    } else if (!this.#hasStarted && env.now() - this.#firstStart! > FINAL_START_TIMEOUT_MS) {
      this.#abort(env, program.appendFailureCause(`did not answer \`init\`; ${FLUSH_HINT}`));
    }
  }

  /** Ends the processes that no client is using. */
  close(): void {
    this.#sharedProgram?.program.close();
    for (const { program } of this.#idlePrograms) program.close();
  }

  #start(env: ProgramEnv): PooledProgram {
    const { command, cwd, options } = this.#options;
    this.#firstStart ??= env.now();
    const program = new LineProgram(command, cwd, (problem) => this.#abort(env, problem));
    const nodes = Object.fromEntries(env.nodes.map((node) => [node, env.reach(node, 0).host]));
    const timeout = sleep(START_TIMEOUT_MS, undefined, { ref: false });
    const whenStarted = Promise.race([program.request({ f: 'init', nodes, options }).answer, timeout]).then(
      (answer) => {
        if (answer?.type === 'ok') return void (this.#hasStarted = true);
        const problem = answer
          ? `answered \`init\` with ${answer.type}${answer.error === undefined ? '' : ` (${answer.error})`}`
          : `did not answer \`init\` within ${START_TIMEOUT_MS / 1000} s; ${FLUSH_HINT}`;
        program.close();
        throw new Error(program.appendFailureCause(problem));
      },
    );
    // Only a failed first start ends the run. A restart can fail merely because the program connects to a stopped node.
    whenStarted.catch(({ message }: Error) => this.#hasStarted || this.#abort(env, message));
    if (!this.#hasStarted) this.#watchStart(env, program);
    return { program, whenStarted };
  }

  /** Ends the run without waiting for the start timeout if the program is evidently not going to answer `init`. */
  #watchStart(env: ProgramEnv, program: LineProgram): void {
    // Counted from the first evidence: if the harness itself has stalled, the answer may be in the pipe, unread.
    let stalledSince: number | undefined;
    const timer = setInterval(() => {
      if (this.#hasStarted || program.hasEnded) return clearInterval(timer);
      const stall = program.stallEvidence('`init`');
      stalledSince = stall === undefined ? undefined : (stalledSince ?? env.now());
      if (env.now() - (stalledSince ?? Infinity) < STALL_LIMIT) return;
      clearInterval(timer);
      this.#abort(env, `${stall}; ${FLUSH_HINT}`);
    }, STALL_INTERVAL_MS).unref();
  }

  #abort(env: ProgramEnv, problem: string): void {
    env.abort?.(new SetupError(`the client program (system.client.program) ${problem}`));
  }
}
