/** @module-tag deep */
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { projectFromConfig } from '../../system/compose/project.ts';
import { loadCatalogue, resolvePlan } from '../../index.ts';
import { designTestSetup } from './design.ts';
import { renderFirstPlan } from './first-plan.ts';

type Services = { readonly [name: string]: object };

// With `isForReading`, a plan that lists its kinds is read without Compose.
const planCatalogue = { ...(await loadCatalogue()), isForReading: true };
const commandService = (image: string, command: string, rest: object = {}) => ({
  image,
  command: command.split(' '),
  ...rest,
});
const shellService = (image: string, script: string) => ({ image, command: ['sh', '-c', script] });
const dependsOn = (...names: readonly string[]) => ({
  depends_on: Object.fromEntries(names.map((name) => [name, { condition: 'service_started' }])),
});
const threeReplicas = (stem: string, service: object): Services => ({
  [`${stem}1`]: service,
  [`${stem}2`]: service,
  [`${stem}3`]: service,
});
const publishedPort = (target: number) => ({ ports: [{ target }] });
const ETCD_SERVICE = {
  image: 'quay.io/coreos/etcd:v3',
  environment: { ETCD_INITIAL_CLUSTER: 'e1=http://e1:2380' },
};

/** Returns the design and its plan, after checking that the plan is valid and has no password. */
function designAndPlanOf(givenServices: Services, preferred?: readonly string[]) {
  const design = designTestSetup(
    projectFromConfig({ name: 'shop', services: givenServices }).services,
    preferred,
  );
  const isModule = (design.client.name ?? design.client.client?.['sql']) === undefined;
  const text = renderFirstPlan(design, {
    name: 'shop',
    files: ['compose.yaml'],
    module: isModule ? './client.mjs' : undefined,
  });
  const kinds = [...design.targets, ...design.otherServices].map(({ kind, replicas }) => [
    kind,
    {
      names: replicas === 1 ? [kind] : Array.from({ length: replicas }, (_, index) => `${kind}-${index + 1}`),
    },
  ]);
  const complete = text.replace(
    'system:\n',
    `system:\n  kinds: ${JSON.stringify(Object.fromEntries(kinds))}\n`,
  );
  const result = resolvePlan(complete, '/project/plan.yaml', {}, planCatalogue);
  expect('problems' in result && result.problems.map(({ message }) => message)).toBe(false);
  expect(text).not.toContain('s3cret');
  const plan = parse(text) as { system: object; nemesis: readonly { fault: string }[] };
  return { ...design, ...plan, targets: design.targets.map(({ kind }) => kind).join(' ') };
}

test.each<[string, Services, string, object]>([
  [
    'Redis with dashboards',
    {
      grafana: { image: 'grafana/grafana' },
      store: { image: 'redis:7' },
      stats: { image: 'oliver006/redis_exporter' },
    },
    'store',
    { name: 'redis', services: ['store'], client: { to: ['store'] } },
  ],
  [
    'Redis with a replica, a port and a password',
    {
      a: commandService('redis', '--replicaof b 6380'),
      b: commandService('redis', 'redis-server --port 6380 --requirepass s3cret'),
    },
    'a b',
    { name: 'redis', client: { to: ['b'], port: 6380 }, login: { password: '${b:requirepass}' } },
  ],
  [
    'Sentinel',
    {
      copy: commandService('redis', '--replicaof main 6379'),
      main: { image: 'redis' },
      watch: shellService(
        'redis',
        'echo "sentinel monitor shop main 6379 1" >/s.conf; exec redis-sentinel /s.conf --port 5000',
      ),
    },
    'copy main watch',
    {
      name: 'redis-sentinel',
      options: { group: 'shop' },
      client: { to: ['copy', 'main'], sentinels: { services: ['watch'], port: 5000 } },
    },
  ],
  [
    'Redis Cluster with a port for each server',
    {
      form: shellService('redis', 'sleep 3 && echo yes | redis-cli --cluster create r1:7001 r2:7002'),
      r1: commandService('redis', '--cluster-enabled yes --port 7001'),
      r2: commandService('redis', '--cluster-enabled yes --port 7002'),
    },
    'r1 r2',
    { name: 'redis-cluster', jobs: ['form'], client: { to: ['r1', 'r2'], port: { r1: 7001, r2: 7002 } } },
  ],
  [
    'etcd behind an application',
    { api: { image: 'api', ...publishedPort(80), ...dependsOn('e1') }, ...threeReplicas('e', ETCD_SERVICE) },
    'e1 e2 e3',
    { name: 'etcd', client: { to: ['e1', 'e2', 'e3'] } },
  ],
  [
    'Patroni on etcd',
    {
      ...threeReplicas('e', ETCD_SERVICE),
      lb: { image: 'haproxy', ...publishedPort(5000) },
      ...threeReplicas('p', {
        image: 'own',
        environment: {
          PATRONI_SCOPE: 'a',
          PATRONI_ETCD3_HOSTS: 'e1:2379',
          PATRONI_SUPERUSER_PASSWORD: 's3cret',
        },
      }),
    },
    'p1 p2 p3 e1 e2 e3',
    {
      name: 'postgres',
      client: { to: ['p1', 'p2', 'p3'] },
      login: { user: 'postgres', password: '${p1:PATRONI_SUPERUSER_PASSWORD}' },
    },
  ],
  [
    'PostgreSQL with a standby',
    {
      a: shellService('postgres', 'until pg_basebackup -h b -R; do sleep 1; done; exec postgres'),
      b: {
        image: 'postgres:17',
        environment: { POSTGRES_USER: 'shop', POSTGRES_PASSWORD: 's3cret', PGPORT: '5440' },
      },
    },
    'a b',
    { name: 'postgres', client: { to: ['b'], port: 5440 }, login: { user: 'shop' } },
  ],
  [
    'MySQL without remote root',
    {
      a: commandService('mysql', '--super_read_only=ON'),
      b: {
        image: 'mysql',
        environment: { MYSQL_USER: 'u', MYSQL_PASSWORD: 's3cret', MYSQL_DATABASE: 'shop' },
      },
    },
    'a b',
    {
      name: 'mysql',
      client: { to: ['b'], database: 'shop' },
      login: { user: 'u', password: '${b:MYSQL_PASSWORD}' },
    },
  ],
  [
    'Galera',
    threeReplicas(
      'g',
      commandService('mariadb', '--wsrep-on=ON', { environment: { MARIADB_ROOT_PASSWORD: 's3cret' } }),
    ),
    'g1 g2 g3',
    { name: 'galera', client: { to: ['g1', 'g2', 'g3'] } },
  ],
  [
    'CockroachDB',
    {
      ...threeReplicas('r', commandService('cockroachdb/cockroach', 'start --insecure --join=r1')),
      up: commandService('cockroachdb/cockroach', 'init --insecure'),
    },
    'r1 r2 r3',
    { jobs: ['up'], client: { sql: 'postgres', port: 26_257, to: ['r1', 'r2', 'r3'] } },
  ],
  [
    'TiDB',
    {
      pd: { image: 'pingcap/pd' },
      sql: { image: 'pingcap/tidb' },
      ...threeReplicas('kv', { image: 'pingcap/tikv' }),
    },
    'pd sql kv1 kv2 kv3',
    { client: { sql: 'mysql', port: 4000, to: ['sql'] } },
  ],
  [
    'sharded MongoDB',
    {
      entry: commandService('mongo', 'mongos --port 27020'),
      shard: shellService('mongo', 'mongod --replSet a & mongosh --eval "rs.initiate()"; wait'),
    },
    'entry shard',
    { name: 'mongodb', client: { to: ['entry'], port: 27_020 } },
  ],
])(
  'the plan that init writes for %s has the right fault targets and client, and no uncertain choice',
  (_, services, targets, system) => {
    expect(designAndPlanOf(services)).toMatchObject({ targets, system, guesses: [], edits: [] });
  },
);

test.each<[string, Services, string]>([
  [
    'two servers that look alike',
    { a: { image: 'redis' }, b: { image: 'redis' } },
    'cannot tell which of a, b',
  ],
  [
    'a primary known only by name',
    { 'a-replica': { image: 'redis' }, b: { image: 'redis' } },
    'only the names suggest that b',
  ],
  ['two stores', { a: { image: 'redis' }, b: { image: 'mongo' } }, 'could also be b'],
  [
    'an unknown image with a known name',
    { redis1: { image: 'own' } },
    'only the names of the services suggest Redis',
  ],
  [
    'a replica set that nothing initiates',
    threeReplicas('m', commandService('mongo', '--replSet a')),
    'rs.initiate()',
  ],
  [
    'a server with TLS',
    { e: commandService('etcd', 'etcd --listen-client-urls https://0.0.0.0:2379') },
    'requires TLS',
  ],
  ['a hidden password', { db: { image: 'postgres' } }, 'DB_PASSWORD'],
  ['RabbitMQ nodes that may not be joined', threeReplicas('q', { image: 'rabbitmq' }), 'form one cluster'],
])('the plan that init writes for %s says what the user must verify', (_, services, words) => {
  const { guesses, edits } = designAndPlanOf(services);
  expect([...guesses, ...edits].join('\n')).toContain(words);
});

test('init writes a client module for a protocol without a built-in client, and faults also hit its coordinator', () => {
  const services = {
    zk: { image: 'zookeeper' },
    ...threeReplicas('k', { image: 'apache/kafka', ...dependsOn('zk') }),
  };
  expect(designAndPlanOf(services)).toMatchObject({
    targets: 'k1 k2 k3 zk',
    system: { client: { to: ['k1', 'k2', 'k3'], module: './client.mjs', options: { port: 9092 } } },
  });
});

test('the first crash in a generated plan hits the server that takes writes, and no fault hits another service', () => {
  const { nemesis } = designAndPlanOf({
    app: { image: 'app' },
    copy: commandService('redis', '--replicaof main 6379'),
    main: { image: 'redis' },
  });
  expect(nemesis).toMatchObject([
    { fault: 'partition', among: ['copy', 'main'] },
    { fault: 'pause', among: ['copy', 'main'] },
    { fault: 'crash', target: 'main' },
    { fault: 'crash', among: ['copy', 'main'] },
  ]);
});

test('init tests the service that the user names, even if the file has a larger system', () => {
  const services = {
    api: { image: 'api', ...publishedPort(3000), ...dependsOn('e1') },
    ...threeReplicas('e', ETCD_SERVICE),
  };
  expect(designAndPlanOf(services, ['api'])).toMatchObject({
    targets: 'api e1 e2 e3',
    system: { client: { to: ['api'], options: { port: 3000 } } },
  });
});

test('an unsupported auxiliary service is omitted with its dependents, but an unsupported system gets no plan', () => {
  const { services } = projectFromConfig({
    name: 'shop',
    services: { agent: {}, db: { image: 'redis' }, web: dependsOn('agent') },
  });
  const refusing = (name: string) =>
    services.map((one) => (one.name === name ? { ...one, refusedSettings: ['`privileged`'] } : one));
  expect(designTestSetup(refusing('agent')).omittedServices.map(({ reason }) => reason)).toEqual([
    'not supported: `privileged`',
    'depends on agent',
  ]);
  expect(() => designTestSetup(refusing('db'))).toThrow('the system under test (db) cannot run');
});
