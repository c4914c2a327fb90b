/** Prepares what a sandbox needs from a container engine: the images of the nodes, and its own container if it has one. */
import { scriptsOf } from '../../../plan/procedures.ts';
import { machineIsolation, reportMissingIsolation } from '../../../../platform/sandbox/isolation.ts';
import type { LaunchSpecs } from '../../../plan/system/compose/launches.ts';
import { resolvedLogin } from '../../../plan/system/compose/login.ts';
import { prepareImageLaunchSpecs, prepareProjectLaunchSpecs } from '../../../plan/system/compose/prepare.ts';
import { findEngine } from '../../../hosts/programs/containers/engine.ts';
import { localImageCache } from '../../../hosts/programs/containers/image-cache.ts';
import { ImageSource } from '../../../hosts/programs/containers/images.ts';
import { SetupError } from '../../../../platform/node/setup-error.ts';
import { hosts } from '../../../hosts/registry.ts';
import {
  ensureImage,
  containerImageCache,
  type OuterContainer,
} from '../../../hosts/programs/containers/outer-container.ts';
import { resolveSandboxRuntime } from '../../../hosts/programs/containers/place.ts';
import { planTopology, type Plan } from '../../../plan/index.ts';
import { hasImages, imagesOf } from '../../../plan/system/fields/container-fields.ts';
import type { RunOptions } from '../executor.ts';
import { loginWarnings } from '../../../secrets/env-files.ts';
import { withLoginFromEnvFile } from '../../../plan/system/login.ts';

export interface SandboxSetup {
  /** The plan for the sandbox, with `system.launches` if nodes run from images. It may hold secrets: never store it. */
  readonly plan: Plan;
  /** Undefined if the sandbox runs directly on this machine. */
  readonly container: OuterContainer | undefined;
}

type SandboxSetupOptions = Pick<RunOptions, 'signal' | 'onEvent'>;

/** Rejects with `SetupError`. */
export async function setUpSandbox(given: Plan, options: SandboxSetupOptions): Promise<SandboxSetup> {
  const plan = { ...given, system: withLoginFromEnvFile(given.system) };
  const notice = (text: string): void => options.onEvent({ kind: 'notice', text });
  // A wrong login can end the run before it has a verdict, which would have this as a caveat.
  loginWarnings(given.system.described ?? given.system.extension).forEach(notice);
  if (hosts[plan.host].runsImages !== true) return { plan, container: undefined };
  const needs = { hasImages: hasImages(plan.system.described ?? plan.system.extension) };
  const place = await resolveSandboxRuntime(needs, hosts[plan.host].isDeterministic);
  if (place.kind === 'none') throw new SetupError(`host ${plan.host} is not available: ${place.why}`);
  const container = place.kind === 'container' ? place.container : undefined;
  if (place.kind === 'container') {
    notice(`the sandbox runs in a ${place.container.engine.client} container: ${place.reason}`);
    await ensureImage(place.container, () => notice("building the sandbox's image"), options.signal);
  } else if (hosts[plan.host].isDeterministic) {
    const { mounts, pids, network } = machineIsolation();
    if (scriptsOf(plan).length > 0 && !(mounts && pids && network))
      throw new SetupError(
        "a script cannot be kept from this machine's files and servers, because it allows no mount, PID or network namespaces",
      );
    reportMissingIsolation(notice);
  }
  if (!needs.hasImages) return { plan, container };
  const launches = await resolveContainerLaunchSpecs(plan, container, options);
  const containers = [...Object.values(launches.nodes), ...Object.values(launches.jobs)].map(
    (one) => one.container,
  );
  const images = new Map(containers.map(({ image, imageId }) => [image, imageId]));
  const programs = [...images].map(([name, version]) => ({ name, version, path: 'image' }));
  options.onEvent({ kind: 'programs', programs });
  return { plan: { ...plan, system: { ...resolveLoginReferences(plan.system), launches } }, container };
}

/** Replaces the references in `login` that only the compose project can resolve. */
function resolveLoginReferences(system: Plan['system']): Plan['system'] {
  const part = system.described === undefined ? 'extension' : 'described';
  const { compose, services, login } = system[part]!;
  if (compose === undefined || login === undefined) return system;
  return { ...system, [part]: { ...system[part], login: resolvedLogin(login, { compose, services }) } };
}

async function resolveContainerLaunchSpecs(
  plan: Plan,
  container: OuterContainer | undefined,
  { signal, onEvent }: SandboxSetupOptions,
): Promise<LaunchSpecs> {
  const fields = (plan.system.described ?? plan.system.extension)!;
  const engine = await findEngine();
  if ('why' in engine) throw new SetupError(`images need a container engine, but ${engine.why}`);
  const source = new ImageSource({
    engine,
    cache: container === undefined ? localImageCache() : containerImageCache(container),
    onStep: (text) => onEvent({ kind: 'notice', text }),
    signal,
  });
  const { compose, services, jobs } = fields;
  return compose === undefined
    ? prepareImageLaunchSpecs(imagesOf(fields), source)
    : prepareProjectLaunchSpecs({ compose, services, jobs }, planTopology(plan).kinds, source);
}
