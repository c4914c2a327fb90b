/** Resolves the `to` of an operation, which names nodes, kinds or roles. */
import type { Client, NodeId } from '../../../../systems/contract.ts';
import { homeNodeOf } from '../../../../systems/programs/kit/node-choice.ts';
import type { ProgramEnv, ProgramSystem } from '../../../../systems/program.ts';
import { ownProperty } from '../../fields/diagnostic.ts';
import { HTTP_OPERATION_FIELDS, type ClientFields } from '../fields/fields.ts';

function nodesOf(to: string | readonly string[], env: ProgramEnv): readonly NodeId[] {
  const { kinds = {} } = env;
  return [to]
    .flat()
    .flatMap((name) => (Object.hasOwn(kinds, name) ? kinds[name]! : (env.nodesInRole?.(name) ?? name)));
}

/** Keeps the client's node if `to` includes it, or if no node has the role at present. */
export function nodeAmong(to: string | readonly string[], current: NodeId, env: ProgramEnv): NodeId {
  const nodes = nodesOf(to, env);
  if (nodes.length === 0 || nodes.includes(current)) return current;
  return nodes[Math.floor(env.random('to') * nodes.length)]!;
}

/** Returns whether a raw or parsed operation has only a `to`, as those of any client but an HTTP mapping may. */
export const isDestinationOnly = (operation: unknown): boolean =>
  ownProperty(operation, 'to') !== undefined && Object.keys(operation as object).length === 1;

/** Returns the operations of a raw or parsed client that have only a `to`. */
export const routedOperationsOf = (client: unknown): readonly string[] =>
  HTTP_OPERATION_FIELDS.filter((name) => isDestinationOnly(ownProperty(client, name)));

/** Gives each operation with only a `to` its node. An HTTP mapping does that for each step. */
export function withDestinations(system: ProgramSystem, fields: ClientFields = {}): ProgramSystem {
  if (fields.http !== undefined || destinationsOf(fields).length === 0) return system;
  return {
    ...system,
    createClient: (env, config) => routedClient(system.createClient(env, config), fields, env as ProgramEnv),
  };
}

function routedClient(client: Client, fields: ClientFields, env: ProgramEnv): Client {
  let latest = homeNodeOf(env);
  return {
    invoke(invocation, timeout, done) {
      const to = ownProperty(ownProperty(fields, invocation.f), 'to') as string | string[] | undefined;
      if (to === undefined || invocation.local) return client.invoke(invocation, timeout, done);
      latest = nodeAmong(to, invocation.node ?? latest, env);
      // While no node is the leader, the latest one may be a standby.
      const { isNodeOptional: _, ...requested } = invocation;
      const isOptional = nodesOf(to, env).length === 0;
      client.invoke(
        { ...requested, node: latest, ...(isOptional && { isNodeOptional: true }) },
        timeout,
        done,
      );
    },
    close: () => client.close(),
  };
}

/** Returns every name in the `to` of a client's operations. */
export function destinationsOf(client: unknown): readonly string[] {
  const operations = [
    ...HTTP_OPERATION_FIELDS.map((name) => ownProperty(client, name)),
    ...Object.values(ownProperty(client, 'requests') ?? {}),
  ];
  return operations.flat().flatMap((step) => (ownProperty(step, 'to') ?? []) as string | string[]);
}
