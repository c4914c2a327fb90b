/** Translates a compose project into services, each of which becomes a kind of node or a one-time job. */
import { statSync } from 'node:fs';
import { basename } from 'node:path';
import { NAMED_TARGETS } from '../../../../nemesis/entry.ts';
import { CLIENTS } from '../../../../nemesis/host.ts';
import type { Mount } from '../../../../systems/container.ts';
import { SetupError } from '../../../../platform/node/setup-error.ts';
import { readConfig, resolveComposeVariables, type ServiceSelection } from './config.ts';
import { findOverrideFile } from './files.ts';
import { classifyKeys } from './keys.ts';
import { modelSchema, type Model, type ServiceModel } from './model.ts';
import { mountsOf, type VariableValues } from './mounts.ts';

/** Names that have another meaning in a plan or in a history. */
const RESERVED_NAME = new RegExp(
  `^(${[...NAMED_TARGETS, CLIENTS, 'others', 'localhost', 'c\\d*'].join('|')})$`,
);

export interface Service {
  readonly name: string;
  /** The name of the service in a plan. */
  readonly kind: string;
  readonly image: string;
  readonly replicas: number;
  /** Whether another service waits for this one to complete. */
  readonly isAwaited: boolean;
  readonly mounts: readonly Mount[];
  /** The settings that keep the service from running. */
  readonly refusedSettings: readonly string[];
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

/** The fields of a plan that select a project. */
export interface ProjectChoice {
  readonly compose: string | readonly string[];
  readonly services?: string | readonly string[] | undefined;
}

/** Throws `SetupError` if Compose cannot read the files, or if they use a key that is refused. */
export function readProject({ compose, services = [] }: ProjectChoice): Project {
  const files = [compose].flat();
  const project = validateProject(readUnvalidatedProject(files, { services: [services].flat() }));
  const override = files.length === 1 ? findOverrideFile(files[0]!) : undefined;
  const forgotten =
    override === undefined ? [] : [`${basename(override)} applies only if \`compose\` lists it`];
  return { ...project, notes: [...project.notes, ...forgotten] };
}

/** Like `readProject`, but the project may have no services, or services with refused keys. */
export function readUnvalidatedProject(files: readonly string[], selection: ServiceSelection): Project {
  const { model: config, warnings } = readConfig(files, selection);
  const model = parseModel(config);
  const names = [...Object.values(model.configs), ...Object.values(model.secrets)].flatMap(
    ({ environment }) => environment ?? [],
  );
  const project = translateModel(model, resolveComposeVariables(files, names));
  return { ...project, notes: [...project.notes, ...warnings] };
}

const projectCache = new Map<string, Project>();

/** Like `readProject`, but reads unchanged files only once, because an exploration validates a plan for every seed. */
export function cachedProject(choice: ProjectChoice): Project {
  const times = [choice.compose].flat().map((file) => statSync(file, { throwIfNoEntry: false })?.mtimeMs);
  const key = JSON.stringify([choice.compose, choice.services, times]);
  return projectCache.getOrInsertComputed(key, () => readProject(choice));
}

/** `config` is the output of `docker compose config`. */
export function projectFromConfig(config: unknown, variables: VariableValues = {}): Project {
  return validateProject(translateModel(parseModel(config), variables));
}

/** Describes the refused keys of the services, as in "service db: `privileged`". */
export function describeRefusedKeys(services: readonly Service[]): string {
  const refusing = services.filter(({ refusedSettings }) => refusedSettings.length > 0);
  const reasons = new Set(refusing.map(({ refusedSettings }) => refusedSettings.join(', ')));
  const lines = [...reasons].map((reason) => {
    const names = refusing
      .filter(({ refusedSettings }) => refusedSettings.join(', ') === reason)
      .map(({ name }) => name);
    return `${names.length === 1 ? 'service' : 'services'} ${names.join(', ')}: ${reason}`;
  });
  return lines.join('; ');
}

function validateProject(project: Project): Project {
  const { services } = project;
  if (services.length === 0)
    throw new SetupError(
      'the compose file has no active service; select services of a profile with `services`',
    );
  const refusals = describeRefusedKeys(services);
  if (refusals !== '')
    throw new SetupError(
      `not supported in ${refusals}. Remove this in an override file, or list only the other services in \`services\``,
    );
  const clash = services.find(({ kind }, index) => services.findIndex((one) => one.kind === kind) < index);
  if (clash !== undefined) throw new SetupError(`two services would both be named ${clash.kind}`);
  return project;
}

function parseModel(config: unknown): Model {
  const result = modelSchema.safeParse(config);
  if (result.success) return result.data;
  const { path, message } = result.error.issues[0]!;
  throw new SetupError(`unexpected output of \`docker compose config\` at ${path.join('.')}: ${message}`);
}

function translateModel(model: Model, variables: VariableValues): Project {
  const services = Object.entries(model.services)
    .filter(([, service]) => replicasOf(service) > 0)
    .map(([name, service]) => translateService(name, service, model, variables));
  const networks = new Set(services.flatMap((service) => Object.keys(service.model.networks)));
  const ignored = [...new Set(services.flatMap((service) => classifyKeys(service.model).ignoredKeys))].sort();
  if (networks.size > 1) ignored.push('the separation of networks');
  const volumes = services.flatMap((service) => service.model.volumes.flatMap(({ source }) => source ?? []));
  const external = [...new Set(volumes)].filter((name) => model.volumes[name]?.external);
  return {
    name: model.name,
    services,
    networks: Object.fromEntries([...networks].map((key) => [key, model.networks[key]?.name ?? key])),
    notes: [
      ...(ignored.length === 0 ? [] : [`ignored in the compose file: ${ignored.join(', ')}`]),
      ...(external.length === 0 ? [] : [`external volumes are replaced by new ones: ${external.join(', ')}`]),
    ],
  };
}

function translateService(
  name: string,
  givenModel: ServiceModel,
  model: Model,
  variables: VariableValues,
): Service {
  const mounts = mountsOf(givenModel, model, variables);
  return {
    name,
    kind: serviceToNodeKind(name),
    image: givenModel.image ?? `${model.name}-${name}`,
    replicas: replicasOf(givenModel),
    isAwaited: Object.values(model.services).some(
      (other) => other.depends_on[name]?.condition === 'service_completed_successfully',
    ),
    mounts: mounts.filter((mount) => typeof mount !== 'string'),
    refusedSettings: [
      ...classifyKeys(givenModel).refusedKeys,
      ...(addressesOf(givenModel).length > 1 ? ['more than one `ipv4_address`'] : []),
      ...mounts.filter((mount) => typeof mount === 'string'),
    ],
    model: givenModel,
  };
}

/** Returns the name that a service has in plans. The service's own name still resolves as a host name. */
export function serviceToNodeKind(service: string): string {
  const name = service.replaceAll('.', '-').replace(/^[_-]+/, '');
  return RESERVED_NAME.test(name) ? `${name}-service` : name;
}

export function addressesOf({ networks }: ServiceModel): readonly string[] {
  return Object.values(networks).flatMap((network) => network?.ipv4_address ?? []);
}

function replicasOf({ scale, deploy }: ServiceModel): number {
  return scale ?? deploy?.replicas ?? 1;
}
