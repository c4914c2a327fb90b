/**
 * Polls with a timeout of zero. Event loops make a few between two waits, and those are quiet. A longer series is a
 * thread that waits for another one, as in Go's scheduler, so the other threads must run and time must pass.
 */
import { PASS_THROUGH, type Task, type Thread } from '../world/thread.ts';
import type { World } from '../world/world.ts';
import type { HandlerFunction, Handler } from './handler.ts';

/** From these lengths of a series on, each poll ends the step; and each poll sleeps. */
const YIELDS_FROM = 3;
const SLEEPS_FROM = 16_384;
/** Before that, only one in this many sleeps, because a loop may be doing work, which takes no time otherwise. */
const POLLS_PER_SLEEP = 16;

/** Returns the handler of a call whose argument `index` is a timeout in ms. `handle` gets the calls that can wait. */
export function pollingHandler(index: number, handle: HandlerFunction): Handler {
  return {
    isQuiet: (thread) => thread.intArg(index) === 0 && consecutivePolls(thread, 0) < YIELDS_FROM,
    handle(thread, world) {
      if (thread.intArg(index) !== 0) return handle(thread, world);
      if (thread.isDriver) return PASS_THROUGH;
      const length = consecutivePolls(thread, thread.polls.length >= YIELDS_FROM ? 1 : 0) + 1;
      thread.polls = { length, turn: thread.turnCount };
      return length % POLLS_PER_SLEEP === 0 || length >= SLEEPS_FROM
        ? sleepBetweenPolls(thread, world)
        : PASS_THROUGH;
    },
  };
}

/**
 * Returns the number of polls since the thread last made another call that ended a step. `ownTurns` is 1 if the current
 * poll has ended a step itself.
 */
function consecutivePolls({ polls, turnCount }: Thread, ownTurns: number): number {
  return turnCount - polls.turn <= ownTurns ? polls.length : 0;
}

function* sleepBetweenPolls(thread: Thread, { clock }: World): Task {
  yield { deadline: clock.now };
  thread.polls = { ...thread.polls, turn: thread.turnCount };
  return PASS_THROUGH;
}
