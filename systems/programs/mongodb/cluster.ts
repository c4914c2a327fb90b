/** Forms a replica set, or a sharded cluster of replica sets. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { NodeId, OptionValues } from '../../contract.ts';
import type { NodesByKind, ProgramEnv } from '../../program.ts';
import { errorText } from '../kit/outcome.ts';
import { COLLECTIONS } from './client.ts';
import { runCommand, databaseName, MONGODB_PORT, type Document, type MongoError } from './library.ts';

/** How long each command is repeated while the servers start and elect primaries, ms. */
const CLUSTER_SETUP_TIMEOUT_MS = 120_000;
/** Errors that mean that an earlier attempt of the same command succeeded. */
const ALREADY_DONE_ERRORS = ['AlreadyInitialized', 'NamespaceExists'];

/** By default, an election starts only after ten seconds. */
const ELECTION_SETTINGS = {
  electionTimeoutMillis: 1000,
  heartbeatIntervalMillis: 300,
  catchUpTimeoutMillis: 1000,
};

export const CONFIG_SET = 'config';

/** Returns the members of each replica set. Nodes of the kind `shard` are assigned to the shards round-robin. */
export function replicaSets(
  nodes: readonly NodeId[],
  { config, shard = [] }: NodesByKind = {},
  options: OptionValues,
): ReadonlyMap<string, readonly NodeId[]> {
  if (config === undefined) return new Map([['rs', nodes]]);
  const count = Math.min(Number(options['shards']), shard.length);
  const shards = Array.from(
    { length: count },
    (_, at) => [`s${at + 1}`, shard.filter((_, index) => index % count === at)] as const,
  );
  return new Map([[CONFIG_SET, config], ...shards]);
}

export async function formCluster(env: ProgramEnv, options: OptionValues): Promise<void> {
  const sets = replicaSets(env.nodes, env.kinds, options);
  const addressesOf = (members: readonly NodeId[]): string[] =>
    members.map((node) => env.describe!(members[0]!).at(node, MONGODB_PORT));
  await Promise.all(
    [...sets].map(([name, nodes]) => {
      const members = addressesOf(nodes).map((host, _id) => ({ _id, host }));
      const config = {
        _id: name,
        members,
        settings: ELECTION_SETTINGS,
        ...(name === CONFIG_SET && { configsvr: true }),
      };
      return sendUntilAccepted(env, [nodes[0]!], { replSetInitiate: config });
    }),
  );
  const routers = env.kinds?.['router'];
  if (routers === undefined) return createCollections(env);
  const database = databaseName(env);
  for (const [name, nodes] of sets)
    if (name !== CONFIG_SET)
      await sendUntilAccepted(env, routers, { addShard: `${name}/${addressesOf(nodes).join(',')}` });
  await sendUntilAccepted(env, routers, { enableSharding: database });
  for (const name of COLLECTIONS) {
    await sendUntilAccepted(env, routers, { shardCollection: `${database}.${name}`, key: { _id: 'hashed' } });
    // Make each router load the routing table now. Otherwise the first transactions would fail.
    for (const router of routers)
      await sendUntilAccepted(env, [router], { distinct: name, key: '_id' }, database);
  }
}

/** Before release 4.4, a transaction cannot create a collection. `timeout` is in ms. */
export async function createCollections(env: ProgramEnv, timeout = CLUSTER_SETUP_TIMEOUT_MS): Promise<void> {
  for (const create of COLLECTIONS)
    await sendUntilAccepted(
      env,
      env.nodes,
      { create, writeConcern: { w: 'majority' } },
      databaseName(env),
      timeout,
    );
}

/** Sends a command to the nodes in turn until one of them succeeds. */
async function sendUntilAccepted(
  env: ProgramEnv,
  nodes: readonly NodeId[],
  document: Document,
  database = 'admin',
  timeout = CLUSTER_SETUP_TIMEOUT_MS,
): Promise<void> {
  const deadline = env.now() + timeout;
  for (let tries = 0; ; tries++) {
    try {
      await runCommand(env, nodes[tries % nodes.length]!, document, { database, timeout: 30_000 });
      return;
    } catch (error) {
      if (ALREADY_DONE_ERRORS.includes((error as MongoError).codeName ?? '')) return;
      if (env.now() > deadline)
        throw new Error(`${Object.keys(document)[0]} failed: ${errorText(error)}`, { cause: error });
    }
    await sleep(300);
  }
}
