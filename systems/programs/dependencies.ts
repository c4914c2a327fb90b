/**
 * The servers that a plan can start beside its own programs, as in `db: { name: postgres }`. Each is one durable node that needs no
 * password. Unlike the systems of the same names, they keep the vendor's timeouts, and need no client library.
 */
import type { Command, Executable, NodeProgram, ProgramNode } from '../program.ts';
import { checkAnswers, GREETINGS, type Greeting } from './answers.ts';
import { isAtLeast } from './kit/version.ts';
import { INIT_FILE, MYSQLD, buildServerCommand, isMariaDb, setUp } from './mysql/server.ts';
import { BINARY_FOLDERS } from './postgres/executables.ts';
import { REDIS_SERVER } from './redis/executables.ts';
import { serverCommandLine } from './redis/shared.ts';

type Run = (command: Command) => Promise<string>;

export interface Dependency {
  /** The server comes first. */
  readonly needs: readonly [Executable, ...Executable[]];
  readonly program: NodeProgram;
  readonly greeting: Greeting;
  /** Matches each `NAME=value` that would change the server's container image, but that the server itself ignores. */
  readonly imageSetting: RegExp;
  /** Resolves with the rows of a read-only query, each as one line. */
  readonly query?: (
    node: ProgramNode,
    run: Run,
    sql: string,
    database?: string,
  ) => Promise<readonly string[]>;
}

const FIELD_SEPARATOR = '\u001f';
const RECORD_SEPARATOR = '\u001e';

// Debian's `psql` in PATH is a Perl script.
const postgresTool = (name: string): Executable => ({
  name,
  [name === 'psql' ? 'first' : 'paths']: BINARY_FOLDERS,
  package: 'postgresql',
});

const postgres: Dependency = {
  needs: [
    { ...postgresTool('postgres'), version: ['--version'] },
    postgresTool('initdb'),
    postgresTool('psql'),
  ],
  greeting: GREETINGS.postgres,
  imageSetting: /^POSTGRES_((USER|DB)=(?!postgres$)|INITDB_ARGS=)./,
  program: {
    user: 'postgres',
    stop: 'SIGINT',
    async setup({ data, version }, run) {
      const words = ['-U', 'postgres', '-A', 'trust', '-E', 'UTF8', '-N'];
      const size = isAtLeast(version, '11') ? ['--wal-segsize=1'] : [];
      const initialize = (locale: string): Promise<string> =>
        run({ argv: ['initdb', '-D', `${data}/pg`, `--locale=${locale}`, ...words, ...size] });
      // The machine's locale would make runs differ between machines. C.UTF-8 knows the case of all letters, and few systems lack it.
      await initialize('C.UTF-8').catch(() => initialize('C'));
    },
    files: () => ({ 'hba.conf': 'host all all all trust\n' }),
    command({ data, version }) {
      const settings = [
        'listen_addresses=0.0.0.0',
        'port=5432',
        'unix_socket_directories=',
        `hba_file=${data}/hba.conf`,
        'shared_buffers=16MB',
        ...(isAtLeast(version, '11') ? ['jit=off'] : []),
      ];
      return {
        argv: ['postgres', '-D', `${data}/pg`, ...settings.flatMap((setting) => ['-c', setting])],
        // The checks of logs look for English words, such as PANIC.
        env: { LANGUAGE: 'C' },
      };
    },
  },
  async query({ address }, run, sql, database = 'postgres') {
    const login = ['-h', address, '-p', '5432', '-U', 'postgres', '-d', database];
    const format = ['-XqA', '-F', FIELD_SEPARATOR, '-R', RECORD_SEPARATOR, '-Pfooter=off', '-Pnull=NULL'];
    const output = await run({
      argv: ['psql', ...login, ...format, '-c', sql],
      env: {
        PGOPTIONS: '-c default_transaction_read_only=on',
        PGSSLMODE: 'disable',
        PGGSSENCMODE: 'disable',
      },
    });
    if (output === '') throw new Error('the statement returns no columns');
    return labelRows(output.split(RECORD_SEPARATOR), FIELD_SEPARATOR);
  },
};

const mysql: Dependency = {
  needs: [MYSQLD, { name: 'mysql', aliases: ['mariadb'], package: 'mariadb-client' }],
  greeting: GREETINGS.mysql,
  imageSetting: /^(MYSQL|MARIADB)_(USER=(?!root$)|DATABASE=(?!test$)|ROOT_PASSWORD=)./,
  program: {
    user: 'mysql',
    within: 300_000,
    setup: (node, run) => setUp(asOnlyServer(node), run),
    files: () => ({ 'init.sql': INIT_FILE }),
    command(node) {
      // The system `mysql` compares its keys by their bytes. A service expects the vendor's collation, which ignores case.
      const argv = buildServerCommand(asOnlyServer(node)).argv.filter(
        (word) => !word.startsWith('--collation-server='),
      );
      // Otherwise the binary log makes a plain CREATE FUNCTION fail.
      argv.push('--loose-log-bin-trust-function-creators=1');
      // From 11.4 on, MariaDB offers TLS by itself, which would hide the names of requests.
      return { argv: [...argv, ...(isMariaDb(node.version) ? ['--skip-ssl'] : [])] };
    },
  },
  async query({ address }, run, sql, database = 'test') {
    const login = ['-h', address, '-P', '3306', '-u', 'root', '-D', database];
    const readOnly = '--init-command=set session transaction read only';
    const output = await run({ argv: ['mysql', '--no-defaults', ...login, readOnly, '--batch', '-e', sql] });
    return labelRows(output.split('\n'), '\t');
  },
};

const redis: Dependency = {
  needs: [REDIS_SERVER],
  greeting: GREETINGS.redis,
  imageSetting: /^REDIS_(ARGS|PASSWORD)=./,
  program: {
    command: ({ data }) => ({
      argv: [...serverCommandLine('0.0.0.0', data), '--appendonly', 'yes', '--appendfsync', 'always'],
    }),
  },
};

export const DEPENDENCIES = { postgres, mysql, redis };

/** Returns the server's program with its readiness check. `args` are those of the plan, which may choose another port. */
export function programOf({ program, greeting }: Dependency, args: readonly string[] = []): NodeProgram {
  const ports = [...args.join(' ').matchAll(/(?:^| )(?:--port[= ]|-[pP] ?|(?:-c)?port=)(\d+)/g)];
  const port = Number(ports.at(-1)?.[1] ?? greeting.port);
  // Port 0 leaves Redis with TLS alone, so the plan's `ready` must decide.
  if (port === 0) return program;
  return {
    ...program,
    ready: (env, [node]) => checkAnswers(env.reach(node!, port), greeting),
    readyAfterRestart: (env, node) => checkAnswers(env.reach(node, port), greeting),
  };
}

function asOnlyServer(node: ProgramNode): ProgramNode {
  return { ...node, nodes: [node.id], options: { flush: 1, settings: '' } };
}

/** Turns a header and its rows into lines such as `id=7 state=paid`. */
function labelRows([header = '', ...rows]: readonly string[], separator: string): readonly string[] {
  const columns = header.split(separator);
  return rows.map((row) =>
    row
      .split(separator)
      .map((value, index) => `${columns[index]}=${value}`)
      .join(' '),
  );
}
