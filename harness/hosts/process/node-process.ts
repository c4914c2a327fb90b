/**
 * The operating system's process of one node, seen from the host: one incarnation, from its spawn to
 * its end. A process group and a session of its own; output to a file; control over IPC.
 */
import { execaNode } from 'execa';
import { createWriteStream, mkdirSync, openSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { builtModule } from '../../built.ts';
import { describeFailure } from '../../words/failure-cause.ts';
import { limitOutput, readOutputTail } from '../netns/output-limit.ts';
import type { Address, FromNode, NodeConfig, ToNode } from './control.ts';
import { deferred } from './deferred.ts';
import { ProcessGroup } from './process-group.ts';
import { secretAsEnvironment } from './secret.ts';
import type { Supervisor } from './supervisor.ts';

/** How a process ended, other than by the host's own `kill`. */
export interface NodeEnd {
  readonly state: 'halted' | 'exited';
  readonly reason: string;
}

export interface NodeProcessOptions {
  readonly config: NodeConfig;
  readonly secret: string;
  readonly supervisor: Supervisor;
  readonly onMessage: (message: FromNode) => void;
  /** Called once; undefined when the host killed it. */
  readonly onEnd: (end: NodeEnd | undefined) => void;
}

/** A loaded machine may take long; a node that needs more than this is not going to come. */
const START_TIMEOUT = 30_000;
const LAST_WORDS = 200;
/** How often the size of the node's output is checked, in ms. */
const LIMIT_INTERVAL = 500;

export class NodeProcess {
  /** Resolves with the address it listens at; rejects when it ends before. */
  readonly listening: Promise<Address>;
  /** Resolves when its node was started; rejects when it ends before. */
  readonly started: Promise<unknown>;
  /** Resolves when it is gone. */
  readonly gone: Promise<unknown>;
  readonly #child: ReturnType<typeof launch>;
  readonly #group: ProcessGroup;
  #killed = false;
  #ended = false;
  /** What it said of its own end. */
  #lastWord: NodeEnd | undefined;

  constructor({ config, secret, supervisor, onMessage, onEnd }: NodeProcessOptions) {
    const listening = deferred<Address>();
    const started = deferred<true>();
    const gone = deferred<true>();
    this.listening = listening.promise;
    this.started = started.promise;
    this.gone = gone.promise;

    const child = launch(config, secret);
    this.#child = child;
    if (child.pid === undefined) throw new Error(`no process could be started for ${config.id}`);
    const { pid } = child;
    this.#group = new ProcessGroup(pid);
    supervisor.register(pid);

    const late = setTimeout(() => this.#abandon(`it was not up after ${START_TIMEOUT} ms`), START_TIMEOUT);
    this.started.catch(() => undefined).finally(() => clearTimeout(late));
    this.listening.catch(() => undefined);

    child.on('message', (raw) => {
      const message = raw as FromNode;
      if (message.kind === 'listening') listening.resolve(message.address);
      else if (message.kind === 'started') started.resolve(true);
      else if (message.kind === 'halted') this.#lastWord = { state: 'halted', reason: message.reason };
      else if (message.kind === 'failed') this.#lastWord = { state: 'exited', reason: message.reason };
      else onMessage(message);
    });
    const output = outputFile(config);
    const limiter = setInterval(() => limitOutput(output), LIMIT_INTERVAL).unref();
    const heard = new Promise((resolve) => child.once('disconnect', resolve));
    child.once('exit', async (code, signal) => {
      this.#ended = true;
      clearInterval(limiter);
      this.#group.ended();
      supervisor.unregister(pid);
      // Its last words can still be in the channel.
      const killed = this.#killed;
      if (!killed && child.connected) await Promise.race([heard, sleep(LAST_WORDS)]);
      const ended = signal === null ? `it exited with code ${code}` : `it was killed by ${signal}`;
      const end = killed
        ? undefined
        : (this.#lastWord ?? { state: 'exited', reason: describeFailure(ended, readOutputTail(output)) });
      const error = new Error(`${config.id} ended at its start: ${end?.reason ?? 'it was killed'}`);
      listening.reject(error);
      started.reject(error);
      onEnd(end);
      gone.resolve(true);
    });
  }

  /** Says something, unless it is gone. */
  tell(message: ToNode): void {
    if (!this.#ended && this.#child.connected) this.#child.send(message, () => undefined);
  }

  /** Kills it and all it started, at once and without notice. */
  kill(): void {
    this.#killed = true;
    this.#group.kill();
  }

  /** Stops it; resolves when every thread has stopped. */
  pause(): Promise<void> {
    return this.#group.pause();
  }

  /** Lets it go on; resolves when it does. */
  resume(): Promise<void> {
    return this.#group.resume();
  }

  /** What the operating system says of it; undefined where only `ps` could tell. */
  observe(): ReturnType<ProcessGroup['observe']> {
    return this.#group.observe();
  }

  #abandon(reason: string): void {
    this.#lastWord = { state: 'exited', reason };
    this.#group.kill();
  }
}

function outputFile({ directory }: NodeConfig): string {
  return `${directory}/output.log`;
}

function launch(config: NodeConfig, secret: string) {
  mkdirSync(config.directory, { recursive: true });
  // A stream only for execa's types: the child gets the file itself, and we write nothing.
  const path = outputFile(config);
  const output = createWriteStream(path, { fd: openSync(path, 'a') });
  try {
    return execaNode(fileURLToPath(builtModule(import.meta.url, 'node-main')), [JSON.stringify(config)], {
      detached: true,
      cleanup: false,
      ipc: true,
      serialization: 'json',
      stdin: 'ignore',
      stdout: output,
      stderr: output,
      buffer: false,
      reject: false,
      nodeOptions: [],
      // A debugger's port or a test runner's hooks are not for the nodes.
      env: { NODE_OPTIONS: '', ...secretAsEnvironment(secret) },
    });
  } finally {
    output.destroy();
  }
}
