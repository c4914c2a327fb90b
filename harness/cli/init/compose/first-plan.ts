/** Writes the text of a first plan for a compose project, with a client guessed from its images and ports. */
import { stringify } from 'yaml';
import type { Service } from '../../../compose/project.ts';

/** Images for which Faultline has a client. */
const SERVERS = {
  etcd: /(^|\/)etcd([:@-]|$)/,
  redis: /(^|\/)(redis|valkey)([:@]|$)/,
  postgres: /(^|\/)postgres(ql)?([:@]|$)/,
  mysql: /(^|\/)(mysql|mariadb)([:@]|$)/,
};
type Server = keyof typeof SERVERS;

/** The usual names of services that run once. */
const JOB_NAME = /(^|[-_.])(init|setup|migrat\w+|seed|bootstrap|create\w*)($|[-_.])/;

export interface FirstPlanOptions {
  readonly name: string;
  /** Relative to the plan. */
  readonly files: readonly string[];
  readonly services: readonly Service[];
  /** Whether the plan must list `services`, because others are left out. */
  readonly isSubset: boolean;
}

export interface FirstPlan {
  readonly text: string;
  /** What the user must do before the first run. */
  readonly todo: string | undefined;
  /** Describes the nodes, the jobs and the client. */
  readonly summary: readonly string[];
}

interface Client {
  readonly about: string;
  readonly lines: readonly string[];
  readonly todo?: string;
}

export function firstPlan({ name, files, services, isSubset }: FirstPlanOptions): FirstPlan {
  const guessed = services.filter((service) => !service.isAwaited && looksLikeJob(service));
  const nodes = services.filter((service) => !service.isAwaited && !guessed.includes(service));
  const jobs = services.filter((service) => !nodes.includes(service));
  const client = clientFor(nodes.length > 0 ? nodes : services);
  const count = nodes.reduce((sum, { replicas }) => sum + replicas, 0);
  const system = [
    `compose: ${flow(files.length === 1 ? files[0] : files)}`,
    ...(isSubset ? [`services: ${flow(services.map((service) => service.name))}`] : []),
    '# Services that run once and exit. A service whose completion another one awaits need not be listed.',
    guessed.length > 0 ? `jobs: ${flow(guessed.map((service) => service.name))}` : '# jobs: [setup]',
    ...client.lines,
  ];
  const lines = [
    '# Tests the services of a compose file under faults. See docs/compose.md in the faultline package.',
    `name: ${flow(name)}`,
    'system:',
    ...system.map((line) => `  ${line}`),
    'workload: { name: kv, clients: 6, rate: 50/s, keys: 5 }',
    '# `target` can also name a service, and `among` restricts a fault to some services.',
    'nemesis:',
    `  - { fault: partition, shape: ${count > 1 ? 'one' : 'clients'}, after: 2s, every: 8s, for: 2s }`,
    '  - { fault: pause, target: one, after: 5s, every: 8s, for: 1s }',
    '  - { fault: crash, target: one, after: 7s, every: 8s, for: 500ms }',
    '  # - { fault: power-loss, target: one, every: 8s, for: 500ms } # also loses unsynced data in volumes',
    'time: 20s',
    'require: { faults: some }',
  ];
  const counted = nodes.map(({ kind, replicas }) =>
    replicas === 1 ? kind : `${kind} (${replicas} replicas)`,
  );
  return {
    text: `${lines.join('\n')}\n`,
    todo: client.todo,
    summary: [
      `nodes:   ${counted.join(', ')}`,
      ...(jobs.length > 0 ? [`jobs:    ${jobs.map(({ kind }) => kind).join(', ')}`] : []),
      `client:  ${client.about}`,
    ],
  };
}

function looksLikeJob(service: Service): boolean {
  const { healthcheck, restart = 'no' } = service.model;
  const mayExit = restart === 'no' || restart.startsWith('on-failure');
  return JOB_NAME.test(service.name) && mayExit && healthcheck === undefined && portOf(service) === undefined;
}

/** Prefers an application with a port that depends on other services, then a known server, then any service with a port. */
function clientFor(services: readonly Service[]): Client {
  const unknown = services.filter((service) => serverOf(service) === undefined);
  const isOutermost = ({ name }: Service): boolean =>
    !services.some(({ model }) => Object.hasOwn(model.depends_on, name));
  const withPort = unknown.filter((service) => portOf(service) !== undefined);
  const application = withPort.find(
    (one) => isOutermost(one) && Object.keys(one.model.depends_on).length > 0,
  );
  const server = services.map(serverOf).find((found) => found !== undefined);
  if (application === undefined && server !== undefined)
    return builtInClient(
      server,
      services.filter((service) => serverOf(service) === server),
    );
  const first = application ?? withPort[0] ?? services[0]!;
  const peers = services.filter(
    (one) =>
      one === first ||
      (application === undefined && one.image === first.image && portOf(one) === portOf(first)),
  );
  return httpClient(peers, portOf(first) ?? 8080);
}

function builtInClient(server: Server, all: readonly Service[]): Client {
  const isPrimary = ({ model }: Service): boolean =>
    !/replicaof|slaveof|sentinel/i.test(String([model.entrypoint, model.command]));
  const services = server === 'etcd' ? all : [all.find(isPrimary) ?? all[0]!];
  const { kind, replicas, model } = services[0]!;
  const to = server !== 'etcd' && replicas > 1 ? [`${kind}-1`] : services.map((service) => service.kind);
  const { environment } = model;
  const user = server === 'mysql' ? 'root' : (environment['POSTGRES_USER'] ?? 'postgres');
  const hasPassword = Object.keys(environment).some((name) =>
    /^(POSTGRES|(MYSQL|MARIADB)_ROOT)_PASSWORD/.test(name),
  );
  const login = { user, ...(hasPassword && { password: '${DB_PASSWORD}' }) };
  const password = hasPassword ? ` and export DB_PASSWORD with the password of ${user}` : '';
  const isSql = server === 'postgres' || server === 'mysql';
  return {
    about: `the built-in client of ${server}, to ${to.join(', ')}`,
    lines: [
      `name: ${server} # supplies the client and the status probe`,
      `client: { to: ${flow(to)} }`,
      ...(isSql ? [`login: ${flow(login)}`] : []),
    ],
    ...(isSql && { todo: `run "npm install ${server === 'mysql' ? 'mysql2' : 'pg'}"${password}` }),
  };
}

function httpClient(services: readonly Service[], port: number): Client {
  const to = services.map(({ kind }) => kind);
  return {
    about: `HTTP, to port ${port} of ${to.join(', ')}`,
    todo: 'edit `client`: its requests are only an example',
    lines: [
      '# Replace these requests with those of your service. For other protocols, see docs/clients.md.',
      'client:',
      `  to: ${flow(to)}`,
      `  http: ${port}`,
      "  get: { do: 'GET /kv/{key}', ok: { 200: text, 404: null } }",
      "  put: { do: 'PUT /kv/{key}', body: '{value}', ok: [200, 201, 204] }",
    ],
  };
}

function serverOf({ image }: Service): Server | undefined {
  return (Object.keys(SERVERS) as Server[]).find((server) => SERVERS[server].test(image));
}

function portOf({ model: { ports, expose } }: Service): number | undefined {
  return ports[0]?.target ?? (Number.parseInt(expose[0] ?? '') || undefined);
}

function flow(value: unknown): string {
  const text = stringify(value, { collectionStyle: 'flow', lineWidth: 0, singleQuote: true }).trim();
  return text.replace(/^\[ (.*) \]$/, '[$1]');
}
