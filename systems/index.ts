/** The target systems, by name; each is loaded only when it is used. */
import type { AnySystem } from './program.ts';

// Loading is asynchronous, which is allowed here because only the host loads systems, never a node.
export const systems: { readonly [name: string]: () => PromiseLike<{ readonly system: AnySystem }> } = {
  mapreduce: () => import('./mapreduce/index.ts'),
  'raft-kv': () => import('./raft-kv/index.ts'),
  'txn-kv': () => import('./txn-kv/index.ts'),
  gfs: () => import('./gfs/index.ts'),
  'primary-backup': () => import('./primary-backup/index.ts'),
  etcd: () => import('./programs/etcd/index.ts'),
  postgres: () => import('./programs/postgres/index.ts'),
  mongodb: () => import('./programs/mongodb/index.ts'),
  mysql: () => import('./programs/mysql/index.ts'),
  galera: () => import('./programs/galera/index.ts'),
  rabbitmq: () => import('./programs/rabbitmq/index.ts'),
  redis: () => import('./programs/redis/index.ts'),
  'redis-sentinel': () => import('./programs/redis-sentinel/index.ts'),
  'redis-cluster': () => import('./programs/redis-cluster/index.ts'),
  seaweedfs: () => import('./programs/seaweedfs/index.ts'),
};
