/** Combines an image's configuration with a service's, by the rules of the Compose specification. */
import { constants } from 'node:os';
import { posix } from 'node:path';
import type { Container, Mount } from '../../../../systems/container.ts';
import type { NodeId } from '../../../../systems/contract.ts';
import type { Command, NodesByKind, StopSignal } from '../../../../systems/program.ts';
import type { Image } from '../../../hosts/programs/containers/images.ts';
import {
  CLIENTS_ADDRESS,
  type NodeIdentities,
  type NodeIdentity,
} from '../../../../platform/sandbox/addresses.ts';
import { SetupError } from '../../../../platform/node/setup-error.ts';
import { isNodeSysctl, restartOf } from './keys.ts';
import type { ServiceModel } from './model.ts';
import { addressesOf, serviceToNodeKind, type Project, type Service } from './project.ts';

const DEFAULT_PATH = '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';
/** Docker's default timeout of a health check, in ms. */
const HEALTH_TIMEOUT_MS = 30_000;
const MS_PER_UNIT: { readonly [unit: string]: number } = { h: 3_600_000, m: 60_000, s: 1000, ms: 1 };

/** How the nodes of one kind, or a job, are started. */
export interface LaunchSpec {
  readonly container: Container;
  readonly entrypoint: readonly string[];
  /** The arguments of the entrypoint. */
  readonly command: readonly string[];
  readonly health: Command | undefined;
  readonly stop: StopSignal | undefined;
  /** The kinds that must be ready first, and the jobs that must be complete. */
  readonly after: readonly string[];
  /** The kinds and jobs that must have been started first. */
  readonly afterStart: readonly string[];
  readonly restart?: string | undefined;
}

/** Contains the values of variables, which may be secrets, so it is never written to the run folder. */
export interface LaunchSpecs {
  /** By kind for a compose file, and by image for `system.image`. */
  readonly nodes: { readonly [name: string]: LaunchSpec };
  readonly jobs: { readonly [name: string]: LaunchSpec };
  readonly identities: NodeIdentities;
}

/** Returns the paths of the machine that the containers use. */
export function mountedHostPaths(launches: LaunchSpecs | undefined): readonly string[] {
  return [...Object.values(launches?.nodes ?? {}), ...Object.values(launches?.jobs ?? {})].flatMap(
    ({ container: { root, mounts } }) => [
      root,
      ...mounts.flatMap((mount) => (mount.type === 'bind' ? mount.source : [])),
    ],
  );
}

export function buildImageLaunchSpec({ name, id, root, config }: Image): LaunchSpec {
  const variables = (config.Env ?? []).map((entry) => entry.split(/=(.*)/s, 2) as [string, string]);
  const { Test = [], Timeout = 0 } = config.Healthcheck ?? {};
  return {
    container: {
      image: name,
      imageId: id,
      root,
      env: { PATH: DEFAULT_PATH, ...Object.fromEntries(variables) },
      user: config.User ?? '',
      groups: [],
      workingDir: config.WorkingDir || '/',
      hosts: [],
      sysctls: {},
      mounts: Object.keys(config.Volumes ?? {}).map(anonymousVolume),
    },
    entrypoint: config.Entrypoint ?? [],
    command: config.Cmd ?? [],
    health: healthCheckCommand(Test, Timeout / 1e6),
    stop: parseStopSignal(config.StopSignal),
    after: [],
    afterStart: [],
  };
}

/** `kinds` has the nodes of every service that is not a job. */
export function buildServiceLaunchSpec(service: Service, image: Image, kinds: NodesByKind): LaunchSpec {
  const { model, mounts } = service;
  const base = buildImageLaunchSpec(image);
  const { container } = base;
  const variables = Object.entries(model.environment);
  const env = { ...container.env, ...Object.fromEntries(variables) };
  const dependencies = (isStarted: boolean): readonly string[] =>
    Object.entries(model.depends_on)
      .filter(([, { condition }]) => (condition === 'service_started') === isStarted)
      .map(([name]) => serviceToNodeKind(name));
  const { test, timeout = '', disable = false } = model.healthcheck ?? {};
  const { Test = [], Timeout = 0 } = image.config.Healthcheck ?? {};
  return {
    container: {
      ...container,
      // A variable without a value is removed, even if the image sets it.
      env: Object.fromEntries(
        Object.entries(env).filter((entry): entry is [string, string] => entry[1] !== null),
      ),
      user: model.user || container.user,
      groups: model.group_add,
      workingDir: model.working_dir || container.workingDir,
      hostname: model.hostname,
      hosts: extraHostsOf(model, kinds),
      sysctls: Object.fromEntries(Object.entries(model.sysctls).filter(([name]) => isNodeSysctl(name))),
      mounts: addDefaultMounts(mounts, container.mounts),
    },
    entrypoint: model.entrypoint ?? base.entrypoint,
    command: model.command ?? (model.entrypoint ? [] : base.command),
    health: disable
      ? undefined
      : healthCheckCommand(test ?? Test, parseGoDurationMs(timeout) || Timeout / 1e6),
    stop: parseStopSignal(model.stop_signal) ?? base.stop,
    after: dependencies(false),
    afterStart: dependencies(true),
    restart: restartOf(model),
  };
}

/** Returns the host names and the fixed address of each of a service's nodes. */
export function assignNodeIdentities(
  { name, model }: Service,
  nodes: readonly NodeId[],
  project: Project,
): readonly (readonly [NodeId, NodeIdentity])[] {
  const [address] = addressesOf(model);
  if (address !== undefined && nodes.length > 1)
    throw new SetupError(`service ${name} has an \`ipv4_address\`, so it cannot have ${nodes.length} nodes`);
  const { hostname, domainname, container_name, networks } = model;
  return nodes.map((node, index) => {
    const ownNames = [
      name,
      container_name ?? `${project.name}-${name}-${index + 1}`,
      ...(hostname === undefined ? [] : [hostname, ...(domainname ? [`${hostname}.${domainname}`] : [])]),
      ...Object.values(networks).flatMap((network) => network?.aliases ?? []),
    ];
    const qualified = Object.keys(networks).flatMap((network) =>
      ownNames.slice(0, 2).map((alias) => `${alias}.${project.networks[network]}`),
    );
    return [node, { address, aliases: [...new Set([...ownNames, ...qualified])] }];
  });
}

export function anonymousVolume(target: string): Mount {
  return {
    type: 'volume',
    name: undefined,
    target: posix.resolve('/', target),
    isReadOnly: false,
    startsEmpty: false,
  };
}

/** Returns `mounts`, and those of `defaults` that have another target. */
export function addDefaultMounts(mounts: readonly Mount[], defaults: readonly Mount[]): readonly Mount[] {
  return [...mounts, ...defaults.filter(({ target }) => !mounts.some((mount) => mount.target === target))];
}

function extraHostsOf({ extra_hosts: extra, links }: ServiceModel, kinds: NodesByKind): Container['hosts'] {
  const pairs = Array.isArray(extra)
    ? extra.map((entry) => entry.split(entry.includes('=') ? /=(.*)/ : /:(.*)/, 2) as [string, string])
    : Object.entries(extra).flatMap(([name, targets]) => [targets].flat().map((one) => [name, one] as const));
  return [
    ...pairs.map(([name, target]) => ({
      name,
      target: target === 'host-gateway' ? CLIENTS_ADDRESS : target.replace(/^\[(.*)\]$/, '$1'),
    })),
    ...links.flatMap((link) => {
      const [service = '', name = service] = link.split(':');
      return (kinds[serviceToNodeKind(service)] ?? []).map((target) => ({ name, target }));
    }),
  ];
}

/** `timeout` is in ms, or 0 for the default. */
function healthCheckCommand([type, ...words]: readonly string[], timeout: number): Command | undefined {
  if (type !== 'CMD' && type !== 'CMD-SHELL') return undefined;
  return {
    argv: type === 'CMD' ? words : ['/bin/sh', '-c', ...words],
    timeout: timeout || HEALTH_TIMEOUT_MS,
  };
}

/** Parses a duration as Go prints it, such as `1m30s`. */
function parseGoDurationMs(duration: string): number {
  const parts = [...duration.matchAll(/([\d.]+)(ms|h|m|s)/g)];
  return parts.reduce((sum, [, amount, unit]) => sum + Number(amount) * MS_PER_UNIT[unit!]!, 0);
}

/** Accepts `SIGTERM`, `TERM` and `15`. */
function parseStopSignal(signalText: string | undefined): StopSignal | undefined {
  if (!signalText) return undefined;
  const name = `SIG${signalText.toUpperCase().replace(/^SIG/, '')}`;
  const found = Object.entries(constants.signals).find(
    ([signalName, n]) => signalName === name || n === Number(signalText),
  );
  if (found === undefined) throw new SetupError(`the stop signal ${signalText} is not supported`);
  return found[0] as StopSignal;
}
