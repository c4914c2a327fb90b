/** Turns the services of `system.compose` into `system.kinds`, so that a recorded plan can be read without the file. */
import { selectJobServices } from '../system/compose/prepare.ts';
import { cachedProject, serviceToNodeKind, type Project, type Service } from '../system/compose/project.ts';
import type { Catalogue } from '../fields/catalogue.ts';
import { MAX_NODES } from '../../hosts/topology.ts';
import { ownProperty, inBackticks, unknownNameDiagnostic, type Diagnostic } from '../fields/diagnostic.ts';
import { SetupError } from '../../../platform/node/setup-error.ts';
import { composeFields } from '../system/fields/container-fields.ts';
import { isMapping } from '../paths.ts';
import { mappingEntries } from '../placeholders.ts';

export interface ServiceExpansion {
  readonly data: unknown;
  /** If there are any, the plan's other fields cannot be checked against the services. */
  readonly mistakes: readonly Diagnostic[];
  readonly notes: readonly string[];
}

/** `data` is a raw plan whose paths are absolute. */
export function expandComposeServices(data: unknown, { isForReading }: Catalogue): ServiceExpansion {
  const system = ownProperty(data, 'system');
  const unchanged = { data, mistakes: [], notes: [] };
  if (!isMapping(system) || isForReading === true) return unchanged;
  // The schema reports values of the wrong type.
  const compose = composeFields.compose.safeParse(system['compose']).data;
  if (compose === undefined) return unchanged;
  let project: Project;
  try {
    project = cachedProject({ compose, services: composeFields.services.safeParse(system['services']).data });
  } catch (error) {
    if (!(error instanceof SetupError)) throw error;
    return { ...unchanged, mistakes: [{ path: ['system', 'compose'], at: 'value', message: error.message }] };
  }
  const listed = [composeFields.jobs.safeParse(system['jobs']).data ?? []].flat();
  const jobs = selectJobServices(project.services, listed);
  const services = project.services.filter((service) => !jobs.includes(service));
  const rawKinds = system['kinds'];
  const mistakes = checkNames(listed, rawKinds, project.services, jobs);
  if (services.length === 0)
    mistakes.push({ path: ['system', 'compose'], at: 'value', message: 'every service is a one-time job' });
  if (rawKinds !== undefined && !isMapping(rawKinds)) return { ...unchanged, mistakes };
  const kinds = services.map((service) => [
    service.kind,
    withDefaultNodeNames(service, ownProperty(rawKinds, service.kind) ?? {}),
  ]);
  return {
    data: { ...(data as object), system: { ...system, kinds: Object.fromEntries(kinds) } },
    mistakes,
    notes: project.notes,
  };
}

/** A single node has the name of its service. Replicas are numbered as Compose numbers them. */
function withDefaultNodeNames({ kind, replicas }: Service, fields: unknown): unknown {
  if (!isMapping(fields) || fields['names'] !== undefined) return fields;
  const { nodes } = fields;
  const length = typeof nodes === 'number' && nodes >= 1 ? Math.min(nodes, MAX_NODES) : replicas;
  return { ...fields, names: length === 1 ? [kind] : Array.from({ length }, (_, n) => `${kind}-${n + 1}`) };
}

function checkNames(
  listed: readonly string[],
  kinds: unknown,
  services: readonly Service[],
  jobs: readonly Service[],
): Diagnostic[] {
  const serviceKinds = services.map(({ kind }) => kind);
  return [
    ...listed
      .filter((name) => !serviceKinds.includes(serviceToNodeKind(name)))
      .map((name) => unknownNameDiagnostic(['system', 'jobs'], 'service', name, serviceKinds)),
    ...mappingEntries(kinds).flatMap(([name]): Diagnostic[] => {
      const path = ['system', 'kinds', name];
      if (!serviceKinds.includes(name))
        return [{ ...unknownNameDiagnostic(path, 'service', name, serviceKinds), at: 'name' }];
      if (!jobs.some(({ kind }) => kind === name)) return [];
      return [{ path, at: 'name', message: `${inBackticks(name)} is a one-time job, so it has no nodes` }];
    }),
  ];
}
