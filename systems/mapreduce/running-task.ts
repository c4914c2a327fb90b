/**
 * A task on a worker. It runs in slices so that the worker can handle messages in between. Reports are resent until the
 * coordinator says that the attempt is over.
 */
import type { NodeId } from '../contract.ts';
import type { Bugs } from './bugs.ts';
import type { MarkingEnv } from './marks.ts';
import type { FetchMessage, Message, TaskName, ToCoordinator } from './messages.ts';
import type { Settings } from './settings.ts';

export interface RunningTask {
  readonly attempt: number;
  readonly name: TaskName;
  /** Runs the next slice. Returns false if there is no more work until a message arrives. */
  work(): boolean;
  /** Called periodically to resend the unanswered message. */
  retry(): void;
  /** Handles a message. Returns true if the task now has work to do. */
  onMessage(from: NodeId, message: Message): boolean;
}

/** The context that a worker provides to its tasks. */
export interface TaskContext {
  readonly env: MarkingEnv;
  readonly settings: Settings;
  readonly bugs: Bugs;
  /** Returns the partition of a key. */
  readonly partition: (key: string, reducers: number) => number;
  readonly coordinator: NodeId;
}

/**
 * Resends a message until it is replaced. The first call to `resendIfDue` after a send is skipped, because it may come too
 * soon.
 */
export class RepeatingMessage {
  readonly #env: MarkingEnv;
  #recipient: NodeId = '';
  #message: ToCoordinator | FetchMessage | undefined;
  #wasJustSent = false;

  constructor(env: MarkingEnv) {
    this.#env = env;
  }

  send(to: NodeId, message: ToCoordinator | FetchMessage): void {
    this.#recipient = to;
    this.#message = message;
    this.#wasJustSent = true;
    this.#env.send(to, message);
  }

  resendIfDue(): void {
    if (!this.#wasJustSent && this.#message !== undefined) this.#env.send(this.#recipient, this.#message);
    this.#wasJustSent = false;
  }
}

/** Runs job code and returns its value or error message, so that an exception fails the job and not the worker. */
export function runJobCode<T>(code: () => T): { readonly value: T } | { readonly why: string } {
  try {
    return { value: code() };
  } catch (error) {
    return { why: String(error).slice(0, 1000) };
  }
}
