/**
 * Tracks client commands through the leader's log. Commands that arrive during a sync are batched into one log record,
 * one append per follower and one sync.
 */
import type { Outcome, Response } from '../kit/session-protocol.ts';
import type { Member } from './member.ts';
import type { Command, Entry } from './replicated.ts';
import type { Replication } from './replication.ts';

/** Callback, called once with the command's result. */
type ResultCallback = (response: Response) => void;

export class Proposals {
  readonly #member: Member;
  readonly #replication: Replication;
  /** Queued commands that are not in the log yet. */
  #queuedCommands: { readonly command: Command; readonly answer: ResultCallback }[] = [];
  /** Callbacks of this term's uncommitted entries, by log index. */
  readonly #callbacksByIndex = new Map<number, ResultCallback>();

  constructor(member: Member, replication: Replication) {
    this.#member = member;
    this.#replication = replication;
  }

  add(command: Command, answer: ResultCallback): void {
    const { env, settings, log } = this.#member;
    if (this.#callbacksByIndex.size + this.#queuedCommands.length >= settings.maxPending) {
      env.reached('overloaded');
      answer({ refused: 'overloaded' });
      return;
    }
    this.#queuedCommands.push({ command, answer });
    if (!log.isFlushing) this.flush();
  }

  /** Appends the queued commands to the log and starts replicating them. */
  flush(): void {
    if (this.#queuedCommands.length === 0) return;
    const { env, term, log, bugs, membership } = this.#member;
    if (this.#queuedCommands.length > 1) env.reached('group-commit');
    const from = log.lastIndex + 1;
    this.#queuedCommands.forEach(({ command, answer }, at) => {
      if (bugs.has('ack-before-commit') && command[0] !== 'register' && command[0] !== 'cas') {
        answer({ ok: null });
      } else this.#callbacksByIndex.set(from + at, answer);
    });
    const entries = this.#queuedCommands.map(({ command }): Entry => [term, command]);
    this.#queuedCommands = [];
    this.#member.write(from, entries);
    if (!membership.isFixed) this.#replication.membersChanged();
    this.#replication.push();
  }

  onApplied(index: number, outcome: Outcome): void {
    if (this.#callbacksByIndex.size === 0) return; // a follower never has pending proposals
    const answer = this.#callbacksByIndex.get(index);
    if (answer === undefined) return;
    this.#callbacksByIndex.delete(index);
    answer(outcome);
  }

  /**
   * Ends all proposals after losing leadership. A command already in the log has an unknown outcome: another leader may
   * still commit it.
   */
  abandon(): void {
    const keepsWaiting = this.#member.bugs.has('ack-replaced-entry');
    const pending = keepsWaiting ? [] : [...this.#callbacksByIndex.values()];
    const gathered = this.#queuedCommands;
    if (pending.length > 0) this.#member.env.reached('fate-unknown');
    if (!keepsWaiting) this.#callbacksByIndex.clear();
    this.#queuedCommands = [];
    for (const answer of pending) answer({ unknown: 'lost-leadership' });
    for (const { answer } of gathered) answer({ refused: 'not-leader', leader: null });
  }
}
