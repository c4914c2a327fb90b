/** Makes the nodes of a system run from container images. `extended.ts` then applies the plan's other fields. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Container } from '../../../systems/container.ts';
import type { NodeId } from '../../../systems/contract.ts';
import type {
  Job,
  Kind,
  NodeProgram,
  Program,
  ProgramEnv,
  ProgramSystem,
  RunOn,
} from '../../../systems/program.ts';
import { SENTINEL_PORT } from '../../../systems/programs/redis-sentinel/route.ts';
import { isSqlSystem, withSqlClient } from '../../../systems/programs/sql/system.ts';
import { anonymousVolume, addDefaultMounts, type LaunchSpec, type LaunchSpecs } from './compose/launches.ts';
import { SetupError } from '../../../platform/node/setup-error.ts';
import { hasImages } from './fields/container-fields.ts';
import { fieldsOfKind, type NodeFields } from './extended-node.ts';
import { acceptsConnections } from './probes.ts';
import { sqlReadiness } from './sql-client.ts';

/** The pause after a failed health check, in ms. A check may start a JVM. */
const HEALTH_INTERVAL_MS = 200;

/** The hooks of a built-in program that work with servers which it has not configured. */
type PortableHooks = Pick<Program, 'ready' | 'status' | 'prepare'>;

/**
 * `launches` is defined only in the sandbox; without it, the system can be checked but not started. `isOwn` is true if
 * the plan describes the program.
 */
export function containerizeSystem(
  system: ProgramSystem,
  fields: NodeFields,
  launches: LaunchSpecs | undefined,
  isOwn: boolean,
): ProgramSystem {
  if (!hasImages(fields)) return system;
  const change = (program: Program): Program =>
    fields.compose === undefined
      ? containerizeProgram(program, fields, launches, isOwn)
      : programFromComposeServices(program, portableHooksOf(system, program, fields), fields, launches);
  if (!isSqlSystem(system))
    return mapRedisSentinelKinds({ ...system, program: change(system.program) }, fields);
  const { server, client } = system.sql;
  return withSqlClient({ ...server, program: change(server.program) }, client);
}

function portableHooksOf(
  { attach }: ProgramSystem,
  { status }: Program,
  { client }: NodeFields,
): PortableHooks {
  const ready = sqlReadiness(client);
  return attach?.hooks ?? (status ? { status } : { ...(ready && { ready }) });
}

/** The client of `redis-sentinel` expects the kinds `redis` and `sentinel`, but services can have any names. */
function mapRedisSentinelKinds(system: ProgramSystem, { client }: NodeFields): ProgramSystem {
  if (client?.sentinels?.services === undefined) return system;
  const services = [client.sentinels.services].flat();
  const renamed = (env: ProgramEnv): ProgramEnv => ({
    ...env,
    kinds: { redis: env.nodes, sentinel: services.flatMap((name) => env.kinds?.[name] ?? name) },
  });
  const { program } = system;
  return {
    ...system,
    program: { ...program, prepare: async (env, ...rest) => program.prepare?.(renamed(env), ...rest) },
    createClient: (env, config) => system.createClient(renamed(env as ProgramEnv), config),
  };
}

/** Returns `program` with the services of a compose file as its kinds. Of a built-in program, only probes remain. */
function programFromComposeServices(
  { shows, actions }: Program,
  hooks: PortableHooks,
  fields: NodeFields,
  launches?: LaunchSpecs,
): Program {
  const { status, prepare } = hooks;
  const clientsTo = fields.client?.to === undefined ? undefined : [fields.client.to].flat();
  // A server may answer only when its peers run, so a service that is awaited needs to pass only its health check.
  let areAllStarted = false;
  const kinds = Object.entries(fields.kinds ?? {}).map(([name, { names = [], after = [] }]) => {
    const launch = launches?.nodes[name];
    const isServer = clientsTo?.some((to) => to === name || names.includes(to)) ?? true;
    const isSentinel = [fields.client?.sentinels?.services].flat().includes(name);
    const kind: Kind = {
      ...(launch &&
        containerNodeProgram(launch, fieldsOfKind(fields, name), [...launch.entrypoint, ...launch.command])),
      ...(isServer && status && { status }),
      nodes: { default: names.length, min: names.length, max: names.length },
      after: [...(launch?.after ?? []), ...[after].flat()],
      afterStart: launch?.afterStart ?? [],
      ...(launch?.restart !== undefined && { restart: launch.restart }),
      lacksReadyCheck: launch?.health === undefined && !(isServer && (hooks.ready ?? status)),
      async ready(env, nodes, runOn) {
        await checkHealth(launch, nodes, runOn);
        if (areAllStarted && isSentinel)
          await Promise.all(nodes.map((node) => acceptsConnections(env.reach(node, SENTINEL_PORT))));
        return !(areAllStarted && isServer) || nodesAreReady(hooks, env, nodes, runOn);
      },
    };
    return [name, kind] as const;
  });
  const jobs = Object.entries(launches?.jobs ?? {}).map(([name, launch]): [string, Job] => {
    const { container, entrypoint, command, after, afterStart } = launch;
    return [name, { container, command: { argv: [...entrypoint, ...command] }, after, afterStart }];
  });
  rejectDependencyCycles(new Map<string, Kind | Job>([...kinds, ...jobs]));
  return {
    needs: [],
    kinds: Object.fromEntries(kinds),
    jobs: Object.fromEntries(jobs),
    ...(prepare && { prepare }),
    ...(shows && { shows }),
    ...(actions && { actions }),
    settle: async () => void (areAllStarted = true),
  };
}

/** Throws if the plan's `after` and the file's `depends_on` form a cycle. */
function rejectDependencyCycles(services: ReadonlyMap<string, Kind | Job>): void {
  const awaitedBy = (name: string): readonly string[] => {
    const { after = [], afterStart = [] } = services.get(name) ?? {};
    return [...after, ...afterStart];
  };
  for (const name of services.keys()) {
    const earlier = new Set(awaitedBy(name));
    for (const other of earlier) for (const next of awaitedBy(other)) earlier.add(next);
    if (earlier.has(name))
      throw new SetupError(`with \`after\` and \`depends_on\`, ${name} would wait for itself`);
  }
}

/** Returns `program` with each node that has an `image` in a container. */
function containerizeProgram(
  program: Program,
  fields: NodeFields,
  launches: LaunchSpecs | undefined,
  isOwn: boolean,
): Program {
  const inImage = <Node extends NodeProgram>(node: Node, kind: string | undefined): Node => {
    const kindFields = fieldsOfKind(fields, kind);
    const launch = launches?.nodes[kindFields.image ?? ''];
    if (launch === undefined) return node;
    if (!isOwn || (kindFields.command ?? kindFields.processes) !== undefined)
      return {
        ...node,
        container: containerWithDataVolumes(launch, kindFields),
        ...(!isOwn && versionCommandOf(program)),
      };
    // As with `docker run`, arguments replace the image's default command but not its entrypoint.
    const argv = [...launch.entrypoint, ...(kindFields.args?.length ? [] : launch.command)];
    const ready: NodeProgram['ready'] = (_, nodes, runOn) =>
      checkHealth(launch, nodes, runOn).then(() => true);
    return {
      ...node,
      ...containerNodeProgram(launch, kindFields, argv),
      ready,
      lacksReadyCheck: launch.health === undefined,
    };
  };
  const kinds = Object.entries(program.kinds ?? {}).map(([name, kind]) => [name, inImage(kind, name)]);
  const isAllInImages = fields.image !== undefined;
  return {
    ...inImage(program, undefined),
    ...(program.kinds && { kinds: Object.fromEntries(kinds) }),
    ...(isAllInImages && { needs: [] }),
  };
}

/** A built-in program chooses its flags by the release, so it must know the version of an image too. */
function versionCommandOf({ needs: [first] }: Program): Pick<NodeProgram, 'versionCommand'> {
  return typeof first?.version === 'object' ? { versionCommand: [first.name, ...first.version] } : {};
}

function containerNodeProgram(launch: LaunchSpec, fields: NodeFields, argv: readonly string[]): NodeProgram {
  if (argv.length === 0 && !fields.args?.length)
    throw new SetupError(`the image ${launch.container.image} has no default command; set \`command\``);
  return {
    container: containerWithDataVolumes(launch, fields),
    command: () => ({ argv }),
    ...(launch.stop && { stop: launch.stop }),
  };
}

function containerWithDataVolumes({ container }: LaunchSpec, { data = [] }: NodeFields): Container {
  return { ...container, mounts: addDefaultMounts(container.mounts, [data].flat().map(anonymousVolume)) };
}

/** Rejects with the output of a health check that fails. */
async function checkHealth(
  launch: LaunchSpec | undefined,
  nodes: readonly NodeId[],
  runOn: RunOn,
): Promise<void> {
  const health = launch?.health;
  if (health === undefined) return;
  try {
    await Promise.all(nodes.map((node) => runOn(node, health)));
  } catch (error) {
    await sleep(HEALTH_INTERVAL_MS);
    throw error;
  }
}

async function nodesAreReady(
  { ready, status }: PortableHooks,
  env: ProgramEnv,
  nodes: readonly NodeId[],
  runOn: RunOn,
): Promise<boolean> {
  if (ready !== undefined) return ready(env, nodes, runOn);
  if (status === undefined) return true;
  const statuses = await Promise.all(nodes.map((node) => status(env, node, runOn)));
  return statuses.every((one) => one !== undefined);
}
