/** The client that `init` chooses for a system, and the steps that the choices for all products share. */
import type { Service } from '../../../system/compose/project.ts';
import {
  mountedText,
  findSetting,
  collectServiceConfigText,
  commandWordsOf,
} from '../../../system/compose/settings.ts';
import { commandsOf, dockerfileOf } from '../commands.ts';
import { portsOf, usesService } from '../roles.ts';

export interface ClientChoice {
  /** The built-in system that supplies the client. */
  readonly name?: string;
  readonly title?: string;
  /** The services that clients talk to. */
  readonly to: readonly Service[];
  /** Whether clients may talk to only one replica of the service. */
  readonly usesSingleReplica?: boolean;
  /** Whether the client finds a leader among `to`, so that faults can target it. */
  readonly hasLeader?: boolean;
  /** Further fields of `system.client`. Undefined values are omitted. */
  readonly client?: { readonly [field: string]: unknown };
  readonly options?: { readonly [name: string]: string | boolean };
  readonly login?: Login | undefined;
  readonly workload?: 'queue';
  /** The npm package that the client needs. */
  readonly library?: string;
  /** Choices that may be wrong. Each names the field to check. */
  readonly guesses?: readonly OptionalRemark[];
  /** What must be changed before the plan can work. */
  readonly edits?: readonly OptionalRemark[];
  /** What the user should know to interpret the verdict. */
  readonly notes?: readonly OptionalRemark[];
}

/** False or undefined if the remark does not apply. */
export type OptionalRemark = string | false | undefined;

export interface Login {
  readonly user?: string | undefined;
  /** A reference, never the password itself. */
  readonly password?: string | undefined;
}

/** `members` are the services that run the product, and `services` those of the whole project. */
export type ClientChooser = (members: readonly Service[], services: readonly Service[]) => ClientChoice;

const REPLICA_NAME_PATTERN = /replica(?!tion)|slave|standby|secondary|follower|read(er|only)?($|[^a-z])/i;
const PRIMARY_NAME_PATTERN = /master|primary|source|leader|main|writer?($|[^a-z])/i;

/** Returns the value of the first of the settings that the service has. */
export function findFirstDefinedSetting(service: Service, ...names: readonly string[]): string | undefined {
  return names.map((name) => findSetting(service, name)).find((value) => value !== undefined);
}

export function isEnabled(service: Service, ...names: readonly string[]): boolean {
  return /^(|1|on|yes|true)$/i.test(findFirstDefinedSetting(service, ...names) ?? 'no');
}

/** Returns a reference to the first of the settings that has a value, for `login.password`. */
export function settingReference(service: Service, ...names: readonly string[]): string | undefined {
  const name = names.find((one) => findSetting(service, one));
  return name && `\${${service.name}:${name}}`;
}

/** Returns whether any of the services' commands, variables, scripts, health checks or Dockerfiles matches. */
export function anyServiceMentions(services: readonly Service[], pattern: RegExp): boolean {
  return services.some((service) =>
    pattern.test(
      [
        collectServiceConfigText(service),
        service.model.healthcheck?.test?.join(' '),
        dockerfileOf(service),
      ].join('\n'),
    ),
  );
}

/** Returns whether the command names a script or a configuration file that no mount supplies. */
export function hasHiddenConfiguration(service: Service): boolean {
  const words = commandsOf(service).flatMap((command) => command.split(' '));
  const paths = [...commandWordsOf(service), ...words].map((word) => word.replace(/^--?[\w.-]+=/, ''));
  const isVisible = (name: string): boolean =>
    paths.some((path) => path.endsWith(name) && mountedText(service, path) !== undefined);
  return paths.some(
    (path) => /\.(conf|cnf|ya?ml|sh)$/.test(path) && !path.endsWith('entrypoint.sh') && !isVisible(path),
  );
}

export function joinServiceNames(services: readonly Service[]): string {
  return services.map(({ kind }) => kind).join(', ');
}

export interface PortChoice {
  /** The value of `client.port`: undefined if all servers use the usual port. */
  readonly port: number | { readonly [kind: string]: number } | undefined;
  readonly guess: OptionalRemark;
}

/** `settings` hold a port, or an address that ends with one. Without them, a service's only published port is a guess. */
export function portsFor(
  services: readonly Service[],
  defaultPort: number,
  ...settings: readonly string[]
): PortChoice {
  const guessedServices: Service[] = [];
  const entries = services.map((service) => {
    const configuredPort = settings
      .map((name) => /(?:^|:)(\d+)\/?(?:,|$)/.exec(findSetting(service, name) ?? '')?.[1])
      .find(Boolean);
    if (configuredPort !== undefined) return [service.kind, Number(configuredPort)] as const;
    const published = portsOf(service);
    // Without a configuration that is not visible here, a published port that nothing listens on is only a mistake.
    const mayBeHidden =
      (service.model.build !== undefined || hasHiddenConfiguration(service)) &&
      !published.includes(defaultPort) &&
      published.length === 1;
    if (mayBeHidden) guessedServices.push(service);
    return [service.kind, mayBeHidden ? published[0]! : defaultPort] as const;
  });
  const ports = [...new Set(entries.map(([, port]) => port))];
  return {
    port: ports.length > 1 ? Object.fromEntries(entries) : ports[0] === defaultPort ? undefined : ports[0],
    guess:
      guessedServices.length > 0 &&
      `check \`client.port\`: it is only the port that ${joinServiceNames(guessedServices)} publishes`,
  };
}

/** Chooses the server that takes writes: by configuration, or else by name and dependencies, which is a guess. */
export function primaryOf(
  members: readonly Service[],
  isReplica: (service: Service) => boolean,
): { readonly primary: Service; readonly guess: OptionalRemark } {
  const narrowed = (services: readonly Service[], keep: (service: Service) => boolean): readonly Service[] =>
    services.some(keep) ? services.filter(keep) : services;
  const writable = narrowed(members, (service) => !isReplica(service));
  if (writable.length === 1) return { primary: writable[0]!, guess: undefined };
  const namedPrimaries = narrowed(
    narrowed(writable, ({ name }) => !REPLICA_NAME_PATTERN.test(name)),
    ({ name }) => PRIMARY_NAME_PATTERN.test(name),
  );
  const first = narrowed(namedPrimaries, (service) => !writable.some((other) => usesService(service, other)));
  const primary = first[0]!;
  const reason =
    namedPrimaries.length === 1
      ? `only the names suggest that ${primary.kind} takes writes`
      : first.length === 1
        ? `only the dependencies suggest that ${primary.kind} takes writes`
        : `cannot tell which of ${joinServiceNames(first)} takes writes`;
  return { primary, guess: `check \`client.to\`: ${reason}` };
}

export function suggestTlsEdit(isUsed: boolean): OptionalRemark {
  return (
    isUsed &&
    'edit `system`: the service requires TLS, so add `tls: { ca: FILE }` and, if needed, `cert` and `key`'
  );
}

/** Asks for a job if nothing in the project forms the cluster. */
export function clusterFormationEdit(isFormed: boolean, action: string, command: string): OptionalRemark {
  return (
    !isFormed &&
    `edit the compose file or an override: no service visibly ${action}; add one that runs \`${command}\`, and list it in \`jobs\``
  );
}
