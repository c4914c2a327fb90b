/** Sorts the keys of a service into those that take effect, those that are ignored, and the rest, which are refused. */
import type { ServiceModel } from './model.ts';

const wordSet = (text: string): ReadonlySet<string> => new Set(text.trim().split(/\s+/));

const SUPPORTED_KEYS = wordSet(`
  image build platform pull_policy profiles command entrypoint environment env_file user group_add working_dir hostname
  domainname container_name links extra_hosts networks sysctls volumes tmpfs configs secrets depends_on healthcheck scale
  deploy stop_signal restart`);

/** Keys that only describe a service to people or to other tools. */
const DESCRIPTIVE_KEYS = wordSet(
  'labels label_file annotations attach develop expose logging pull_refresh_after',
);

const IGNORED_KEYS = wordSet(`
  ports tty stdin_open init read_only stop_grace_period cap_add cap_drop security_opt dns dns_opt dns_search
  mac_address ulimits shm_size pids_limit blkio_config storage_opt cgroup_parent oom_kill_disable oom_score_adj mem_limit
  mem_reservation mem_swappiness memswap_limit cpus cpuset cpu_count cpu_percent cpu_shares cpu_quota cpu_period
  cpu_rt_period cpu_rt_runtime cgroup userns_mode isolation runtime external_links`);

/** Keys that are ignored with these values. Their other values share a namespace with the machine or another service. */
const IGNORED_VALUES: { readonly [key: string]: RegExp } = {
  network_mode: /^(none|bridge|default)$/,
  ipc: /^(none|private|shareable)$/,
  // All nodes share one PID namespace in any case.
  pid: /^service:/,
};

const OWNERSHIP_KEYS = ['uid', 'gid', 'mode'];

/** Limits of a container's own IPC namespace. The sandbox's defaults apply instead. */
const IPC_SYSCTL = /^(kernel\.(shm|msg|sem)|fs\.mqueue\.)/;

const REFUSAL_REASONS: { readonly [key: string]: string } = {
  network_mode: 'each node needs a network of its own',
  privileged: 'a service must not change the machine',
  volumes_from: 'mount the same named volumes instead',
  post_start: 'use `prepare` in the plan instead',
};

export interface ClassifiedKeys {
  readonly ignoredKeys: readonly string[];
  /** Each entry names a key, and the reason if there is a specific one. */
  readonly refusedKeys: readonly string[];
}

export function classifyKeys(service: ServiceModel): ClassifiedKeys {
  const keys = Object.keys(service).filter((key) => isSet(service[key]) && !key.startsWith('x-'));
  const deploy = Object.entries(service.deploy ?? {}).filter(
    ([key, value]) => isSet(value) && !['replicas', 'labels', 'mode', 'restart_policy'].includes(key),
  );
  const isIgnored = (key: string): boolean =>
    IGNORED_KEYS.has(key) ||
    (Object.hasOwn(IGNORED_VALUES, key) && IGNORED_VALUES[key]!.test(String(service[key])));
  const isDefault = (key: string): boolean => key === 'network_mode' && service.network_mode !== 'none';
  const sysctls = Object.keys(service.sysctls).filter((name) => !isNodeSysctl(name));
  const hasIpv6 = Object.values(service.networks).some((network) => network?.['ipv6_address'] !== undefined);
  return {
    ignoredKeys: [
      ...keys.filter((key) => isIgnored(key) && !isDefault(key)),
      ...deploy.map(([key]) => `deploy.${key}`),
      ...innerKeys('deploy.restart_policy', [service.deploy?.restart_policy], ['delay', 'window']),
      ...innerKeys('configs', service.configs, OWNERSHIP_KEYS),
      ...innerKeys('secrets', service.secrets, OWNERSHIP_KEYS),
      ...sysctls.filter((name) => IPC_SYSCTL.test(name)),
      ...(hasIpv6 ? ['ipv6_address'] : []),
    ],
    refusedKeys: [
      ...keys
        .filter((key) => !SUPPORTED_KEYS.has(key) && !DESCRIPTIVE_KEYS.has(key) && !isIgnored(key))
        .map((key) => `\`${key}\`${Object.hasOwn(REFUSAL_REASONS, key) ? ` (${REFUSAL_REASONS[key]})` : ''}`),
      ...sysctls
        .filter((name) => !IPC_SYSCTL.test(name))
        .map((name) => `\`sysctls: ${name}\` (only \`net.*\` belongs to one node)`),
    ],
  };
}

/** Returns the paths of the `keys` that one of the entries sets. */
function innerKeys(
  path: string,
  entries: readonly ({ readonly [key: string]: unknown } | undefined)[],
  keys: readonly string[],
): readonly string[] {
  return keys.filter((key) => entries.some((entry) => isSet(entry?.[key]))).map((key) => `${path}.${key}`);
}

/** Returns a value of `restart`. The specification ranks `deploy.restart_policy` above that key. */
export function restartOf({ restart, deploy }: ServiceModel): string | undefined {
  if (deploy?.restart_policy === undefined) return restart || undefined;
  const { condition, max_attempts: attempts } = deploy.restart_policy;
  if (condition === 'on-failure') return attempts ? `on-failure:${attempts}` : condition;
  return condition === 'none' || condition === 'no' ? 'no' : 'always';
}

export function isNodeSysctl(name: string): boolean {
  return /^net(\.[\w-]+)+$/.test(name);
}

function isSet(value: unknown): boolean {
  if (typeof value === 'object' && value !== null) return Object.keys(value).length > 0;
  return value !== undefined && value !== null && value !== false && value !== '';
}
