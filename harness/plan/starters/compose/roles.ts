/** Decides what each service of a compose project is: a server, a proxy, a one-time job or a bystander. */
import { addressesOf, type Service } from '../../system/compose/project.ts';
import { collectServiceConfigText } from '../../system/compose/settings.ts';
import { commandsOf, imageNamesOf } from './commands.ts';
import {
  MONITORING_NAME_PATTERN,
  getProductByName,
  PRODUCTS,
  PROXY_IMAGE,
  type ProductName,
} from './products.ts';

/** The usual names of services that run once. */
const JOB_NAME_PATTERN =
  /(^|[-_.])(init(iali[sz]er?|iator|db)?|setup|migrat\w+|seed(er)?|bootstrap(per)?|creat\w+|configur\w+|provision\w*)\d*($|[-_.])/i;
/** The usual names of services and images that send requests to the system. */
const CLIENT_NAME_PATTERN =
  /(^|[-_.])(client|cli|tests?|tester|driver|bench(mark)?|workload|loadgen|k6|locust)[-_.]?\d*$/i;
/** What follows a product's name in the name of one of its servers. */
const MEMBER_SUFFIX =
  /([-_.]?(\d+|master|primary|source|slave|replica|standby|secondary|node|member|server))+$/;
/** Commands that administer a server, or prepare its files, and then exit. */
const ADMIN_COMMAND =
  /^((redis|valkey)-(cli|trib\S*)|etcdctl|mongo(sh|import|restore)?|psql|pg_restore|mysql(sh)?|mariadb|rabbitmq(ctl|admin)|cqlsh|kafka-topics\S*|rpk topic|mc|curl|chown|chmod|openssl|flyway|liquibase|(cockroach(\.sh)? )?(init|sql|cert))( |$)/;
/** Commands that show nothing about a service. */
const GENERIC_COMMAND_PATTERN =
  /^(sleep|echo|printf|set|cd|mkdir|cp|cat|yes|true|exit|done|fi|for|getent|grep|awk|test|\[|wait-for\S*|pg_isready|mysqladmin)( |$)/;
const IDLE_COMMAND = /^(sleep (inf\w*|\d{4,}|\d+[hd])|tail -f( \/dev\/null)?)$/i;

export interface ServiceRole {
  readonly service: Service;
  /** A helper is not part of the system, but others may need it: it sets something up and then keeps running. */
  readonly role: 'server' | 'proxy' | 'job' | 'helper' | 'observer' | 'client';
  readonly product?: ProductName;
  /** What identified the product, such as "image". */
  readonly productEvidence?: string;
  /** Whether only the service's name suggests its role. */
  readonly isGuess?: boolean;
}

export function roleOfService(service: Service): ServiceRole {
  if (service.isAwaited) return { service, role: 'job' };
  const commands = commandsOf(service);
  const images = imageNamesOf(service);
  const byCommand = findMatchingProduct('command', commands);
  if (byCommand !== undefined) {
    const isProxy = commands.some((command) => /^etcd (grpc-proxy|gateway)/.test(command));
    return isProxy
      ? { service, role: 'proxy' }
      : { service, role: 'server', product: byCommand, productEvidence: 'command' };
  }
  if (images.some((image) => MONITORING_NAME_PATTERN.test(image))) return { service, role: 'observer' };
  const work = commands.filter((command) => !GENERIC_COMMAND_PATTERN.test(command));
  const isIdle = commands.some((command) => IDLE_COMMAND.test(command));
  const byImage = findMatchingProduct('image', images);
  // A server's image that starts no server runs only tools. Other images may run an application after the tools.
  const mayServe = work.some((command) => /entrypoint|run\.sh/.test(command.split(' ')[0]!));
  const runsTools =
    work.some((command) => ADMIN_COMMAND.test(command)) &&
    (work.every((command) => ADMIN_COMMAND.test(command)) ||
      (!mayServe && portsOf(service).length === 0 && hasKnownCommand(byImage)));
  if (runsTools) return { service, role: isIdle ? 'helper' : 'job' };
  if (isIdle && work.every((command) => IDLE_COMMAND.test(command))) return { service, role: 'client' };
  if (images.some((image) => PROXY_IMAGE.test(image))) return { service, role: 'proxy' };
  const isSilent = portsOf(service).length === 0 && service.model.healthcheck === undefined;
  const mayExit = !/^(always|unless-stopped)/.test(service.model.restart ?? '');
  // A seed or bootstrap node is a member of its cluster.
  const isMember =
    byImage !== undefined &&
    /seed|bootstrap|config/i.test(service.name) &&
    commands.every((command) => command.startsWith('-'));
  if (JOB_NAME_PATTERN.test(service.name) && isSilent && mayExit && !isMember)
    return { service, role: isIdle ? 'helper' : 'job', isGuess: true };
  if (byImage !== undefined) return { service, role: 'server', product: byImage, productEvidence: 'image' };
  const byVariable = findMatchingProduct('variable', Object.keys(service.model.environment));
  if (byVariable !== undefined)
    return { service, role: 'server', product: byVariable, productEvidence: 'variables' };
  if (MONITORING_NAME_PATTERN.test(service.name)) return { service, role: 'observer', isGuess: true };
  if ([service.name, ...images].some((name) => CLIENT_NAME_PATTERN.test(name)))
    return { service, role: 'client', isGuess: true };
  const byHealth = findMatchingProduct('health', [service.model.healthcheck?.test?.join(' ') ?? '']);
  if (byHealth !== undefined)
    return { service, role: 'server', product: byHealth, productEvidence: 'health check' };
  const byName = findMatchingProduct('image', [service.name.toLowerCase().replace(MEMBER_SUFFIX, '')]);
  if (byName !== undefined) return { service, role: 'server', product: byName, productEvidence: 'name' };
  return { service, role: PROXY_IMAGE.test(service.name) ? 'proxy' : 'server' };
}

/** Returns whether the product's server command is known, so that its absence means something. */
function hasKnownCommand(product: ProductName | undefined): boolean {
  return product !== undefined && getProductByName(product).command !== undefined;
}

function findMatchingProduct(
  sign: 'command' | 'image' | 'variable' | 'health',
  texts: readonly string[],
): ProductName | undefined {
  const names = Object.keys(PRODUCTS) as ProductName[];
  return names.find((name) => texts.some((text) => getProductByName(name)[sign]?.test(text)));
}

/** Returns the ports in the container that the service publishes or exposes. */
export function portsOf({ model: { ports, expose } }: Service): readonly number[] {
  const all = [...ports.map(({ target }) => target), ...expose.map((port) => Number.parseInt(port))];
  return [...new Set(all.filter((port) => port > 0))];
}

/** Returns whether `service` depends on `other`, or has one of its host names or addresses in its configuration. */
export function usesService(service: Service, other: Service): boolean {
  return (
    service !== other &&
    (Object.hasOwn(service.model.depends_on, other.name) ||
      mentionsServiceHost(collectServiceConfigText(service), other))
  );
}

function mentionsServiceHost(text: string, { name, model }: Service): boolean {
  const aliases = Object.values(model.networks).flatMap((network) => network?.aliases ?? []);
  const hosts = [name, model.container_name, model.hostname, ...aliases, ...addressesOf(model)];
  const words = new Set(text.match(/[\w.-]+/g));
  return hosts.some((host) => host !== undefined && words.has(host));
}
