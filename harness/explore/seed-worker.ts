/** Worker thread that simulates the plan of one seed and returns only the outcome. */
import type { Plan } from '../plan/index.ts';
import { simulate } from '../runner/run-in-memory.ts';
import { userErrorText } from '../user-error.ts';
import { outcomeOf, type SeedOutcome } from './outcome.ts';

/** A slower check yields `unknown`, since the time is better spent on another seed. */
const CHECK_TIMEOUT_MS = 10_000;

export default async function run(plan: Plan): Promise<SeedOutcome> {
  try {
    // Checking online ends a failing run early, but slows down a passing one by a tenth.
    const watched = plan.expect === 'invalid';
    return outcomeOf(
      await simulate(plan, { watched, explained: false, measured: false, checkTimeout: CHECK_TIMEOUT_MS }),
    );
  } catch (error) {
    const text = userErrorText(error);
    if (text === undefined) throw error;
    return { kind: 'crashed', error: text, isUsers: true };
  }
}
