/** Obtains the images of a plan before a run, and describes how each node and job is started from them. */
import type { NodesByKind } from '../../../../systems/program.ts';
import type { Image, ImageSource } from '../../../hosts/programs/containers/images.ts';
import { SetupError } from '../../../../platform/node/setup-error.ts';
import { withComposeCommand } from './config.ts';
import {
  assignNodeIdentities,
  buildImageLaunchSpec,
  buildServiceLaunchSpec,
  type LaunchSpec,
  type LaunchSpecs,
} from './launches.ts';
import { serviceToNodeKind, readProject, type ProjectChoice, type Service } from './project.ts';

export async function prepareImageLaunchSpecs(
  names: readonly string[],
  source: ImageSource,
): Promise<LaunchSpecs> {
  const nodes: Record<string, LaunchSpec> = {};
  for (const name of new Set(names)) nodes[name] = buildImageLaunchSpec(await source.image(name));
  return { nodes, jobs: {}, identities: {} };
}

export async function prepareProjectLaunchSpecs(
  choice: ProjectChoice & { readonly jobs?: string | readonly string[] | undefined },
  kinds: NodesByKind,
  source: ImageSource,
): Promise<LaunchSpecs> {
  const project = readProject(choice);
  const jobs = selectJobServices(project.services, choice.jobs);
  const others = project.services.filter((service) => !jobs.includes(service));
  if (String(others.map(({ kind }) => kind).sort()) !== String(Object.keys(kinds).sort()))
    throw new SetupError('the services of the compose file have changed since the plan was loaded');
  const images = await withComposeCommand([choice.compose].flat(), (compose) =>
    buildOrPullImages(project.services, compose, source),
  );
  const active = project.services.map(({ kind }) => kind);
  const launches = new Map<Service, LaunchSpec>();
  for (const service of project.services) {
    const launch = buildServiceLaunchSpec(service, images.get(service)!, kinds);
    const [after = [], afterStart = []] = [launch.after, launch.afterStart].map((names) =>
      names.filter((name) => active.includes(name)),
    );
    launches.set(service, { ...launch, after, afterStart });
  }
  const byKind = (services: readonly Service[]) =>
    Object.fromEntries(services.map((service) => [service.kind, launches.get(service)!]));
  const identities = others.flatMap((service) =>
    assignNodeIdentities(service, kinds[service.kind]!, project),
  );
  return { nodes: byKind(others), jobs: byKind(jobs), identities: Object.fromEntries(identities) };
}

/** Builds the services that have `build`, and pulls the missing images of the others. */
async function buildOrPullImages(
  services: readonly Service[],
  compose: readonly string[],
  source: ImageSource,
): Promise<ReadonlyMap<Service, Image>> {
  const built = services.filter(({ model }) => model.build !== undefined).map(({ name }) => name);
  if (built.length > 0) await source.run(`building ${built.join(', ')}`, [...compose, 'build', ...built]);
  const images = new Map<Service, Image>();
  for (const service of services) {
    const pull = service.model['pull_policy'] === 'never' ? null : [...compose, 'pull', service.name];
    images.set(service, await source.image(service.image, pull));
  }
  return images;
}

/** Returns the services that run once: those that the plan lists, and those whose completion another service awaits. */
export function selectJobServices(
  services: readonly Service[],
  listed: string | readonly string[] = [],
): readonly Service[] {
  const names = [listed].flat().map(serviceToNodeKind);
  return services.filter(({ kind, isAwaited }) => isAwaited || names.includes(kind));
}
