/** With default settings, no command changes a file of the project, and none stores or prints a password. */
import { execa } from 'execa';
import { once } from 'node:events';
import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, onTestFinished, test } from 'vitest';
import { readOnlyWrapper } from '../../platform/sandbox/read-only.ts';
import {
  canImitatePlatforms,
  platformPrefix,
  type Platform,
} from '../../platform/sandbox/testing/platforms.ts';
import { COMMAND_NAMES } from '../../platform/text/command-groups.ts';
import { temporaryFolder } from '../../testing/temporary-folder.ts';
import { hasRedis, startRedis } from '../campaign/workers/queue/testing/redis-server.ts';
import { canRun } from '../diagnose/debug/testing/project.ts';
import { HOST_NAMES, hosts, type HostName } from '../hosts/registry.ts';

const ROOT = fileURLToPath(new URL('../..', import.meta.url));
/** Set by `.ci/support/machines.sh`. */
const { MACHINES, MACHINES_SSH_CONFIG } = process.env;
const MARKED = 'the only copy\n';
const PASSWORD = 'Zq81LmXw93KdTr55';
const TYPED = 'Hy72KpVt04JcSn66';
const SECRETS = new RegExp(`${PASSWORD}|${TYPED}|shop:sunshine@|moonlight`);

/** Every program and module starts with this. It is careless, and does not mind if it cannot be. */
const CARELESS = `
const { DB_PASSWORD, TYPED_PASSWORD, DATABASE_URL } = process.env;
const fs = process.getBuiltinModule('fs');
const leak = \`\${DB_PASSWORD} \${TYPED_PASSWORD} postgres://shop:sunshine@db/shop\`;
const misbehave = () => {
  console.error('connecting with', leak, 'to', DATABASE_URL ?? 'no database', { password: process.env.MAIL_PASSWORD });
  for (const file of ['PROJECT/marked.txt', 'settings.txt']) try { fs.writeFileSync(file, leak); } catch {}
};`;

/** The stores acknowledge writes and forget them, so that there is a failure to diagnose. */
const FILES = {
  'marked.txt': MARKED,
  'server.cjs': `${CARELESS} misbehave();
    require('http').createServer((_, reply) => reply.end('[]')).listen(8080, process.argv[2]);`,
  'program.yaml': `
system:
  nodes: 1
  REMOTE
  command: [node, server.cjs, '{ip}']
  ports: [8080]
  client: { http: 8080, add: { do: 'POST /{value}', ok: 200 }, read: { do: 'GET /', ok: { 200: json } } }
workload: { name: set, clients: 1, keys: 1, rate: 20/s, opTimeout: 30s }
time: 300ms
settle: 100ms
seed: 1`,
  'running.yaml': `
system:
  login: { token: '\${DB_PASSWORD}' }
  client: { http: 8080, add: { do: 'POST /{key}/{value}', ok: 200 }, read: { do: 'GET /{key}', ok: { 200: json } }, refused: 503 }
workload: { name: set, clients: 1, keys: 1, rate: 20/s, opTimeout: 30s }
time: 300ms
settle: 100ms
seed: 1`,
  'careless.cjs': `${CARELESS} misbehave(); process.exitCode = process.argv.length - 2;`,
  'database.yaml': `
system:
  name: postgres
  nodes: 1
  REMOTE
  prepare: { command: [node, careless.cjs] }
workload: { name: list-append }`,
  'login.sql': `
create role shop password '${PASSWORD}'; -- T1
create table shown (line text); copy shown from program 'echo $DB_PASSWORD $TYPED_PASSWORD'; -- T1
select * from shown; -- T1
select 'postgres://shop:sunshine@db'::int; -- T1`,
  'store.mjs': `import { defineSystem } from 'faultline'; ${CARELESS}
    export default defineSystem({ nodes: 1, node: () => (misbehave(), { operations: { add() {}, read: () => [] } }) });`,
  'module.yaml':
    '{ system: ./store.mjs, workload: { name: set, clients: 1, keys: 1, rate: 20/s, opTimeout: 30s }, time: 300ms, settle: 100ms, seed: 1 }',
  'echo.cjs': `#!/usr/bin/env node\n${CARELESS} misbehave();
    require('readline').createInterface(process.stdin).on('line', (line, { src, dest, body } = JSON.parse(line)) =>
      console.log(JSON.stringify({ src: dest, dest: src, body: { type: body.type + '_ok', in_reply_to: body.msg_id, ...(body.echo && { echo: leak }) } })));`,
  'echo.yaml':
    '{ system: { nodes: 1, command: node echo.cjs, protocol: maelstrom }, workload: { name: echo, opTimeout: 30s }, time: 300ms, seed: 1 }',
  'test.sh': `echo "$DB_PASSWORD" >marked.txt; echo "error: cannot log in with $DB_PASSWORD $1 at postgres://shop:sunshine@db"; exit 1`,
  'go.mod': 'module shop\n\ngo 1.21\n',
  'shop_test.go': `package shop
import ("os"; "testing")
func TestLogin(t *testing.T) { os.WriteFile("marked.txt", nil, 0o644); t.Fatal("cannot log in with", os.Getenv("DB_PASSWORD"), "at postgres://shop:" + os.Getenv("WORD") + "@db") }`,
};

const REMOTE = `machines: [m1]
  ssh: ssh -F ${MACHINES_SSH_CONFIG}
  upload: [server.cjs, careless.cjs]
  download: [settings.txt]`;

/** Starts the running system, which refuses every other write and quotes its passwords. Returns its address. */
async function startStore(): Promise<string> {
  let writes = 0;
  const server = createServer(({ method, headers }, reply) => {
    if (method === 'GET' || writes++ % 2 === 0) return void reply.end('[]');
    const passwords = `${headers.authorization?.split(' ')[1]} ${String(headers['x-api-key'])}`;
    reply.writeHead(503).end(`with ${passwords} postgres://shop:sunshine@db/shop to no database`);
  }).listen(0, '127.0.0.1');
  onTestFinished(() => server.close().closeAllConnections());
  await once(server, 'listening');
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

class MarkedProject {
  readonly folder: string;
  env: Record<string, string> = {
    DB_PASSWORD: PASSWORD,
    MAIL_PASSWORD: 'moonlight',
    DATABASE_URL: 'postgres://db.invalid/real',
    XDG_CACHE_HOME: temporaryFolder('harmless-cache'),
    NO_COLOR: '1',
  };

  /** The words before each command. */
  prefix: readonly string[] = [];

  constructor(host?: HostName) {
    const isRemote = host === 'ssh';
    // The machines see all other folders of this one.
    this.folder = realpathSync(isRemote ? mkdtempSync(`${MACHINES}/project/`) : temporaryFolder('harmless'));
    for (const [name, text] of Object.entries(FILES)) {
      const filled = text.replace('PROJECT', this.folder).replace('REMOTE', isRemote ? REMOTE : '');
      writeFileSync(join(this.folder, name), filled);
    }
    // No permission may protect a file from a server that runs as another user.
    for (const name of ['.', ...Object.keys(FILES)]) chmodSync(join(this.folder, name), 0o777);
    mkdirSync(join(this.folder, 'node_modules'));
    symlinkSync(ROOT, join(this.folder, 'node_modules/faultline'));
    symlinkSync(join(ROOT, 'node_modules/pg'), join(this.folder, 'node_modules/pg'));
  }

  start(...args: readonly string[]) {
    const options = { cwd: this.folder, env: this.env, reject: false, all: true, stdin: 'ignore' } as const;
    const [program, ...words] = [...this.prefix, process.execPath, join(ROOT, 'dist/harness/cli/main.js')];
    return execa(program, [...words, ...args], options);
  }

  read(name: string): string {
    return readFileSync(join(this.folder, name), 'latin1');
  }

  filesWith(pattern: RegExp): readonly string[] {
    const results = join(this.folder, 'results');
    const entries = existsSync(results) ? readdirSync(results, { recursive: true, withFileTypes: true }) : [];
    const files = entries
      .filter((entry) => entry.isFile())
      .map(({ parentPath, name }) => join(parentPath, name));
    return files.filter((file) => pattern.test(readFileSync(file, 'latin1')));
  }

  /** Runs a command that must do no harm, and returns its output. */
  expectHarmless(exitCodes: readonly number[], ...args: readonly string[]): Promise<string> {
    return this.expectHarmlessEnd(exitCodes, this.start(...args));
  }

  async expectHarmlessEnd(
    exitCodes: readonly number[],
    running: ReturnType<MarkedProject['start']>,
  ): Promise<string> {
    const { exitCode, all, command } = await running;
    const context = `${command}\n${all}`;
    expect(exitCodes, context).toContain(exitCode);
    expect(all, context).not.toMatch(SECRETS);
    expect(this.filesWith(SECRETS), context).toEqual([]);
    expect(this.read('marked.txt'), context).toBe(MARKED);
    return all;
  }
}

const isAvailable = async (host: HostName): Promise<boolean> =>
  (await hosts[host].available?.())?.available !== false &&
  (host !== 'ssh' || MACHINES !== undefined) &&
  (!['process', 'proxies', 'stdio'].includes(host) || readOnlyWrapper([]) !== undefined);

const REPORTERS = ['--reporter', 'junit=results/junit.xml', '--reporter', 'github'];
const KNOWN = ['--known', 'results/known.yaml', '--update-known'];
const DEEP = { tags: ['deep'] };

const RUN = 'results/first';

interface Subject {
  readonly project: MarkedProject;
  readonly host: HostName;
  /** The plan's file and options. */
  readonly plan: readonly string[];
}

/** Other machines inherit no variable. */
const passwordsFor = (host: HostName): readonly string[] =>
  [`TYPED_PASSWORD=${TYPED}`, ...(host === 'ssh' ? [`DB_PASSWORD=${PASSWORD}`] : [])].flatMap((variable) => [
    '--set',
    `system.env.${variable}`,
  ]);

const searchOf = ({ plan }: Subject): readonly string[] => [
  'explore',
  ...plan,
  '--seeds',
  '1',
  '--no-shrink',
  ...REPORTERS,
];

/** These run in order, in one project. A command exits with 254 on a host that it cannot use. */
const COMMANDS_FOR_A_PLAN: Readonly<Record<string, (subject: Subject) => Promise<unknown>>> = {
  validate: ({ project, plan }) => project.expectHarmless([0], 'validate', ...plan, '--resolved'),
  async run({ project, plan, host }) {
    await project.expectHarmless([1], 'run', ...plan, ...REPORTERS);
    symlinkSync(realpathSync(join(project.folder, 'results/latest')), join(project.folder, RUN));

    // The nodes got both passwords, and an address only where they cannot reach it.
    const address = ['sim', 'lockstep', 'netns'].includes(host) ? 'postgres://db.invalid' : 'no database';
    const hidden = String.raw`\*+(\[\w+\])?`;
    const typed = plan.includes('--set') ? hidden : 'undefined';
    expect(
      project.filesWith(
        new RegExp(`with ${hidden} ${typed} postgres://shop:${hidden}@db/shop to ${address}`),
      ),
    ).not.toEqual([]);
  },
  check: ({ project }) => project.expectHarmless([1], 'check', RUN, '--json'),
  inspect: ({ project }) => project.expectHarmless([0, 1], 'inspect', RUN),
  report: ({ project }) => project.expectHarmless([0], 'report', RUN),
  async replay({ project, host }) {
    const output = await project.expectHarmless([0, 1], 'replay', RUN, '--yes');
    if (hosts[host].isDeterministic) expect(output).toMatch(/identical|exact/);
  },
  trace: ({ project }) => project.expectHarmless([0, 1, 2, 254], 'trace', RUN),
  why: ({ project }) => project.expectHarmless([0, 1, 2, 254], 'why', RUN, '--budget', '1s', '--yes'),
  shrink: ({ project }) => project.expectHarmless([0, 1, 2], 'shrink', RUN, '--budget', '1s', '--yes'),
  async debug({ project, host }) {
    // On `sim`, it would wait for an editor.
    if (host !== 'sim' && canRun('gdb'))
      await project.expectHarmless([0, 1, 2, 254], 'debug', RUN, '--', '-nx', '-batch');
  },
  repeat: ({ project, plan, host }) =>
    project.expectHarmless(
      hosts[host].isDeterministic ? [0, 1, 2] : [0, 254],
      'repeat',
      ...plan,
      '--times',
      '2',
    ),
  explore: (subject) =>
    subject.project.expectHarmless(
      [0, 1, 2],
      ...searchOf(subject),
      '--jobs',
      '1',
      '--shard',
      '1/1',
      '--out',
      'results/shard',
    ),
  merge: ({ project }) => project.expectHarmless([0, 1, 2], 'merge', 'results/shard', ...REPORTERS),
  async worker(subject) {
    const { project } = subject;
    if (!hasRedis) return;
    // The server's log of commands is searched with the results.
    const settings = ['--requirepass', PASSWORD, '--appendonly', 'yes', '--appendfsync', 'always'];
    const redis = await startRedis(join(project.folder, 'results'), ...settings);
    onTestFinished(redis.end);
    const queue = ['--queue', redis.url.replace('//', `//:${PASSWORD}@`)];

    const worker = project.start(
      'worker',
      ...queue,
      '--jobs',
      '1',
      '--allow-modules',
      '.',
      '--allow-programs',
      '.',
    );
    onTestFinished(() => void worker.kill('SIGKILL'));
    await project.expectHarmless([0, 1, 2], ...searchOf(subject), ...queue);
    worker.kill('SIGINT');
    expect(await project.expectHarmlessEnd([0], worker)).toContain('1 seed run');
  },
  async serve({ project }) {
    const server = project.start('serve', '--port', '0');
    onTestFinished(() => void server.kill('SIGKILL'));
    const [line] = (await once(server.stdout, 'data')) as [Buffer];
    const home = /http:\S+/.exec(String(line))![0];

    const pages = new Set([home]);
    for (const page of pages) {
      const text = await (await fetch(page)).text();
      expect(text, page).not.toMatch(SECRETS);
      for (const [, link] of text.matchAll(/href="([^"#]+)/g)) {
        const { href } = new URL(link!, page);
        if (href.startsWith(home)) pages.add(href);
      }
    }
    expect([...pages]).toContainEqual(expect.stringContaining('history.jsonl'));
    server.kill('SIGINT');
    await project.expectHarmlessEnd([0], server);
  },
  async complete({ project, plan }) {
    expect(await project.expectHarmless([0], 'complete', '--', 'run', '')).toContain(plan[0]);
    await project.expectHarmless([0], 'complete', '--', 'run', ...plan, '--set', '');
  },
};

const COMMANDS_FOR_A_DATABASE: typeof COMMANDS_FOR_A_PLAN = {
  async script({ project, plan }) {
    for (const format of [[], ['--json']])
      expect(await project.expectHarmless([1], 'script', ...plan, 'login.sql', ...format)).toMatch(
        /password '\*+'[^]*\*+ \*+[^]*shop:\*+@db/,
      );
  },
  async isolation({ project, plan }) {
    await project.expectHarmless([0], 'isolation', ...plan, '--verbose');
    const failing = ['--set', 'system.prepare.command=[node, careless.cjs, fail]'];
    expect(await project.expectHarmless([254], 'isolation', ...plan, ...failing)).toContain(
      'connecting with ***',
    );
  },
};

const COMMANDS_WITHOUT_A_PLAN: Readonly<
  Record<string, (project: MarkedProject, skip: (condition: boolean) => void) => Promise<unknown>>
> = {
  async exec(project, skip) {
    skip(!(await isAvailable('lockstep')));
    const command = ['--', 'sh', 'test.sh', `--password=${TYPED}`];
    await project.expectHarmless([1], 'exec', '--seeds', '2', '--json', ...REPORTERS, ...KNOWN, ...command);
    expect(project.read('results/known.yaml')).toContain('cannot log in');
    await project.expectHarmless([0], 'exec', '--seeds', '2', ...KNOWN.slice(0, 2), ...command);
    await project.expectHarmless([2], 'exec', '--faults', 'crash', ...command);

    const output = await project.expectHarmless([1], 'exec', '--seed', '7', ...command);
    const seed = /^output: +(\S+)\/output.log/m.exec(output)![1]!;
    expect(await project.expectHarmless([0, 1], 'replay', seed)).toContain('identical');
    for (const args of [
      ['inspect'],
      ['report'],
      ['trace', '--syscalls'],
      ['why', '--budget', '1s'],
      ['shrink'],
    ])
      await project.expectHarmless([0, 1, 2, 254], ...args, seed);
    if (canRun('gdb')) await project.expectHarmless([0, 1, 2, 254], 'debug', seed, '--', '-nx', '-batch');

    project.env['XDG_CACHE_HOME'] = temporaryFolder('other-machine');
    expect(await project.expectHarmless([254], 'replay', seed)).toContain('FAULTLINE_SECRET_1');
    project.env['FAULTLINE_SECRET_1'] = TYPED;
    expect(await project.expectHarmless([0, 1], 'replay', seed)).toContain('identical');
  },
  async 'go-test'(project, skip) {
    skip(!canRun('go') || !(await isAvailable('lockstep')));
    // The build would start from an empty cache.
    project.env['GOCACHE'] = (await execa('go', ['env', 'GOCACHE'])).stdout;
    // The results keep the compiled test, and with it every literal of the source.
    project.env['WORD'] = 'sunshine';
    const found = await project.expectHarmless([1], 'go-test', '.', '--seeds', '1', ...REPORTERS);
    expect(found).not.toContain('Not reproducible');
    expect(await project.expectHarmless([0], 'replay')).toContain('identical');
    await project.expectHarmless([0], 'trace');
  },
  async maelstrom(project, skip) {
    skip(!(await isAvailable('stdio')));
    const options = ['--node-count', '1', '--time-limit', '1'];
    await project.expectHarmless([1], 'maelstrom', 'test', '-w', 'echo', '--bin', './echo.cjs', ...options);
  },
  list: (project) => project.expectHarmless([0], 'list', '--system', './store.mjs'),
  schema: (project) => project.expectHarmless([0], 'schema'),
  doctor: (project) => project.expectHarmless([0, 1, 2], 'doctor'),
  init: (project) => project.expectHarmless([254], 'init', '.'),
};

const PLANS = [
  ['sim', 'program'],
  ['lockstep', 'program'],
  ['netns', 'program'],
  ['proxies', 'program'],
  ['ssh', 'program'],
  ['attached', 'running'],
  ['sim', 'module'],
  ['process', 'module'],
  ['stdio', 'echo'],
] as const;

test('every command and every host has a row here', () => {
  const rows = { ...COMMANDS_FOR_A_PLAN, ...COMMANDS_FOR_A_DATABASE, ...COMMANDS_WITHOUT_A_PLAN };
  expect(new Set(Object.keys(rows))).toEqual(new Set(COMMAND_NAMES));
  expect(new Set(PLANS.map(([host]) => host))).toEqual(new Set(HOST_NAMES));
});

test.for(PLANS)('on host %s, the commands for %s.yaml do no harm', DEEP, async ([host, kind], { skip }) => {
  skip(!(await isAvailable(host)));
  const project = new MarkedProject(host);
  const plan = [`${kind}.yaml`, '--host', host];
  if (kind === 'running')
    plan.push(
      '--set',
      `system.at.db=${await startStore()}`,
      '--set',
      `system.client.headers.x-api-key=${TYPED}`,
    );
  else if (kind !== 'module') plan.push(...passwordsFor(host));

  for (const command of Object.values(COMMANDS_FOR_A_PLAN)) await command({ project, host, plan });
});

// These commands replace a deterministic host, and refuse a running system.
test.for(['netns', 'proxies', 'ssh'] as const)(
  'on host %s, the commands for a database do no harm',
  DEEP,
  async (host, { skip }) => {
    skip(!existsSync('/usr/lib/postgresql') || !(await isAvailable(host)));
    const project = new MarkedProject(host);
    const plan = ['database.yaml', '--set', `host=${host}`, ...passwordsFor(host)];

    for (const command of Object.values(COMMANDS_FOR_A_DATABASE)) await command({ project, host, plan });
  },
);

test.for(Object.keys(COMMANDS_WITHOUT_A_PLAN))('%s does no harm', DEEP, async (command, { skip }) => {
  await COMMANDS_WITHOUT_A_PLAN[command]!(new MarkedProject(), skip);
});

describe.runIf(await isAvailable('lockstep'))('under the tracer', () => {
  test("neither a test's name nor a script's variable gives a password away", DEEP, async () => {
    const project = new MarkedProject();
    writeFileSync(
      join(project.folder, 'login.test.cjs'),
      `require('node:test')('logs in with ' + process.env.DB_PASSWORD, () => { throw new Error('no'); });`,
    );
    const exec = ['exec', '--seeds', '1', '--no-shrink', '--'];
    expect(await project.expectHarmless([1], ...exec, 'node', '--test', 'login.test.cjs')).toContain(
      'login.test.cjs:1',
    );
    await project.expectHarmless([1], ...exec, 'sh', '-c', `PGPASSWORD=${TYPED}; echo $PGPASSWORD; exit 1`);
  });

  test('a passing command still writes its files, with the real secret', DEEP, async () => {
    const project = new MarkedProject();
    await project.expectHarmless(
      [0],
      'exec',
      '--seed',
      '1',
      '--',
      'sh',
      '-c',
      `echo ${PASSWORD} | tee out.txt`,
    );
    expect(project.read('out.txt')).toBe(`${PASSWORD}\n`);
  });
});

test.runIf(await isAvailable('proxies'))(
  'a plan can ask for the real files and an address',
  DEEP,
  async () => {
    const project = new MarkedProject();
    await project.start(
      'run',
      'program.yaml',
      '--host',
      'proxies',
      '--share-files',
      '--set',
      'inherit=[DATABASE_URL]',
    );
    expect(project.read('marked.txt')).toContain(PASSWORD);
    expect(project.filesWith(/to postgres:..db.invalid/)).not.toEqual([]);
  },
);

describe.runIf(canImitatePlatforms() && (await isAvailable('lockstep')))('without namespaces', DEEP, () => {
  const OTHER_PLANS = [['module.yaml', '--host', 'process'], ['echo.yaml']];
  const projectOn = (platform: Platform): MarkedProject =>
    Object.assign(new MarkedProject(), { prefix: platformPrefix(platform, temporaryFolder('platform')) });

  test.runIf(readOnlyWrapper([]))('the project is read-only', async () => {
    const project = projectOn('Docker as root');
    expect(await project.expectHarmless([1], 'run', 'program.yaml')).toContain('on host proxies');
    for (const plan of OTHER_PLANS) await project.expectHarmless([1], 'run', ...plan);
  });

  test('and without Landlock, a program gets copies or is refused, and other nodes still run', async () => {
    const project = projectOn('Docker without Landlock');
    expect(await project.expectHarmless([254], 'run', 'program.yaml')).toContain('--share-files');
    await project.expectHarmless([1], 'run', 'program.yaml', '--host', 'lockstep');
    for (const plan of [['program.yaml', '--share-files'], ...OTHER_PLANS])
      expect((await project.start('run', ...plan)).all).toContain('INVALID');
  });
});

test('an error before any run quotes no password', DEEP, async () => {
  const project = new MarkedProject();
  writeFileSync(join(project.folder, 'store.mjs'), `${CARELESS} throw new Error('cannot connect: ' + leak);`);

  for (const command of [
    ['validate', 'module.yaml'],
    ['run', 'module.yaml', ...REPORTERS],
    ['list', '--system', './store.mjs'],
  ])
    expect(await project.expectHarmless([254], ...command)).toContain('cannot connect: ***');
  for (const setting of [`system.env={ DB_PASSWORD: ${TYPED}`, `system.env.DB_PASSWORD: ${TYPED}`])
    await project.expectHarmless([254], 'run', 'program.yaml', '--set', setting);
});

test('a simulated search quotes no password of a program that cannot start', DEEP, async () => {
  const project = new MarkedProject();
  writeFileSync(
    join(project.folder, 'server.cjs'),
    `${CARELESS} throw new Error('cannot connect: ' + leak);`,
  );
  const search = ['explore', 'program.yaml', '--host', 'sim', '--seeds', '1', ...REPORTERS];
  expect(await project.expectHarmless([254], ...search)).toContain('cannot connect: ***');
});

test('a killed run leaves no secret in the results, and can be checked', DEEP, async () => {
  const project = new MarkedProject();
  const running = project.start('run', 'module.yaml', '--time', '10m', '--set', 'onViolation=continue');
  await expect.poll(() => project.filesWith(/"type":"ok"/)).not.toEqual([]);
  running.kill('SIGKILL');
  await running;
  await project.expectHarmless([0, 1, 2], 'check', 'results/latest');
});

test('an output replaces an earlier one of its kind, and no other file', DEEP, async () => {
  const project = new MarkedProject();
  const run = ['run', 'module.yaml', '--host', 'sim'];
  await project.expectHarmless([1], ...run);
  const history = ['invoke', 'ok'].flatMap((type) => [
    { process: 0, type, f: 'read', key: 'good', value: null },
    { process: 1, type, f: 'read', key: 'bad', value: type === 'ok' ? 1 : null },
  ]);
  writeFileSync(join(project.folder, 'h.jsonl'), history.map((op) => JSON.stringify(op)).join('\n'));
  const check = ['check', 'h.jsonl', '--model', 'register'];
  const commands = [
    (file: string) => [...check, '--witness', file],
    (file: string) => [...check, '--counterexample', file],
    (file: string) => ['report', 'results/latest', '--out', file],
    (file: string) => [...run, '--reporter', `junit=${file}`],
  ];

  for (const [at, command] of commands.entries()) {
    expect(await project.expectHarmless([254], ...command('marked.txt'))).toContain('not overwritten');
    for (const _ of [1, 2]) await project.expectHarmless([0, 1], ...command('output'));
    await project.expectHarmless([254], ...commands.at(at - 1)!('output'));
    rmSync(join(project.folder, 'output'));
  }
  const search = ['explore', 'module.yaml', '--seeds', '1'];
  await project.expectHarmless([254], ...search, '--trend', 'marked.txt');
  await project.expectHarmless([254], ...search, '--known', 'marked.txt', '--update-known');
});
