/** Sends the statements of a script in order, each on its session's connection, and continues when one waits for a lock. */
import type { SentStatement } from '../../../systems/contract.ts';
import { errorText } from '../../../systems/programs/kit/outcome.ts';
import type { Connection, Dialect } from '../../../systems/programs/sql/dialect.ts';
import { rollBackPrepared } from '../../../systems/programs/sql/prepared.ts';
import { resultToTraceFields } from '../../../systems/programs/sql/trace.ts';
import { withTimeout } from '../../../systems/programs/wire/within.ts';
import type { ScriptStep } from './script.ts';

/** How long a statement may run without a visible lock wait before the script continues, ms. */
const SLOW_STATEMENT_MS = 3000;
/** How long statements may still take after the last step, ms. */
const DRAIN_MS = 10_000;

export interface Server {
  readonly dialect: Dialect;
  connect(): Promise<Connection>;
}

/** A statement that was sent. `sent` and `answered` are sequence numbers that give the observed order of events. */
export interface PlayedStatement<Step> extends Omit<SentStatement, 'step'> {
  readonly step: Step;
  readonly waited: boolean;
}

export interface PlayOptions<Step> {
  /**
   * If this returns true for a completed statement, the statement's session rolls back and skips its remaining steps.
   */
  readonly shouldAbort?: (playedStatement: PlayedStatement<Step>) => boolean;
  /** If this returns true for a completed statement, the statement's session is closed. */
  readonly isFinished?: (playedStatement: PlayedStatement<Step>) => boolean;
}

type MutableStatement<Step> = {
  -readonly [Field in keyof PlayedStatement<Step>]: PlayedStatement<Step>[Field];
};

interface Session<Step> {
  readonly connection: Connection;
  queue: Promise<void>;
  currentStatement: MutableStatement<Step> | undefined;
  hasEnded: boolean;
}

/** Plays the script in a new, empty schema. Returns the statements that were sent, in the script's order. */
export async function playScript<Step extends ScriptStep>(
  server: Server,
  steps: readonly Step[],
  { shouldAbort, isFinished }: PlayOptions<Step> = {},
): Promise<readonly PlayedStatement<Step>[]> {
  const { dialect } = server;
  const { scripts } = dialect.catalogue;
  const observer = await server.connect();
  const sessions = new Map<string | undefined, Session<Step>>();
  const entries: MutableStatement<Step>[][] = steps.map(() => []);
  let clock = 0;

  async function send(
    session: Session<Step>,
    step: Step,
    log: MutableStatement<Step>[],
  ): Promise<MutableStatement<Step>> {
    const entry: MutableStatement<Step> = { step, text: step.text, sent: ++clock, waited: false };
    log.push((session.currentStatement = entry));
    try {
      Object.assign(entry, resultToTraceFields(await session.connection.query(step.text)), {
        answered: ++clock,
      });
    } catch (error) {
      if (!session.hasEnded) Object.assign(entry, { error: errorText(error), answered: ++clock });
    }
    session.currentStatement = undefined;
    return entry;
  }

  async function perform(session: Session<Step>, step: Step, log: MutableStatement<Step>[]): Promise<void> {
    if (session.hasEnded) return;
    const entry = await send(session, step, log);
    if (session.hasEnded) return;
    if (shouldAbort?.(entry) === true) await send(session, { ...step, text: 'rollback' }, log);
    else if (isFinished?.(entry) !== true) return;
    close(session);
  }

  /** Returns when the session is idle or waits for a lock. */
  async function settle(session: Session<Step>): Promise<void> {
    const deadline = performance.now() + SLOW_STATEMENT_MS;
    const idle = session.queue.then(() => true);
    while ((await withTimeout(scripts.pollInterval, idle)) === undefined) {
      const { currentStatement } = session;
      const { count } = await observer.query(session.connection.isWaitingSql).catch(() => ({ count: 0 }));
      if (currentStatement === undefined || currentStatement !== session.currentStatement) continue;
      if (count > 0 || performance.now() > deadline) return void (currentStatement.waited = true);
    }
  }

  try {
    await rollBackPrepared(dialect, observer, (name) => name.startsWith('faultline_'));
    for (const text of scripts.reset) await observer.query(text);
    for (const [at, step] of steps.entries()) {
      let session = sessions.get(step.session);
      if (session === undefined) {
        session = {
          connection: await server.connect(),
          queue: Promise.resolve(),
          currentStatement: undefined,
          hasEnded: false,
        };
        sessions.set(step.session, session);
        await session.connection.query(scripts.enter);
      }
      const currentSession = session;
      currentSession.queue = currentSession.queue.then(() => perform(currentSession, step, entries[at]!));
      await settle(currentSession);
      // The step may have released locks, and the statements that waited for them come before the next step.
      for (const other of sessions.values())
        if (other !== currentSession && other.currentStatement !== undefined) await settle(other);
    }
    // Closing the idle sessions releases their locks.
    const drained = [...sessions.values()].map((session) => session.queue.then(() => close(session)));
    await withTimeout(DRAIN_MS, Promise.all(drained));
  } finally {
    for (const session of sessions.values()) close(session);
    observer.close();
  }
  return entries.flat();
}

function close(session: Session<unknown>): void {
  session.hasEnded = true;
  session.connection.close();
}
