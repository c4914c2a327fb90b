/** A single Redis server. It must keep all acknowledged writes only if it syncs after every write. */
import type { ProgramEnv, ProgramSystem } from '../../program.ts';
import { clientOf } from '../kit/client.ts';
import { STORE_OBJECTS } from '../kit/store.ts';
import { RedisAdapter, REDIS_PORT } from './client.ts';
import { OPERATIONS } from './commands.ts';
import { REDIS_SERVER } from './executables.ts';
import { answersPing, statusOf } from './probes.ts';

export const system: ProgramSystem = {
  name: 'redis',
  about: 'one Redis server: linearizable, and durable as far as its log is synced',
  roles: ['master'],
  leaderRole: 'master',
  nodes: { default: 1, min: 1, max: 1 },
  operations: OPERATIONS,
  objects: STORE_OBJECTS,
  bugs: {},
  options: {
    appendfsync: {
      about: 'when its log is synced; only `always` keeps all acknowledged writes when the power fails',
      kind: 'choice',
      default: 'always',
      values: ['always', 'everysec', 'no'],
    },
  },
  program: {
    needs: [REDIS_SERVER],
    ports: [REDIS_PORT],
    command: ({ address, data, options }) => ({
      argv: [
        'redis-server',
        ...['--bind', address, '--port', String(REDIS_PORT), '--protected-mode', 'no', '--dir', data],
        ...['--save', '', '--appendonly', 'yes', '--appendfsync', String(options['appendfsync'])],
      ],
    }),
    ready: answersPing,
    status: statusOf,
  },
  createClient(env) {
    const node = env.nodes[0]!;
    return clientOf(
      env,
      new RedisAdapter(env as ProgramEnv, { nodeFor: () => node, forget: () => undefined }),
    );
  },
};
