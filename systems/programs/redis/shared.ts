/** The options, actions and marks that the three Redis systems share. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { OptionSpec, OptionValues, RunShape } from '../../contract.ts';
import { keepingMembers, type Action } from '../../program.ts';
import { isAtLeast } from '../kit/version.ts';
import { ErrorReply, type RespValue } from '../wire/resp.ts';
import { REDIS_PORT } from './client.ts';
import { SET_TYPES } from './commands.ts';
import { COMMAND_FORMS, formNames } from './forms.ts';
import { sendCommand } from './probes.ts';

/** How long an action is retried, and how often, in ms. */
const RETRY_TIMEOUT_MS = 2000;
const RETRY_DELAY_MS = 100;
/** Errors that mean that the server is already doing such work. */
const ALREADY_RUNNING = /in progress|INPROG|child process/;

/** The start of a server's command line: its address and data folder, and no periodic snapshots. */
export function serverCommandLine(address: string, data: string): readonly string[] {
  const network = ['--bind', address, '--port', String(REDIS_PORT), '--protected-mode', 'no'];
  return ['redis-server', ...network, '--dir', data, '--save', ''];
}

export const COMMON_OPTIONS: { readonly [name: string]: OptionSpec } = {
  commands: {
    about: `how clients send commands: all, or some of ${Object.keys(COMMAND_FORMS).join(', ')}, separated by commas`,
    kind: 'text',
    default: 'plain',
  },
  sets: {
    about: 'the data type that holds the elements of the workload `set`',
    kind: 'choice',
    default: 'set',
    values: Object.keys(SET_TYPES),
  },
  settings: {
    about: 'further server settings, as name=value separated by commas',
    kind: 'text',
    default: '',
  },
};

export const WAIT_OPTION: OptionSpec = {
  about: 'a write counts as acknowledged only after WAIT reports it on all replicas',
  kind: 'flag',
  default: false,
};

export function ineffectiveOptions({ options, operations }: Pick<RunShape, 'options' | 'operations'>): {
  readonly [option: string]: string | false;
} {
  const unknown = formNames(String(options['commands'])).find((name) => !Object.hasOwn(COMMAND_FORMS, name));
  return {
    sets: !operations.includes('add') && 'this workload has no sets',
    commands:
      unknown !== undefined &&
      `there is no form ${unknown}; the forms are ${Object.keys(COMMAND_FORMS).join(', ')}`,
  };
}

/** Returns the option `settings` as arguments of the server. */
export function settingArguments(options: OptionValues): readonly string[] {
  const settings = String(options['settings'])
    .split(',')
    .map((setting) => setting.trim());
  return settings.flatMap((setting) => (setting === '' ? [] : `--${setting.replace('=', ' ')}`.split(/\s+/)));
}

/** The I/O threads of Redis 8 wait for events. Those of earlier releases and of Valkey poll a counter. */
export function busyLoopReason(
  options: OptionValues,
  version: string | undefined,
  executable: string | undefined,
): string | undefined {
  const settings = settingArguments(options);
  const threads = settings.includes('--io-threads')
    ? Number(settings[settings.lastIndexOf('--io-threads') + 1])
    : 1;
  return threads > 1 && (!isAtLeast(version, '8') || executable?.startsWith('valkey') === true)
    ? 'with `io-threads`, this release waits in busy loops'
    : undefined;
}

/** Returns an action that sends one command. */
export function commandAction(description: string, words: readonly string[], port?: number): Action {
  return {
    about: description,
    async run(env, node) {
      // Another action may close the connection, and a restarted server rejects commands while it loads its data.
      let reply = await sendCommand(env, node, words, port);
      for (const deadline = env.now() + RETRY_TIMEOUT_MS; isPending(reply) && env.now() < deadline;) {
        await sleep(RETRY_DELAY_MS);
        reply = await sendCommand(env, node, words, port);
      }
      if (reply === undefined) throw new Error(`${node} did not answer ${words[0]}`);
      if (!(reply instanceof ErrorReply)) return String(reply);
      if (ALREADY_RUNNING.test(reply.message)) return reply.message;
      throw new Error(reply.message);
    },
  };
}

function isPending(reply: RespValue | undefined): boolean {
  return reply === undefined || (reply instanceof ErrorReply && reply.message.startsWith('LOADING'));
}

export const ACTIONS = keepingMembers({
  rewrite: commandAction('rewrite the append-only file in the background', ['bgrewriteaof']),
  snapshot: commandAction('save a snapshot in the background', ['bgsave', 'schedule']),
  'flush-scripts': commandAction('empty the script cache', ['script', 'flush']),
  'pause-writes': commandAction('delay all writes for 200 ms', ['client', 'pause', '200', 'write']),
  'drop-clients': commandAction('close the connections of all clients', ['client', 'kill', 'type', 'normal']),
});

export const REPLICATION_ACTIONS = keepingMembers({
  'drop-replicas': commandAction('close the connections of replicas, which must then resynchronize', [
    'client',
    'kill',
    'type',
    'replica',
  ]),
});

/** The marks that are detected in the server's log, each with its description and its pattern. */
const LOGGED_MARKS = {
  rewriting: [
    'a server starts to rewrite its append-only file',
    'Background append only file rewriting started',
  ],
  rewritten: ['a server has replaced its append-only file', 'Background AOF rewrite finished successfully'],
  saved: ['a server has saved a snapshot', 'Background saving terminated with success'],
  resynchronizing: ['a replica starts to copy all data of its master', 'Full resync from (master|primary)'],
  promoted: ['a replica becomes a master', '(MASTER|PRIMARY) MODE enabled|Failover election won'],
} as const;

export const MARKS = Object.fromEntries(
  Object.entries(LOGGED_MARKS).map(([mark, [description]]) => [mark, description]),
);
export const MARK_PATTERNS = Object.fromEntries(
  Object.entries(LOGGED_MARKS).map(([mark, [, pattern]]) => [mark, pattern]),
);
