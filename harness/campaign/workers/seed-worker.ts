/** Worker thread that simulates the plan of one seed and returns only the outcome. */
import type { Plan } from '../../plan/index.ts';
import { simulatedTrial } from '../../run/plan/trial/simulated.ts';
import { userErrorText } from '../../../platform/node/user-error.ts';
import { outcomeOf, type SeedOutcome } from '../outcome.ts';

export default async function runSeedInThread(plan: Plan): Promise<SeedOutcome> {
  try {
    return outcomeOf(await simulatedTrial.run(plan, { isQuick: true }));
  } catch (error) {
    const text = userErrorText(error);
    if (text === undefined) throw error;
    return { kind: 'crashed', error: text, isUsers: true };
  }
}
