/** The servers that `init` recognizes, and the signs by which it does. */

export interface Product {
  readonly title: string;
  /** Matches the last part of the image's name, without the tag. */
  readonly image: RegExp;
  /** Matches a command that starts the server: the program's name and its arguments. */
  readonly command?: RegExp;
  /** Matches the name of a variable that only the server itself is given. */
  readonly variable?: RegExp;
  /** Matches a health check of the server. */
  readonly health?: RegExp;
  readonly port: number;
  /** Whether other systems use the product to elect leaders and store their metadata. */
  readonly isCoordinator?: boolean;
  readonly isBroker?: boolean;
}

/** More specific products come first: TiDB is checked with MySQL's tools, for example. */
export const PRODUCTS = {
  cockroach: {
    title: 'CockroachDB',
    image: /^cockroach(db)?(-unstable)?$/,
    command: /^cockroach(\.sh)? start/,
    port: 26_257,
  },
  yugabyte: {
    title: 'YugabyteDB',
    image: /^yugabyte(db)?$/,
    command: /^(yugabyted|yb-master|yb-tserver)\b/,
    port: 5433,
  },
  tidb: { title: 'TiDB', image: /^(tidb|tikv|pd|tiflash)$/, command: /^(tidb|tikv|pd)-server\b/, port: 4000 },
  postgres: {
    title: 'PostgreSQL',
    image:
      /^(postgres(ql)?(-repmgr|-ha)?|postgis|pgvector|timescaledb(-ha)?|citus|patroni|spilo(-\d+)?|pg_auto_failover|percona-distribution-postgresql)$/,
    command: /^(postgres|patroni|pg_autoctl|pg_ctl)( |$)/,
    variable: /^(PATRONI_(NAME|SCOPE)|PGDATA|REPMGR_NODE_NAME|POSTGRESQL_REPLICATION_MODE)$/,
    health: /\bpg_isready\b/,
    port: 5432,
  },
  mysql: {
    title: 'MySQL',
    image: /^(mysql(-server)?|mariadb(-galera)?|galera|percona(-server|-xtradb-cluster)?)$/,
    command: /^(mysqld|mariadbd)(_safe|-safe)?( |$)/,
    variable: /^(MYSQL|MARIADB)_(ALLOW_EMPTY_\w*PASSWORD|REPLICATION_MODE|GALERA_CLUSTER_NAME)$/,
    health: /\b(mysqladmin|mariadb-admin)\b|--innodb_initialized/,
    port: 3306,
  },
  mongodb: {
    title: 'MongoDB',
    image: /^(mongo|mongodb(-sharded|-(community|enterprise)-server)?|percona-server-mongodb)$/,
    command: /^mongo[ds]( |$)/,
    variable: /^MONGODB_REPLICA_SET_MODE$/,
    health: /\bmongo(sh)? /,
    port: 27_017,
  },
  redis: {
    title: 'Redis',
    image: /^((redis|valkey)(-sentinel|-cluster|-server|-stack(-server)?)?|keydb|dragonfly)$/,
    command: /^(redis|valkey|keydb)-(server|sentinel)( |$)/,
    variable: /^(REDIS|VALKEY)_REPLICATION_MODE$/,
    health: /\b(redis|valkey)-cli\b/,
    port: 6379,
  },
  etcd: {
    title: 'etcd',
    image: /^etcd(-server|-amd64|-arm64)?$/,
    command: /^etcd( |$)/,
    variable: /^ETCD_(INITIAL_CLUSTER|LISTEN_CLIENT_URLS|NAME)$/,
    health: /\betcdctl\b/,
    port: 2379,
    isCoordinator: true,
  },
  rabbitmq: {
    title: 'RabbitMQ',
    image: /^rabbitmq(-cluster)?$/,
    command: /^rabbitmq-server\b/,
    variable: /^RABBITMQ_(ERLANG_COOKIE|NODENAME)$/,
    health: /\brabbitmq(ctl|-diagnostics)\b/,
    port: 5672,
  },
  seaweedfs: { title: 'SeaweedFS', image: /^seaweedfs$/, command: /^weed /, port: 8888 },
  kafka: {
    title: 'Kafka',
    image: /^((cp-)?(enterprise-)?kafka(-native)?|cp-server|redpanda)$/,
    command: /^(kafka-server-start|redpanda start)/,
    variable: /^KAFKA_(CFG_)?(BROKER_ID|NODE_ID|PROCESS_ROLES)$/,
    port: 9092,
    isBroker: true,
  },
  nats: { title: 'NATS', image: /^nats$/, command: /^nats-server\b/, port: 4222, isBroker: true },
  zookeeper: {
    title: 'ZooKeeper',
    image: /^(cp-)?zookeeper$/,
    variable: /^ZOO_MY_ID$/,
    port: 2181,
    isCoordinator: true,
  },
  consul: { title: 'Consul', image: /^consul$/, command: /^consul agent/, port: 8500, isCoordinator: true },
  cassandra: {
    title: 'Cassandra',
    image: /^(cassandra|scylla(db)?)$/,
    variable: /^CASSANDRA_SEEDS$/,
    port: 9042,
  },
  elasticsearch: { title: 'Elasticsearch', image: /^(elasticsearch(-oss)?|opensearch)$/, port: 9200 },
  clickhouse: { title: 'ClickHouse', image: /^clickhouse(-server)?$/, port: 8123 },
  couchdb: { title: 'CouchDB', image: /^couchdb$/, port: 5984 },
  minio: { title: 'MinIO', image: /^minio$/, command: /^minio server/, port: 9000 },
} as const satisfies { readonly [name: string]: Product };

export type ProductName = keyof typeof PRODUCTS;

export function getProductByName(name: ProductName): Product {
  return PRODUCTS[name];
}

/** Matches the images and names of services that observe or administer a system. */
export const MONITORING_NAME_PATTERN =
  /^(grafana.*|prometheus|alertmanager|pushgateway|jaeger.*|all-in-one|zipkin.*|loki|promtail|tempo|.*otel.*|opentelemetry.*|cadvisor|kibana|logstash|.*beat|fluent-?(d|bit)|telegraf|portainer.*|watchtower|dozzle|adminer|phpmyadmin|pgadmin\d?|pgweb|mongo-express|redis-?(insight|commander)|kafdrop|akhq|cerebro|etcdkeeper|pmm-.*|.*admin|.*[-_](exporter|ui|dashboards?|vision|console|center|browser|manager-ui))$/;

/** Matches the images of services that only forward connections. */
export const PROXY_IMAGE =
  /^(haproxy.*|nginx.*|traefik|envoy|caddy|pgbouncer|pgpool.*|pgcat|proxysql|maxscale|(mysql|community)-router|twemproxy|toxiproxy)$/;
