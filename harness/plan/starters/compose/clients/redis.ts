/** Chooses among the clients for one Redis server, for Sentinel and for Redis Cluster. */
import type { Service } from '../../../system/compose/project.ts';
import { collectServiceConfigText } from '../../../system/compose/settings.ts';
import { commandsOf, imageNamesOf } from '../commands.ts';
import { portsOf } from '../roles.ts';
import {
  findFirstDefinedSetting,
  clusterFormationEdit,
  hasHiddenConfiguration,
  isEnabled,
  anyServiceMentions,
  portsFor,
  primaryOf,
  settingReference,
  suggestTlsEdit,
  type ClientChooser,
  type ClientChoice,
} from './choice.ts';

const FAILOVER_NOTE =
  'Redis replicates asynchronously, so a failover can lose acknowledged writes; the run reports that as a violation';

/** Bitnami's images of Redis and Valkey have the same variables, with different prefixes. */
const bitnamiVariables = (...names: readonly string[]): readonly string[] =>
  names.flatMap((name) => [`REDIS_${name}`, `VALKEY_${name}`]);

export const redisClient: ClientChooser = (members, all) => {
  const sentinels = members.filter(isSentinel);
  const servers = members.length > sentinels.length ? members.filter((one) => !isSentinel(one)) : members;
  const isFormed =
    anyServiceMentions(all, /--cluster\s+create|redis-trib\S*\s+create|cluster\s+meet/i) ||
    all.some((one) => isEnabled(one, ...bitnamiVariables('CLUSTER_CREATOR')));
  const clustered = isFormed && !servers.some(isClustered) ? servers : servers.filter(isClustered);
  if (clustered.length > 0) {
    const base = inferConnectionSettings(clustered);
    return {
      ...base,
      name: 'redis-cluster',
      title: 'Redis Cluster',
      edits: [
        ...base.edits,
        clusterFormationEdit(isFormed, 'creates the cluster', 'redis-cli --cluster create'),
      ],
      notes: [FAILOVER_NOTE],
    };
  }
  if (sentinels.length > 0) return sentinelClient(servers, sentinels);
  const { primary, guess } = primaryOf(servers, isReplica);
  const base = inferConnectionSettings([primary]);
  return { ...base, name: 'redis', usesSingleReplica: true, guesses: [guess, ...base.guesses] };
};

function sentinelClient(servers: readonly Service[], sentinels: readonly Service[]): ClientChoice {
  const base = inferConnectionSettings(servers);
  const { port, guess } = portsFor(sentinels, 26_379, 'port', ...bitnamiVariables('SENTINEL_PORT_NUMBER'));
  const group =
    /sentinel\s+monitor\s+([\w.-]+)\s/i.exec(sentinels.map(collectServiceConfigText).join('\n'))?.[1] ??
    findFirstDefinedSetting(sentinels[0]!, 'REDIS_MASTER_SET', 'VALKEY_PRIMARY_SET', 'MASTER_NAME');
  return {
    ...base,
    name: 'redis-sentinel',
    title: 'Redis with Sentinel',
    hasLeader: true,
    client: { ...base.client, sentinels: { services: sentinels.map(({ kind }) => kind), port } },
    options: { group: group ?? 'mymaster' },
    guesses: [
      ...base.guesses,
      guess && guess.replace('client.port', 'client.sentinels.port'),
      group === undefined &&
        "check `options.group`: the client needs the master's name in the Sentinels' configuration",
    ],
    notes: [FAILOVER_NOTE],
  };
}

function inferConnectionSettings(servers: readonly Service[]) {
  const first = servers[0]!;
  // The official image ignores REDIS_PASSWORD, and a server without a password refuses a login.
  const readsVariables = !/^((docker\.io\/)?(library|valkey)\/)?(redis|valkey)([:@]|$)/.test(first.image);
  const isTls =
    findFirstDefinedSetting(first, 'port') === '0' || isEnabled(first, ...bitnamiVariables('TLS_ENABLED'));
  const { port, guess } = portsFor(
    servers,
    6379,
    ...(isTls ? ['tls-port'] : ['port', ...(readsVariables ? bitnamiVariables('PORT_NUMBER', 'PORT') : [])]),
  );

  const password = settingReference(
    first,
    'requirepass',
    ...(readsVariables ? bitnamiVariables('PASSWORD') : []),
  );
  const isHidden =
    password === undefined &&
    (findFirstDefinedSetting(first, 'aclfile') !== undefined || hasHiddenConfiguration(first));
  return {
    to: servers,
    client: { port },
    login: password === undefined ? undefined : { password },
    guesses: [
      guess,
      isHidden &&
        `check \`client.port\` and \`login\`: the configuration of ${first.kind} is not visible in the compose file`,
    ],
    edits: [suggestTlsEdit(isTls)],
  };
}

function isSentinel(service: Service): boolean {
  const commands = commandsOf(service);
  if (commands.some((command) => /^\w+-sentinel\b|--sentinel\b/.test(command))) return true;
  if (imageNamesOf(service).some((image) => image.endsWith('-sentinel'))) return true;
  // Server names often include the project's, as in redis-sentinel-master.
  const isNamed = /sentinel[-_.]?\d*$/i.test(service.name) || portsOf(service).includes(26_379);
  return isNamed && !commands.some((command) => /^\w+-server\b/.test(command));
}

function isClustered(service: Service): boolean {
  return (
    isEnabled(service, 'cluster-enabled') || imageNamesOf(service).some((image) => image.endsWith('-cluster'))
  );
}

function isReplica(service: Service): boolean {
  const mode = findFirstDefinedSetting(service, ...bitnamiVariables('REPLICATION_MODE')) ?? '';
  return findFirstDefinedSetting(service, 'replicaof', 'slaveof') !== undefined || /slave|replica/.test(mode);
}
