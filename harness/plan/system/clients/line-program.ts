/**
 * One process of a client program. Each request is a line of JSON on its stdin, each answer a line on its stdout.
 *
 *     → {"id":1,"f":"init","nodes":{"n1":"10.9.0.1","n2":"10.9.0.2"}}       ← {"id":1,"type":"ok"}
 *     → {"id":2,"client":3,"f":"put","key":"k1","value":"7","node":"n2","address":"10.9.0.2","timeout":1000}
 *     ← {"id":2,"type":"fail","error":"not the leader"}
 */
import { spawn, type ChildProcessWithoutNullStreams } from 'node:child_process';
import type { Completion, Json } from '../../../../systems/contract.ts';
import { shortLine } from '../../../../systems/programs/kit/outcome.ts';
import { killGroup, killGroupOnParentExit } from '../../../../platform/os/tether.ts';
import { isInSandbox } from '../../../../platform/sandbox/enter.ts';
import { describeFailure } from '../../../../platform/text/failure-cause.ts';
import { memberAt } from '../json-path.ts';
import { tryParseJson } from '../../../../history/json.ts';
import { isBlockedOnStdin } from './blocked-on-stdin.ts';
import { isIdleAndUnconnected } from './idle-process.ts';
import { describeMisplacedResult } from './answers.ts';

/** The most that a program may print between two answers, in MB. This also limits the length of an answer. */
const MAX_OUTPUT_MB = 16;
const PIPE_SIZE = 65_536;
/** How many characters of other output are kept to explain a failure. */
const TAIL_LENGTH = 8000;
/** An attempt to answer in another format, such as a bare `ok`, a Python dictionary or JSON without the `id`. */
const MALFORMED_ANSWER_PATTERN = /^\W*ok\W*$|\btype\W{1,4}(init_)?ok\b/i;

type Request = { readonly [member: string]: Json | undefined };

interface PendingRequest {
  readonly f: string;
  readonly resolve: (answer: Completion) => void;
  readonly reject: (error: Error) => void;
}

export class LineProgram {
  readonly #child: ChildProcessWithoutNullStreams;
  readonly #onProtocolError: (problem: string) => void;
  /** Whether the program leads a process group, which also holds what a wrapper such as `sh -c` has started. */
  readonly #isProcessGroupLeader: boolean;
  readonly #pendingRequests = new Map<number, PendingRequest>();
  #lastId = 0;
  #exitDescription: string | undefined;
  #partialLine = '';
  #outputTail = '';
  #outputSinceAnswer = 0;
  #hasAnswered = false;
  #malformedAnswer: string | undefined;

  constructor(command: readonly string[], cwd: string, onProtocolError: (problem: string) => void) {
    const [program = '', ...args] = command;
    this.#onProtocolError = onProtocolError;
    // In a sandbox, the PID namespace ends all processes with the run.
    this.#isProcessGroupLeader = process.platform !== 'linux' || !isInSandbox();
    this.#child = spawn(program, args, { cwd, detached: this.#isProcessGroupLeader });
    const { pid } = this.#child;
    if (this.#isProcessGroupLeader && pid !== undefined) {
      const untether = killGroupOnParentExit(pid);
      this.#child.once('close', () => {
        killGroup(pid);
        untether();
      });
    }
    this.#child.stdin.on('error', () => undefined); // ignore: a `close` event follows
    this.#child.stdout
      .setEncoding('utf8')
      .on('data', (chunk: string) => this.#countOutput(chunk) && this.#read(chunk));
    this.#child.stderr
      .setEncoding('utf8')
      .on('data', (chunk: string) => this.#countOutput(chunk) && this.#log(chunk));
    this.#child.once('error', (error) => this.#onExit(`could not be started (${error.message})`));
    this.#child.once('close', (code, signal) => this.#onExit(`ended (${signal ?? `exit code ${code}`})`));
  }

  get hasEnded(): boolean {
    return this.#exitDescription !== undefined;
  }

  /** Returns `description`, followed by the line of output that looks like the cause, or else by the last lines. */
  appendFailureCause(description: string): string {
    return describeFailure(
      description,
      `${this.#outputTail}\n${this.#partialLine.slice(0, TAIL_LENGTH)}`.split('\n'),
    );
  }

  /** Returns the evidence that the pending `request` will never be answered; undefined if the program may only be slow. */
  stallEvidence(request: string): string | undefined {
    if (this.hasEnded) return undefined;
    const unfinished = this.#partialLine.slice(0, TAIL_LENGTH);
    if (MALFORMED_ANSWER_PATTERN.test(unfinished))
      return `answered ${request} with ${shortLine(unfinished)} and no newline`;
    if (this.#malformedAnswer !== undefined)
      return `answered ${request} with ${shortLine(this.#malformedAnswer)}`;
    if (isBlockedOnStdin(this.#child.pid))
      return this.appendFailureCause(`read ${request} and waits for more input without having answered`);
    // A program that keeps the pipe full spends most of its time asleep, but is not idle.
    if (this.#outputSinceAnswer >= PIPE_SIZE || !isIdleAndUnconnected(this.#child.pid)) return undefined;
    return this.appendFailureCause(`has not answered ${request}, and is idle with no connection to any node`);
  }

  /** Rejects if the program ends before it answers. After `forget`, the answer is ignored. */
  request(request: Request): { readonly answer: Promise<Completion>; readonly forget: () => void } {
    const id = ++this.#lastId;
    const answer = new Promise<Completion>((resolve, reject) => {
      if (this.#exitDescription !== undefined) return reject(new Error(this.#exitDescription));
      this.#pendingRequests.set(id, { f: String(request['f']), resolve, reject });
      this.#child.stdin.write(`${JSON.stringify({ id, ...request })}\n`);
    });
    return { answer, forget: () => void this.#pendingRequests.delete(id) };
  }

  close(): void {
    const { pid } = this.#child;
    if (this.#isProcessGroupLeader && pid !== undefined && !this.hasEnded) killGroup(pid);
    else this.#child.kill('SIGKILL');
    // Close the pipes explicitly, because the program's own children may still hold them open.
    this.#child.stdout.destroy();
    this.#child.stderr.destroy();
  }

  #countOutput(chunk: string): boolean {
    this.#outputSinceAnswer += chunk.length;
    if (this.#outputSinceAnswer <= MAX_OUTPUT_MB * 2 ** 20) return true;
    this.#onProtocolError(this.appendFailureCause(`printed more than ${MAX_OUTPUT_MB} MB without an answer`));
    this.close();
    return false;
  }

  #read(chunk: string): void {
    const end = chunk.lastIndexOf('\n');
    if (end < 0) return void (this.#partialLine += chunk);
    const lines = (this.#partialLine + chunk.slice(0, end)).split('\n');
    this.#partialLine = chunk.slice(end + 1);
    const others = lines.filter((line) => {
      const isAnswer = this.#handleAnswer(line);
      if (isAnswer) this.#malformedAnswer = undefined;
      else if (MALFORMED_ANSWER_PATTERN.test(line)) this.#malformedAnswer ??= line;
      return !isAnswer;
    });
    if (others.length > 0) this.#log(`${others.join('\n')}\n`);
  }

  /** Returns false if the line is ordinary output. */
  #handleAnswer(line: string): boolean {
    const json = /^\s*\{/.test(line) ? tryParseJson(line) : undefined;
    const member = (name: string): Json | undefined => memberAt(json ?? null, [name]);
    const [id, type, value, error, node] = ['id', 'type', 'value', 'error', 'node'].map(member);
    if (id === undefined || type === undefined) return false;
    const waiting = this.#pendingRequests.get(Number(id));
    // A line with an unknown id is a late answer, unless `init` is still unanswered.
    if (waiting === undefined && !this.#hasAnswered) return false;
    this.#outputSinceAnswer = 0;
    this.#hasAnswered = true;
    if (waiting === undefined) return true;
    if (type !== 'ok' && type !== 'fail' && type !== 'info') {
      this.#onProtocolError(`answered ${shortLine(line)}; "type" must be "ok", "fail" or "info"`);
      return true;
    }
    const problem = describeMisplacedResult(waiting.f, json as object);
    if (problem !== undefined) {
      this.#onProtocolError(`answered ${shortLine(line)}; ${problem}`);
      return true;
    }
    this.#pendingRequests.delete(Number(id));
    waiting.resolve({
      type,
      ...(value !== undefined && { value }),
      ...(error !== undefined &&
        error !== null && { error: typeof error === 'string' ? error : JSON.stringify(error) }),
      ...(typeof node === 'string' && { node }),
    });
    return true;
  }

  /** Copies the program's output to this process's stderr, which goes to clients.log. */
  #log(text: string): void {
    this.#outputTail = (this.#outputTail + text).slice(-TAIL_LENGTH);
    process.stderr.write(text);
  }

  #onExit(exitDescription: string): void {
    this.#exitDescription ??= this.appendFailureCause(exitDescription);
    for (const { reject } of this.#pendingRequests.values()) reject(new Error(this.#exitDescription));
    this.#pendingRequests.clear();
  }
}
