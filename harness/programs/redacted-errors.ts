/** Hides the plan's secrets in the errors that clients record in the history. */
import type { Client } from '../../systems/contract.ts';
import type { ProgramSystem } from '../../systems/program.ts';
import { redactorOf } from '../hosts/attached/secrets.ts';
import type { Extension } from './extended.ts';

export function withRedactedErrors(system: ProgramSystem, fields: Extension): ProgramSystem {
  const redact = redactorOf(fields);
  return {
    ...system,
    createClient(env, config): Client {
      const client = system.createClient(env, config);
      return {
        invoke: (invocation, timeout, done) =>
          client.invoke(invocation, timeout, (completion) =>
            done(
              completion.error === undefined
                ? completion
                : Object.assign(completion, { error: redact(completion.error) }),
            ),
          ),
        ...(client.waited && { waited: () => client.waited!() }),
        close: () => client.close(),
      };
    },
  };
}
