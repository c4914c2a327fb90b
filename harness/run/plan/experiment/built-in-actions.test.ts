/** A user cannot know whether the action of a built-in system changes the members, so a run must never ask. */
import { expect, test } from 'vitest';
import { mayChangeMembers } from '../../../../checkers/run/membership.ts';
import { system as etcd } from '../../../../systems/programs/etcd/index.ts';
import { system as galera } from '../../../../systems/programs/galera/index.ts';
import { system as mongodb } from '../../../../systems/programs/mongodb/index.ts';
import { system as mysql } from '../../../../systems/programs/mysql/index.ts';
import { system as postgres } from '../../../../systems/programs/postgres/index.ts';
import { system as rabbitmq } from '../../../../systems/programs/rabbitmq/index.ts';
import { system as redisCluster } from '../../../../systems/programs/redis-cluster/index.ts';
import { system as redisSentinel } from '../../../../systems/programs/redis-sentinel/index.ts';
import { system as redis } from '../../../../systems/programs/redis/index.ts';
import { system as seaweedfs } from '../../../../systems/programs/seaweedfs/index.ts';

const SYSTEMS = {
  etcd,
  galera,
  mongodb,
  mysql,
  postgres,
  rabbitmq,
  redis,
  redisCluster,
  redisSentinel,
  seaweedfs,
};

test.each(Object.entries(SYSTEMS))(
  'no action of %s is merely suspected of changing the members',
  (_, { program }) => {
    const suspected = Object.entries(program.actions ?? {}).filter(
      ([run, { changesMembers }]) =>
        changesMembers === undefined && mayChangeMembers({ name: 'do', parameters: { run } }),
    );
    expect(suspected.map(([run]) => run)).toEqual([]);
  },
);
