/** Hides the plan's secrets in the results and errors that clients record in the history. */
import type { Client } from '../../../systems/contract.ts';
import type { ProgramSystem } from '../../../systems/program.ts';
import { ResultRedactor } from '../../hosts/programs/attached/result-secrets.ts';
import { createRedactor } from '../../hosts/programs/attached/secrets.ts';
import type { PlanProgramFields } from './extended.ts';

export function withRedactedResults(system: ProgramSystem, fields: PlanProgramFields): ProgramSystem {
  const redactor = new ResultRedactor(createRedactor(fields));
  return {
    ...system,
    createClient(env, config): Client {
      const client = system.createClient(env, config);
      return {
        invoke(invocation, timeout, done) {
          redactor.onInvocation(invocation);
          client.invoke(invocation, timeout, (completion) => done(redactor.redactCompletion(completion)));
        },
        ...(client.waited && { waited: () => client.waited!() }),
        close: () => client.close(),
      };
    },
  };
}
