/**
 * Client sessions (Ongaro's thesis §6.3), which make each command take effect at most once. Sessions are part of the
 * replicated state, so they survive failover, restarts and snapshots. They change only when commands are applied, so
 * every replica expires the same sessions.
 */
import { mixHash } from './fingerprint.ts';

/** The log index of the command that registered the session. */
export type SessionId = number;

export interface Session<Outcome> {
  /** Sequence number of the last command applied. One is enough, because a client runs one command at a time. */
  readonly seq: number;
  readonly outcome: Outcome;
}

/** Sessions in snapshot format, least recently used first. */
export type SessionRows<Outcome> = readonly (readonly [SessionId, number, Outcome])[];

/** A session in a doubly linked LRU list, so that moving it to the end takes constant time. */
interface LruSession<Outcome> extends Session<Outcome> {
  readonly id: SessionId;
  seq: number;
  outcome: Outcome;
  olderSession: LruSession<Outcome> | undefined;
  newerSession: LruSession<Outcome> | undefined;
}

export class Sessions<Outcome> {
  readonly #byId = new Map<SessionId, LruSession<Outcome>>();
  /** Ends of the LRU list. Recency follows log order. */
  #oldestSession: LruSession<Outcome> | undefined;
  #newestSession: LruSession<Outcome> | undefined;
  readonly #maxSessions: number;
  #checksum = 0;

  constructor(max: number) {
    this.#maxSessions = max;
  }

  /** Hash of each session's ID and last sequence number. Equal on replicas with the same state. */
  get digest(): number {
    return this.#checksum;
  }

  get(id: SessionId): Session<Outcome> | undefined {
    return this.#byId.get(id);
  }

  /** Opens a session with `outcome` as the result of sequence number 0. Returns whether a session was evicted. */
  open(id: SessionId, outcome: Outcome): boolean {
    const full = this.#byId.size >= this.#maxSessions;
    if (full && this.#oldestSession !== undefined) {
      const { id: oldest, seq } = this.#oldestSession;
      this.#unlink(this.#oldestSession);
      this.#byId.delete(oldest);
      this.#checksum = (this.#checksum - mixHash(oldest, seq)) | 0;
    }
    this.recordOutcome(id, 0, outcome);
    return full;
  }

  /** Records the outcome of the session's command `seq`. */
  recordOutcome(id: SessionId, seq: number, outcome: Outcome): void {
    const existing = this.#byId.get(id);
    if (existing === undefined) {
      const session = { id, seq, outcome, olderSession: undefined, newerSession: undefined };
      this.#byId.set(id, session);
      this.#linkAsNewest(session);
    } else {
      this.#checksum = (this.#checksum - mixHash(id, existing.seq)) | 0;
      existing.seq = seq;
      existing.outcome = outcome;
      if (existing !== this.#newestSession) {
        this.#unlink(existing);
        this.#linkAsNewest(existing);
      }
    }
    this.#checksum = (this.#checksum + mixHash(id, seq)) | 0;
  }

  rows(): SessionRows<Outcome> {
    const rows: [SessionId, number, Outcome][] = [];
    for (let one = this.#oldestSession; one !== undefined; one = one.newerSession)
      rows.push([one.id, one.seq, one.outcome]);
    return rows;
  }

  restore(rows: SessionRows<Outcome>): void {
    this.#byId.clear();
    this.#oldestSession = undefined;
    this.#newestSession = undefined;
    this.#checksum = 0;
    for (const [id, seq, outcome] of rows) this.recordOutcome(id, seq, outcome);
  }

  /** Links the session as the most recently used. */
  #linkAsNewest(session: LruSession<Outcome>): void {
    session.olderSession = this.#newestSession;
    session.newerSession = undefined;
    if (this.#newestSession === undefined) this.#oldestSession = session;
    else this.#newestSession.newerSession = session;
    this.#newestSession = session;
  }

  #unlink({ olderSession, newerSession }: LruSession<Outcome>): void {
    if (olderSession === undefined) this.#oldestSession = newerSession;
    else olderSession.newerSession = newerSession;
    if (newerSession === undefined) this.#newestSession = olderSession;
    else newerSession.olderSession = olderSession;
  }
}
