/**
 * The control connection to one machine: a shell that lasts for the whole run (`agent-script.ts`). A request takes
 * milliseconds, while a new connection would take hundreds.
 */
import { createInterface } from 'node:readline';
import { withTimeout } from '../../../../systems/programs/wire/within.ts';
import { shellWord } from '../../../../platform/text/shell-words.ts';
import { agentScript, BASE_FOLDER, HELPER_TAG, LEASE_SECONDS, tagShellCommand } from './agent-script.ts';
import { Session, type Destination } from './session.ts';

/** In ms. */
const HEARTBEAT_INTERVAL_MS = 500;
const CLOSE_TIMEOUT_MS = 30_000;

export interface CommandReply {
  readonly status: number;
  readonly stdout: string;
  readonly stderr: string;
}

interface PendingCall {
  readonly parts: { [kind: string]: string };
  readonly onPid: ((pid: number) => void) | undefined;
  readonly resolve: (reply: CommandReply) => void;
  readonly reject: (error: Error) => void;
}

export interface AgentOptions {
  readonly destination: Destination;
  /** Nine digits that identify this run on this machine. */
  readonly run: string;
  readonly claimedPorts: readonly number[];
  /** Called once if the connection fails. The machine then ends the run by itself. */
  readonly onLost: (reason: string) => void;
}

export class Agent {
  readonly name: string;
  readonly run: string;
  /** The run's folder on the machine, which is the working directory of requests. */
  readonly folder: string;
  readonly #options: AgentOptions;
  readonly #controlSession: Session;
  readonly #sessions = new Set<Session>();
  readonly #pendingCalls = new Map<number, PendingCall>();
  readonly #heartbeat: NodeJS.Timeout;
  #requestCount = 0;
  #unansweredHeartbeats = 0;
  /** Why no more requests are possible. */
  #endReason: Error | undefined;

  private constructor(control: Session, options: AgentOptions) {
    this.name = options.destination.name;
    this.run = options.run;
    this.folder = `${BASE_FOLDER}/faultline-${options.run}`;
    this.#options = options;
    this.#controlSession = control;
    createInterface({ input: control.output }).on('line', (line) => this.#receive(line));
    void control.whenClosed.then((reason) => this.giveUp(reason ?? 'the shell exited'));
    this.#heartbeat = setInterval(() => this.#sendHeartbeat(), HEARTBEAT_INTERVAL_MS);
  }

  static async connect(options: AgentOptions): Promise<Agent> {
    const script = agentScript(options.run, options.claimedPorts);
    return new Agent(await Session.open(options.destination, script, ':'), options);
  }

  get isConnected(): boolean {
    return this.#endReason === undefined;
  }

  /** Runs a script, which can use the agent's functions. Rejects only if the connection is lost. */
  request(script: string): Promise<CommandReply> {
    return this.#send((id) => `request ${id} ${shellWord(script)}`);
  }

  /** Returns the script's output. Rejects with the script's error output if it fails. */
  async requestOutput(script: string): Promise<string> {
    const { status, stdout, stderr } = await this.request(script);
    if (status === 0) return stdout;
    throw new Error(`${this.name}: ${stderr.trim().split('\n')[0] || `a command exited with ${status}`}`);
  }

  /** Runs a script in a new session with the given tag. Resolves with the exit status. */
  async start(tag: string, script: string, onPid: (pid: number) => void): Promise<number> {
    const { status } = await this.#send((id) => {
      const tagged = `${tagShellCommand(this.run + tag)}; echo "${id} pid $$"; ${script}`;
      const waiter = `setsid sh -c ${shellWord(tagged)}; echo "${id} status $?"; echo "${id} end"`;
      return `detach ${shellWord(waiter)}`;
    }, onPid);
    return status;
  }

  /** Runs a script in the run's folder over a connection of its own, so that bulk data cannot delay heartbeats. */
  async openSession(script: string): Promise<Session> {
    const setup = `${tagShellCommand(this.run + HELPER_TAG)}; umask 022; cd ${this.folder} || exit 1`;
    const session = await Session.open(this.#options.destination, setup, script);
    this.#sessions.add(session);
    void session.whenClosed.then(() => this.#sessions.delete(session));
    if (this.#endReason !== undefined) session.kill();
    return session;
  }

  /** Gives up the machine, and reports the reason. */
  giveUp(reason: string): void {
    if (this.#endReason !== undefined) return;
    const message = `lost the connection to ${this.name}: ${reason}`;
    this.#options.onLost(message);
    this.#failPending(new Error(message));
    this.#kill();
  }

  /** Resolves when the machine has cleaned up. Never rejects. */
  async close(): Promise<void> {
    this.#failPending(new Error(`the connection to ${this.name} is closed`));
    this.#controlSession.input.end();
    await withTimeout(CLOSE_TIMEOUT_MS, this.#controlSession.whenClosed);
    this.#kill();
  }

  #failPending(error: Error): void {
    this.#endReason ??= error;
    clearInterval(this.#heartbeat);
    for (const { reject } of this.#pendingCalls.values()) reject(error);
    this.#pendingCalls.clear();
  }

  #kill(): void {
    for (const session of [this.#controlSession, ...this.#sessions]) session.kill();
  }

  /** Counts heartbeats instead of time, so that a stall of this process is not blamed on the machine. */
  #sendHeartbeat(): void {
    if (++this.#unansweredHeartbeats * HEARTBEAT_INTERVAL_MS > LEASE_SECONDS * 1000)
      this.giveUp(`no response for ${LEASE_SECONDS} s`);
    else this.#controlSession.input.write('beat\n');
  }

  #send(commandFor: (id: number) => string, onPid?: (pid: number) => void): Promise<CommandReply> {
    if (this.#endReason !== undefined) return Promise.reject(this.#endReason);
    const id = ++this.#requestCount;
    this.#controlSession.input.write(`${commandFor(id)}\n`);
    return new Promise((resolve, reject) =>
      this.#pendingCalls.set(id, { parts: {}, onPid, resolve, reject }),
    );
  }

  #receive(line: string): void {
    const [id, kind = '', text = ''] = line.split(' ');
    if (kind === 'beat') this.#unansweredHeartbeats = 0;
    const pending = this.#pendingCalls.get(Number(id));
    if (pending === undefined) return;
    const { parts } = pending;
    if (kind === 'pid') pending.onPid?.(Number(text));
    else if (kind !== 'end') parts[kind] = (parts[kind] ?? '') + text;
    else {
      const decoded = (base64 = ''): string => Buffer.from(base64, 'base64').toString().replace(/\n$/, '');
      this.#pendingCalls.delete(Number(id));
      pending.resolve({
        status: Number(parts['status']),
        stdout: decoded(parts['out']),
        stderr: decoded(parts['err']),
      });
    }
  }
}
