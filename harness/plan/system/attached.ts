/** Adapts a system to nodes that are already running: removes server management, and isolates the run's data. */
import type { Client } from '../../../systems/contract.ts';
import type { ProgramEnv, ProgramSystem } from '../../../systems/program.ts';
import { isSqlSystem, withSqlClient } from '../../../systems/programs/sql/system.ts';
import type { PlanProgramFields } from './extended.ts';
import { definesClient } from './fields/fields.ts';

/** Keeps only a named system's client and its hooks for running nodes. The others assume servers that Faultline started. */
export function withoutServerHooks(system: ProgramSystem): ProgramSystem {
  const { status } = system.program;
  const program = { needs: [], ...(system.attach?.hooks ?? (status && { status })) };
  if (!isSqlSystem(system)) return { ...system, program };
  return withSqlClient({ ...system.sql.server, program }, system.sql.client);
}

/** Puts the run's prefix before every key that clients send. */
export function withKeyPrefix(system: ProgramSystem, fields: PlanProgramFields): ProgramSystem {
  // The SQL client needs no key prefix, because it works in a schema that is named after the prefix.
  const prefixesKeys = !isSqlSystem(system) || definesClient(fields.client);
  const count = Object.keys(fields.at ?? {}).length;
  return {
    ...system,
    nodes: { default: count, min: count, max: count },
    createClient(env, config): Client {
      const client = system.createClient(env, config);
      const { prefix = '' } = env as ProgramEnv;
      return {
        invoke: (invocation, timeout, done) =>
          client.invoke(
            prefixesKeys ? { ...invocation, key: prefix + (invocation.key ?? '') } : invocation,
            timeout,
            done,
          ),
        ...(client.waited && { waited: () => client.waited!() }),
        close: () => client.close(),
      };
    },
  };
}
