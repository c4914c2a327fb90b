/** A single Redis server. It must keep all acknowledged writes only if it syncs after every write. */
import type { OptionValues } from '../../contract.ts';
import type { ProgramEnv, ProgramSystem } from '../../program.ts';
import { createAdapterClient } from '../kit/client.ts';
import { STORE_OBJECTS } from '../kit/store.ts';
import { deleteLibrary } from './clean-up.ts';
import { RedisAdapter, REDIS_PORT } from './client.ts';
import { OPERATIONS } from './commands.ts';
import { REDIS_SERVER } from './executables.ts';
import { hasWaitAof, SERVER_ACTIONS } from './maintenance.ts';
import { answersPing, fetchStatus } from './probes.ts';
import {
  ACTIONS,
  COMMON_OPTIONS,
  ineffectiveOptions,
  MARK_PATTERNS,
  MARKS,
  serverCommandLine,
  settingArguments,
  busyLoopReason,
} from './shared.ts';

const NO_AOF_MESSAGE = 'with `save: true` the server has no log';

export const system: ProgramSystem = {
  name: 'redis',
  about: 'one Redis server: linearizable, and durable as far as its log is synced',
  roles: ['master'],
  leaderRole: 'master',
  nodes: { default: 1, min: 1, max: 1 },
  operations: OPERATIONS,
  objects: STORE_OBJECTS,
  delivery: ['to'],
  bugs: {},
  attach: {
    ports: [REDIS_PORT],
    options: ['commands', 'sets', 'waitaof'],
    hooks: { status: fetchStatus, cleanUp: deleteLibrary },
  },
  options: {
    appendfsync: {
      about: 'when its log is synced; only `always` keeps all acknowledged writes when the power fails',
      kind: 'choice',
      default: 'always',
      values: ['always', 'everysec', 'no'],
    },
    waitaof: {
      about:
        'a write counts as acknowledged only after WAITAOF; before Redis 7.2, the server syncs `always` instead',
      kind: 'flag',
      default: false,
    },
    save: {
      about:
        'the server has no log, and a write counts as acknowledged only after SAVE has written a snapshot',
      kind: 'flag',
      default: false,
    },
    ...COMMON_OPTIONS,
  },
  ineffectiveOptions: (run) => ({
    ...ineffectiveOptions(run),
    appendfsync: run.options['save'] === true && NO_AOF_MESSAGE,
    waitaof:
      (run.options['save'] === true && NO_AOF_MESSAGE) ||
      (run.options['appendfsync'] === 'no' && 'with `appendfsync: no` the server never syncs'),
  }),
  marks: MARKS,
  isReusable: true,
  program: {
    whySpins: busyLoopReason,
    needs: [REDIS_SERVER],
    ports: [REDIS_PORT],
    command: ({ address, data, options, version }) => ({
      argv: [
        ...serverCommandLine(address, data),
        '--appendonly',
        options['save'] === true ? 'no' : 'yes',
        '--appendfsync',
        options['waitaof'] && !hasWaitAof(version) ? 'always' : String(options['appendfsync']),
        ...settingArguments(options),
      ],
    }),
    ready: answersPing,
    status: fetchStatus,
    readyAfterRestart: (env, node) => answersPing(env, [node]),
    actions: { ...ACTIONS, ...SERVER_ACTIONS },
    shows: MARK_PATTERNS,
  },
  transcript: {
    client: (env, options) => createAdapter(env, options).transcribe,
    preparation: ({ nodes }) =>
      nodes.map((node) => ({ node, call: { port: REDIS_PORT, commands: [['ping']] }, until: 'PONG' })),
  },
  createClient: (env: ProgramEnv, { options }) => createAdapterClient(env, createAdapter(env, options)),
};

function createAdapter(env: ProgramEnv, options: OptionValues): RedisAdapter {
  const route = { nodeFor: () => env.nodes[0]!, forget: () => undefined };
  const confirmation = (node: string) =>
    options['waitaof'] && hasWaitAof(env.versionOf?.(node))
      ? { words: ['waitaof', 1, 0], copies: 1 }
      : options['save'] === true
        ? { words: ['save'] }
        : undefined;
  return new RedisAdapter(env, route, { options, confirmation });
}
