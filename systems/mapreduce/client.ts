/**
 * The MapReduce client. It sends requests to the coordinator and retries until the operation times out. Retries reuse
 * the job ID, so a job runs only once.
 *
 * `mayHaveApplied` records whether a request may have arrived, in which case the job may run and the outcome is
 * unknown.
 *
 * `sequential` contacts no node. It runs the job locally and returns the result expected of a distributed run.
 */
import type { Answer, Client, ClientEnv, Completion, Invocation, Json } from '../contract.ts';
import { decode, encode, checksumOf } from './files.ts';
import { sequentialRun } from './jobs/sequential.ts';
import { parseSpec } from './jobs/spec.ts';
import { parseResponse, type Response, type Result } from './requests.ts';
import { runJobCode } from './running-task.ts';
import type { Settings } from './settings.ts';

/** The base retry delay in ms. The actual delay is random, between one and two times this value. */
const BACKOFF_MS = 20;

interface Operation {
  readonly invocation: Invocation;
  readonly deadline: number;
  readonly onCompletion: (completion: Completion) => void;
  mayHaveApplied: boolean;
  lastFailure: string;
}

export class MapReduceClient implements Client {
  readonly #env: ClientEnv;
  readonly #settings: Settings;
  #operation: Operation | undefined;
  #cancel: (() => void) | undefined;

  constructor(env: ClientEnv, settings: Settings) {
    this.#env = env;
    this.#settings = settings;
  }

  invoke(invocation: Invocation, timeout: number, onCompletion: (completion: Completion) => void): void {
    const deadline = this.#env.now() + timeout;
    const operation: Operation = {
      invocation,
      deadline,
      onCompletion,
      mayHaveApplied: false,
      lastFailure: 'unreachable',
    };
    this.#operation = operation;
    if (invocation.f === 'sequential') {
      this.#cancel = this.#env.after(0, () =>
        this.#finish(operation, runSequentially(invocation, this.#settings.module)),
      );
    } else this.#sendAttempt(operation);
  }

  close(): void {
    this.#cancel?.();
    const operation = this.#operation;
    if (operation !== undefined) this.#finish(operation, { type: 'info', error: 'closed' });
  }

  #sendAttempt(operation: Operation): void {
    const left = operation.deadline - this.#env.now();
    if (left <= 0) {
      this.#giveUp(operation);
      return;
    }
    const { f, key = '', value = null } = operation.invocation;
    const body: Json = f === 'run' ? { f, key, value } : { f, key };
    const [coordinator] = this.#env.nodes;
    this.#env.request(coordinator!, body, Math.min(left, this.#settings.attemptTimeout), (answer) => {
      if (operation !== this.#operation) return;
      const response = answer.kind === 'reply' ? parseResponse(answer.body) : undefined;
      if (response === undefined) this.#onNoResponse(operation, answer);
      else this.#onResponse(operation, coordinator!, response);
    });
  }

  /** Schedules a retry after a missing or malformed response. */
  #onNoResponse(operation: Operation, { kind }: Answer): void {
    if (kind !== 'not-sent') operation.mayHaveApplied = true;
    operation.lastFailure = kind === 'not-sent' ? 'unreachable' : 'timeout';
    this.#backOff(operation);
  }

  #onResponse(operation: Operation, node: string, response: Response): void {
    if ('ok' in response) this.#finish(operation, { type: 'ok', value: response.ok, node });
    else if (response.refused === 'starting') {
      operation.lastFailure = response.refused;
      this.#backOff(operation);
    } else {
      const type = operation.mayHaveApplied ? 'info' : 'fail';
      this.#finish(operation, { type, error: response.refused, node });
    }
  }

  #backOff(operation: Operation): void {
    const left = operation.deadline - this.#env.now();
    const delay = Math.max(0, Math.min(left, BACKOFF_MS * (1 + this.#env.random('backoff'))));
    this.#cancel = this.#env.after(delay, () => {
      if (operation === this.#operation) this.#sendAttempt(operation);
    });
  }

  #giveUp(operation: Operation): void {
    const { mayHaveApplied, lastFailure } = operation;
    this.#finish(operation, {
      type: mayHaveApplied ? 'info' : 'fail',
      error: mayHaveApplied ? 'timeout' : lastFailure,
    });
  }

  #finish(operation: Operation, completion: Completion): void {
    this.#operation = undefined;
    operation.onCompletion(completion);
  }
}

function runSequentially({ value }: Invocation, module: string): Completion {
  const spec = parseSpec(value, module);
  if (typeof spec === 'string') return { type: 'fail', error: spec };
  const run = runJobCode(() => sequentialRun(spec, () => undefined));
  const result: Result =
    'why' in run
      ? { failed: run.why }
      : {
          counters: run.value.counters,
          parts: run.value.output.map((text, partition) => {
            const bytes = encode(text);
            return { partition, ...checksumOf(bytes), text: decode(bytes) };
          }),
        };
  return { type: 'ok', value: result };
}
