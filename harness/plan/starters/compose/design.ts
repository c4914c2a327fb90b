/** Decides what a first plan runs, which services its faults hit, and which of these decisions are guesses. */
import { describeRefusedKeys, type Service } from '../../system/compose/project.ts';
import { SetupError } from '../../../../platform/node/setup-error.ts';
import { joinServiceNames, type ClientChoice, type OptionalRemark } from './clients/choice.ts';
import { chooseClient } from './clients/index.ts';
import { getProductByName } from './products.ts';
import { roleOfService, usesService, type ServiceRole } from './roles.ts';
import { systemUnderTest, type ServiceGroup } from './system-under-test.ts';

export interface Design {
  /** The name of the product, or the image if the product is unknown. */
  readonly title: string;
  /** What identified the product. Empty if it is unknown. */
  readonly productEvidence: readonly string[];
  /** The services that faults hit. */
  readonly targets: readonly Service[];
  /** The services that run without being part of the system. */
  readonly otherServices: readonly Service[];
  readonly jobs: readonly Service[];
  readonly omittedServices: readonly { readonly service: Service; readonly reason: string }[];
  readonly client: ClientChoice;
  readonly guesses: readonly string[];
  readonly edits: readonly string[];
  readonly notes: readonly string[];
}

/** `preferred` are the services that the user has named. Throws `SetupError` if the system under test cannot run. */
export function designTestSetup(services: readonly Service[], preferred: readonly string[] = []): Design {
  const parts = services.map(roleOfService);
  const system = systemUnderTest(parts, preferred);
  if (system === undefined)
    throw new SetupError(`nothing keeps running: ${joinServiceNames(services)} seem to be one-time jobs`);
  const targets = [...system.services, ...system.supportingServices];
  const refusals = describeRefusedKeys(includeServiceDependencies(targets, services));
  if (refusals !== '')
    throw new SetupError(
      `the system under test (${joinServiceNames(targets)}) cannot run. Not supported in ${refusals}. Change this in an override file, where \`KEY: !reset null\` removes a key, and pass both files with --from; or choose another system with --service`,
    );
  const preferredServices = services.filter(({ name }) => preferred.includes(name));
  const omitted = omittedServices(parts, [...targets, ...preferredServices]);
  const keptParts = parts.filter(({ service }) => !omitted.some((one) => one.service === service));
  const jobs = keptParts.filter(({ role }) => role === 'job');
  const client = chooseClient(
    system,
    keptParts.map(({ service }) => service),
  );
  const guessed = (list: readonly ServiceRole[]): string =>
    joinServiceNames(list.filter(({ isGuess }) => isGuess).map(({ service }) => service));
  const guessedJobs = guessed(jobs);
  const guessedOut = guessed(parts.filter((part) => !keptParts.includes(part)));
  const needed = parts
    .filter((part) => !keptParts.includes(part) && !isAuxiliary(part))
    .map(({ service }) => service);
  const rivals = system.alternatives.map((group) => joinServiceNames(group.services)).join('; ');
  return {
    title: client.title ?? titleOf(system),
    productEvidence: system.productEvidence,
    targets,
    otherServices: keptParts
      .filter((part) => !jobs.includes(part) && !targets.includes(part.service))
      .map(({ service }) => service),
    jobs: jobs.map(({ service }) => service),
    omittedServices: omitted,
    client,
    guesses: applicableRemarks([
      rivals !== '' &&
        `check the targets: the system under test could also be ${rivals}; to choose, run init again with --service`,
      String(system.productEvidence) === 'name' &&
        `check the client: only the names of the services suggest ${titleOf(system)}`,
      ...(client.guesses ?? []),
      guessedJobs !== '' && `check \`jobs\`: only the name suggests that the service exits: ${guessedJobs}`,
      guessedOut !== '' &&
        `check \`services\`: only the name suggests that the system does not need ${guessedOut}`,
      needed.length > 0 &&
        `check \`services\`: the system may need ${joinServiceNames(needed)}, which cannot run`,
    ]),
    edits: applicableRemarks(client.edits ?? []),
    notes: applicableRemarks(client.notes ?? []),
  };
}

function titleOf({ product, services }: ServiceGroup): string {
  return product === undefined
    ? (services[0]!.model.image ?? 'a built image')
    : getProductByName(product).title;
}

/** Returns the services that cannot run, and the bystanders that no remaining service uses. */
function omittedServices(
  parts: readonly ServiceRole[],
  requiredServices: readonly Service[],
): Design['omittedServices'] {
  const all = parts.map(({ service }) => service);
  const blockerOf = (service: Service) =>
    includeServiceDependencies([service], all).find(({ refusedSettings }) => refusedSettings.length > 0);
  const runnable = parts.filter(({ service }) => blockerOf(service) === undefined);
  const keptParts = new Set(
    runnable.filter((part) => !isAuxiliary(part) || requiredServices.includes(part.service)),
  );
  for (const { service } of keptParts)
    for (const other of runnable) if (usesService(service, other.service)) keptParts.add(other);
  return parts
    .filter((part) => !keptParts.has(part))
    .map(({ service, role }) => {
      const blocker = blockerOf(service);
      if (blocker === service)
        return { service, reason: `not supported: ${service.refusedSettings.join(', ')}` };
      if (blocker !== undefined) return { service, reason: `depends on ${blocker.name}` };
      return { service, reason: role === 'observer' ? 'monitoring or administration' : 'a client' };
    });
}

function isAuxiliary({ role }: ServiceRole): boolean {
  return role === 'observer' || role === 'client';
}

function includeServiceDependencies(
  services: readonly Service[],
  all: readonly Service[],
): readonly Service[] {
  const found = new Set(services);
  for (const { model } of found)
    for (const other of all) if (Object.hasOwn(model.depends_on, other.name)) found.add(other);
  return [...found];
}

function applicableRemarks(remarks: readonly OptionalRemark[]): readonly string[] {
  return remarks.filter((remark) => typeof remark === 'string');
}
