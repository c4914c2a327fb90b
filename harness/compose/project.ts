/** Translates a compose project into services, each of which becomes a kind of node or a one-time job. */
import { existsSync, statSync } from 'node:fs';
import { basename } from 'node:path';
import { NAMED_TARGETS } from '../../nemesis/entry.ts';
import { CLIENTS } from '../../nemesis/host.ts';
import type { Mount } from '../../systems/container.ts';
import { SetupError } from '../hosts/prepare.ts';
import { readConfig } from './config.ts';
import { sortKeys } from './keys.ts';
import { modelSchema, type Model, type ServiceModel } from './model.ts';
import { mountsOf } from './mounts.ts';

/** Names that have another meaning in a plan or in a history. */
const RESERVED = new RegExp(`^(${[...NAMED_TARGETS, CLIENTS, 'others', 'localhost', 'c\\d*'].join('|')})$`);

export interface Service {
  readonly name: string;
  /** The name of the service in a plan. */
  readonly kind: string;
  readonly image: string;
  readonly replicas: number;
  /** Whether another service waits for this one to complete. */
  readonly isAwaited: boolean;
  readonly mounts: readonly Mount[];
  readonly model: ServiceModel;
}

export interface Project {
  readonly name: string;
  /** Services with zero replicas are omitted. */
  readonly services: readonly Service[];
  /** The engine's name of each network. */
  readonly networks: { readonly [network: string]: string };
  /** What the user should know: ignored keys and unset variables. */
  readonly notes: readonly string[];
}

export class RefusedServicesError extends SetupError {
  readonly reasons: readonly string[];
  /** The services that are supported. */
  readonly others: readonly string[];

  constructor(reasons: readonly string[], others: readonly string[]) {
    super(
      `not supported in ${reasons.join('; ')}. Remove this in an override file, or list only the other services in \`services\``,
    );
    this.reasons = reasons;
    this.others = others;
  }
}

/** The fields of a plan that select a project. */
export interface ProjectChoice {
  readonly compose: string | readonly string[];
  readonly services?: string | readonly string[] | undefined;
}

/** Throws `SetupError` if Compose cannot read the files, or if they use a key that is refused. */
export function readProject({ compose, services = [] }: ProjectChoice): Project {
  const files = [compose].flat();
  const { model, warnings } = readConfig(files, { services: [services].flat() });
  const project = projectOf(model);
  const override = overrideOf(files[0]!);
  const isForgotten = override !== undefined && files.length === 1;
  const forgotten = isForgotten ? [`${basename(override)} applies only if \`compose\` lists it`] : [];
  return { ...project, notes: [...project.notes, ...warnings, ...forgotten] };
}

const projects = new Map<string, Project>();

/** Like `readProject`, but reads unchanged files only once, because an exploration validates a plan for every seed. */
export function cachedProject(choice: ProjectChoice): Project {
  const times = [choice.compose].flat().map((file) => statSync(file, { throwIfNoEntry: false })?.mtimeMs);
  const key = JSON.stringify([choice.compose, choice.services, times]);
  if (!projects.has(key)) projects.set(key, readProject(choice));
  return projects.get(key)!;
}

/** Returns the file that `docker compose up` would apply on top of `file`, if there is one. */
export function overrideOf(file: string): string | undefined {
  if (!/^(docker-)?compose\.ya?ml$/.test(basename(file))) return undefined;
  return ['yaml', 'yml'].map((type) => file.replace(/ya?ml$/, `override.${type}`)).find(existsSync);
}

/** `config` is the output of `docker compose config`. */
export function projectOf(config: unknown): Project {
  const parsed = modelSchema.safeParse(config);
  if (!parsed.success) {
    const { path, message } = parsed.error.issues[0]!;
    throw new SetupError(`unexpected output of \`docker compose config\` at ${path.join('.')}: ${message}`);
  }
  const model = parsed.data;
  const entries = Object.entries(model.services).filter(([, service]) => replicasOf(service) > 0);
  if (entries.length === 0)
    throw new SetupError(
      'the compose file has no active service; select services of a profile with `services`',
    );
  const read = entries.map(([name, service]) => serviceOf(name, service, model));
  const refusals = read.filter(({ refused }) => refused.length > 0);
  if (refusals.length > 0) {
    const list = refusals.map(({ service, refused }) => `service ${service.name}: ${refused.join(', ')}`);
    const others = read.filter((one) => !refusals.includes(one)).map(({ service }) => service.name);
    throw new RefusedServicesError(list, others);
  }
  const services = read.map(({ service }) => service);
  const clash = services.find(({ kind }, index) => services.findIndex((one) => one.kind === kind) < index);
  if (clash !== undefined) throw new SetupError(`two services would both be named ${clash.kind}`);
  const networks = new Set(entries.flatMap(([, service]) => Object.keys(service.networks)));
  const ignored = [...new Set(read.flatMap((one) => one.ignored))].sort();
  if (networks.size > 1) ignored.push('the separation of networks');
  return {
    name: model.name,
    services,
    networks: Object.fromEntries([...networks].map((key) => [key, model.networks[key]?.name ?? key])),
    notes: ignored.length === 0 ? [] : [`ignored in the compose file: ${ignored.join(', ')}`],
  };
}

function serviceOf(name: string, given: ServiceModel, model: Model) {
  const { ignored, refused } = sortKeys(given);
  const mounts = mountsOf(given, model);
  const service: Service = {
    name,
    kind: kindOf(name),
    image: given.image ?? `${model.name}-${name}`,
    replicas: replicasOf(given),
    isAwaited: Object.values(model.services).some(
      (other) => other.depends_on[name]?.condition === 'service_completed_successfully',
    ),
    mounts: mounts.filter((mount) => typeof mount !== 'string'),
    model: given,
  };
  const addresses = addressesOf(given).length > 1 ? ['more than one `ipv4_address`'] : [];
  const refusedMounts = mounts.filter((mount) => typeof mount === 'string');
  return { service, ignored, refused: [...refused, ...addresses, ...refusedMounts] };
}

/** Returns the name that a service has in plans. The service's own name still resolves as a host name. */
export function kindOf(service: string): string {
  const name = service.replaceAll('.', '-').replace(/^[_-]+/, '');
  return RESERVED.test(name) ? `${name}-service` : name;
}

export function addressesOf({ networks }: ServiceModel): readonly string[] {
  return Object.values(networks).flatMap((network) => network?.ipv4_address ?? []);
}

function replicasOf({ scale, deploy }: ServiceModel): number {
  return scale ?? deploy?.replicas ?? 1;
}
