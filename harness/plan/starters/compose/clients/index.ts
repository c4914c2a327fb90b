/** Chooses the client for the system under test: a built-in one where the protocol fits, or else a module to fill in. */
import type { Service } from '../../../system/compose/project.ts';
import { commandWordsOf } from '../../../system/compose/settings.ts';
import { commandsOf } from '../commands.ts';
import type { ProductName } from '../products.ts';
import { countReplicas, type ServiceGroup } from '../system-under-test.ts';
import {
  findFirstDefinedSetting,
  clusterFormationEdit,
  anyServiceMentions,
  joinServiceNames,
  portsFor,
  primaryOf,
  settingReference,
  suggestTlsEdit,
  type ClientChooser,
  type ClientChoice,
} from './choice.ts';
import { moduleClient } from './module.ts';
import { redisClient } from './redis.ts';
import { cockroachClient, mysqlClient, postgresClient, tidbClient, yugabyteClient } from './sql.ts';

const etcdClient: ClientChooser = (members) => {
  const urls = [
    'listen-client-urls',
    'ETCD_LISTEN_CLIENT_URLS',
    'advertise-client-urls',
    'ETCD_ADVERTISE_CLIENT_URLS',
  ];
  const { port, guess } = portsFor(members, 2379, ...urls);
  const password = settingReference(members[0]!, 'ETCD_ROOT_PASSWORD');
  const peers = [
    'initial-cluster',
    'ETCD_INITIAL_CLUSTER',
    'discovery',
    'ETCD_DISCOVERY',
    'ETCD_DISCOVERY_SRV',
  ];
  const tokens = new Set(
    members.map((one) => findFirstDefinedSetting(one, 'initial-cluster-token', 'ETCD_INITIAL_CLUSTER_TOKEN')),
  );
  const isOneCluster =
    tokens.size === 1 && members.every((one) => findFirstDefinedSetting(one, ...peers) !== undefined);
  return {
    name: 'etcd',
    to: members,
    hasLeader: true,
    client: { port },
    login: password === undefined ? undefined : { user: 'root', password },
    guesses: [
      guess,
      members.length > 1 &&
        !isOneCluster &&
        `check \`client.to\`: the file does not show that ${joinServiceNames(members)} form one cluster`,
    ],
    edits: [suggestTlsEdit(findFirstDefinedSetting(members[0]!, ...urls)?.startsWith('https:') === true)],
  };
};

const mongodbClient: ClientChooser = (members, all) => {
  const routers = members.filter(
    (one) =>
      commandsOf(one).some((command) => /^mongos\b/.test(command)) ||
      findFirstDefinedSetting(one, 'MONGODB_SHARDING_MODE') === 'mongos',
  );
  const setOf = (one: Service) =>
    findFirstDefinedSetting(one, 'replSet', 'replication.replSetName', 'MONGODB_REPLICA_SET_NAME') ??
    (findFirstDefinedSetting(one, 'MONGODB_REPLICA_SET_MODE') && 'replicaset');
  const set = members.map(setOf).find((name) => name !== undefined);
  const ofSet = members.filter(
    (one) => setOf(one) === set && findFirstDefinedSetting(one, 'MONGODB_REPLICA_SET_MODE') !== 'arbiter',
  );
  const alone = primaryOf(members, () => false);
  const to = routers.length > 0 ? routers : set === undefined ? [alone.primary] : ofSet;
  const { port, guess } = portsFor(to, 27_017, 'port', 'net.port', 'MONGODB_PORT_NUMBER');
  const passwords = ['MONGO_INITDB_ROOT_PASSWORD', 'MONGODB_INITDB_ROOT_PASSWORD', 'MONGODB_ROOT_PASSWORD'];
  const owner = [...to, ...members].find((one) => settingReference(one, ...passwords));
  const user =
    owner &&
    findFirstDefinedSetting(
      owner,
      'MONGO_INITDB_ROOT_USERNAME',
      'MONGODB_INITDB_ROOT_USERNAME',
      'MONGODB_ROOT_USER',
    );
  const isSetUpByImage = members.some((one) =>
    findFirstDefinedSetting(one, 'MONGODB_REPLICA_SET_MODE', 'MONGODB_SHARDING_MODE'),
  );
  const isFormed =
    set === undefined || isSetUpByImage || anyServiceMentions(all, /rs\.initiate|replSetInitiate/);
  const needsLogin = findFirstDefinedSetting(to[0]!, 'keyFile', 'auth', 'security.keyFile') !== undefined;
  return {
    name: 'mongodb',
    to,
    usesSingleReplica: routers.length === 0 && set === undefined,
    hasLeader: routers.length === 0,
    client: { port },
    // Weaker concerns allow stale reads and lost writes.
    ...(set !== undefined && { options: { readConcern: 'linearizable', writeConcern: 'majority' } }),
    login: owner && { user: user ?? 'root', password: settingReference(owner, ...passwords) },
    library: 'mongodb@6',
    guesses: [
      guess,
      routers.length === 0 && set === undefined && alone.guess,
      routers.length === 0 &&
        new Set(members.map(setOf)).size > 1 &&
        `check \`client.to\`: it has only the members of the replica set ${set}`,
      owner === undefined &&
        needsLogin &&
        'check `login`: the service requires a user, but the compose file shows none',
    ],
    edits: [
      clusterFormationEdit(
        isFormed,
        'initiates the replica set',
        routers.length > 0 ? 'rs.initiate() and sh.addShard()' : 'rs.initiate()',
      ),
      suggestTlsEdit(
        /^require/.test(findFirstDefinedSetting(to[0]!, 'tlsMode', 'sslMode', 'net.tls.mode') ?? ''),
      ),
    ],
  };
};

const rabbitmqClient: ClientChooser = (members, all) => {
  const first = members[0]!;
  const { port, guess } = portsFor(
    members,
    5672,
    'listeners.tcp.default',
    'RABBITMQ_NODE_PORT',
    'RABBITMQ_NODE_PORT_NUMBER',
  );
  const password = settingReference(first, 'RABBITMQ_DEFAULT_PASS', 'RABBITMQ_PASSWORD', 'default_pass');
  const user =
    findFirstDefinedSetting(first, 'RABBITMQ_DEFAULT_USER', 'RABBITMQ_USERNAME', 'default_user') ?? 'guest';
  const isCluster =
    anyServiceMentions(all, /join_cluster|cluster_formation|cluster_nodes/) ||
    members.some((one) => findFirstDefinedSetting(one, 'RABBITMQ_CLUSTER_NODE_NAME', 'CLUSTER_WITH'));
  const host = findFirstDefinedSetting(first, 'RABBITMQ_DEFAULT_VHOST', 'default_vhost') ?? '/';
  return {
    name: 'rabbitmq',
    to: members,
    client: { port },
    login: password === undefined ? undefined : { user, password },
    workload: 'queue',
    library: 'amqplib',
    guesses: [
      guess,
      countReplicas({ services: members }) > 1 &&
        !isCluster &&
        `check \`client.to\`: the file does not show that ${joinServiceNames(members)} form one cluster`,
    ],
    edits: [
      host !== '/' &&
        `edit the service in an override file: the client uses the virtual host "/", not "${host}"`,
    ],
  };
};

const seaweedfsClient: ClientChooser = (members) => {
  const to = members.filter(
    (one) =>
      commandWordsOf(one).some((word) => /^(filer|-filer(=true)?|-s3)$/.test(word)) &&
      !commandWordsOf(one).some((word) => /^(s3|webdav|mount)$/.test(word)),
  );
  if (to.length === 0) return moduleClient(members, undefined);
  const isFiler = commandWordsOf(to[0]!).includes('filer');
  const { port, guess } = portsFor(to.slice(0, 1), 8888, isFiler ? 'port' : 'filer.port');
  // Filers with separate stores exchange their changes asynchronously.
  return {
    name: 'seaweedfs',
    to: to.slice(0, 1),
    usesSingleReplica: true,
    client: { port },
    guesses: [guess],
  };
};

const CLIENT_CHOOSERS: { readonly [product in ProductName]?: ClientChooser } = {
  cockroach: cockroachClient,
  etcd: etcdClient,
  mongodb: mongodbClient,
  mysql: mysqlClient,
  postgres: postgresClient,
  rabbitmq: rabbitmqClient,
  redis: redisClient,
  seaweedfs: seaweedfsClient,
  tidb: tidbClient,
  yugabyte: yugabyteClient,
};

export function chooseClient({ product, services }: ServiceGroup, all: readonly Service[]): ClientChoice {
  return (product && CLIENT_CHOOSERS[product]?.(services, all)) ?? moduleClient(services, product);
}
