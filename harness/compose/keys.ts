/** Sorts the keys of a service into those that take effect, those that are ignored, and the rest, which are refused. */
import type { ServiceModel } from './model.ts';

const setOf = (text: string): ReadonlySet<string> => new Set(text.trim().split(/\s+/));

const HONOURED = setOf(`
  image build platform pull_policy profiles command entrypoint environment env_file user group_add working_dir hostname
  domainname container_name links extra_hosts networks sysctls volumes tmpfs configs secrets depends_on healthcheck scale
  deploy stop_signal`);

/** Keys that only describe a service to people or to other tools. */
const DESCRIPTIVE = setOf('labels label_file annotations attach develop expose logging pull_refresh_after');

const IGNORED = setOf(`
  ports restart tty stdin_open init read_only stop_grace_period cap_add cap_drop security_opt dns dns_opt dns_search
  mac_address ulimits shm_size pids_limit blkio_config storage_opt cgroup_parent oom_kill_disable oom_score_adj mem_limit
  mem_reservation mem_swappiness memswap_limit cpus cpuset cpu_count cpu_percent cpu_shares cpu_quota cpu_period
  cpu_rt_period cpu_rt_runtime`);

const REASONS: { readonly [key: string]: string } = {
  network_mode: 'each node needs a network of its own',
  privileged: 'a service must not change the machine',
  volumes_from: 'mount the same named volumes instead',
};

export interface SortedKeys {
  readonly ignored: readonly string[];
  /** Each entry names a key, and the reason if there is a specific one. */
  readonly refused: readonly string[];
}

export function sortKeys(service: ServiceModel): SortedKeys {
  const keys = Object.keys(service).filter((key) => isSet(service[key]) && !key.startsWith('x-'));
  const deploy = Object.entries(service.deploy ?? {}).filter(
    ([key, value]) => isSet(value) && !['replicas', 'labels', 'mode'].includes(key),
  );
  const isRefused = (key: string): boolean =>
    key === 'network_mode'
      ? !['bridge', 'default'].includes(service.network_mode!)
      : ![HONOURED, DESCRIPTIVE, IGNORED].some((known) => known.has(key));
  return {
    ignored: [
      ...keys.filter((key) => IGNORED.has(key) && !(key === 'restart' && service.restart === 'no')),
      ...deploy.map(([key]) => `deploy.${key}`),
    ],
    refused: [
      ...keys
        .filter(isRefused)
        .map((key) => `\`${key}\`${Object.hasOwn(REASONS, key) ? ` (${REASONS[key]})` : ''}`),
      ...Object.keys(service.sysctls)
        .filter((name) => !/^net(\.[\w-]+)+$/.test(name))
        .map((name) => `\`sysctls: ${name}\` (only \`net.*\` belongs to one node)`),
      ...(Object.values(service.networks).some((network) => network?.['ipv6_address'] !== undefined)
        ? ['`ipv6_address` (nodes have only IPv4)']
        : []),
    ],
  };
}

function isSet(value: unknown): boolean {
  if (typeof value === 'object' && value !== null) return Object.keys(value).length > 0;
  return value !== undefined && value !== null && value !== false && value !== '';
}
