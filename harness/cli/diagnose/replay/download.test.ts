/**
 * The journey from CI to a developer's machine: record a finding, download the results as an artifact, and open them as
 * another user, on another day, with an empty cache and a fresh build in a longer path.
 *
 * By default each program and each kind of finding occurs at least once. `JOURNEYS=all` runs every combination.
 */
import { execaSync } from 'execa';
import { chmodSync, existsSync, mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, relative, resolve } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { lockstepAvailability } from '../../../hosts/programs/lockstep/support.ts';
import { createMachine, download, handOver, install, isOnEveryMachine } from './testing/machine.ts';

const { available } = await lockstepAvailability();
const ASSERTION = JSON.stringify({
  antithesis_assert: {
    hit: true,
    must_hit: true,
    assert_type: 'always',
    display_type: 'Always',
    message: 'balanced',
    id: 'balanced',
    condition: false,
  },
});
const IDENTICAL = /^identical, byte for byte$/m;

const PROGRAMS: Record<string, { tool: string; build?: string; command?: string; isRacy?: true }> = {
  c: { tool: 'cc', build: 'cc -g -w -pthread main.c -o bank', command: './bank', isRacy: true },
  go: { tool: 'go', command: 'go test -timeout 0 ./...', isRacy: true },
  rust: { tool: 'cargo', command: 'cargo test --offline --lib', isRacy: true },
  python: { tool: 'python3', command: 'python3 -m unittest bank' },
  node: { tool: 'node', command: 'node bank.mjs' },
  java: { tool: 'javac', build: 'javac -g Bank.java', command: 'java -cp . Bank', isRacy: true },
  sh: { tool: 'sh', command: 'sh bank.sh' },
  plan: { tool: 'cc', build: 'cc -g -w store.c -o store' },
};
/** What the signature of each kind of finding looks like. A fatal signal is reported as an exit. */
const SIGNATURES: Record<string, RegExp> = {
  test: /^test: /,
  exit: /exit code 3|exited with 3/,
  crash: /SIGSEGV|SIGABRT|deposit is lost/,
  stall: /^(stall|recovery): /,
  assertion: /^assertions: /,
  invariant: /^invariants: /,
  history: /^linearizable: /,
};
const COMMAND_KINDS = ['test', 'exit', 'crash', 'stall', 'assertion'];
const PLAN_KINDS = ['crash', 'stall', 'assertion', 'invariant', 'history'];
const USUAL = [
  'c stall',
  'go crash',
  'rust test',
  'python assertion',
  'node crash',
  'java exit',
  'plan invariant',
  'plan history',
];

const ROWS = Object.keys(PROGRAMS)
  .filter((program) => program !== 'sh')
  .flatMap((program) =>
    (program === 'plan' ? PLAN_KINDS : COMMAND_KINDS).map((kind) => [program, kind] as const),
  )
  .filter((row) => process.env['JOURNEYS'] === 'all' || USUAL.includes(row.join(' ')));

describe.runIf(available)('results from CI', { tags: ['deep'] }, () => {
  let root: string;
  let cli: string;
  beforeAll(() => {
    root = realpathSync(mkdtempSync(join(tmpdir(), 'faultline-download-')));
    chmodSync(root, 0o755);
    cli = install(join(root, 'installed'));
    mkdirSync(join(root, 'go-cache'));
    handOver(join(root, 'go-cache'));
  });
  afterAll(() => rmSync(root, { recursive: true }));

  /** Sets up a machine with the program built, and returns a function that runs Faultline there. */
  async function enter(
    folder: string,
    program: string,
    kind: string,
    isOtherUser: boolean,
    env: Record<string, string>,
  ) {
    const sources = join(import.meta.dirname, 'fixtures', program);
    const machine = createMachine(folder, { sources, isOtherUser, env });
    writeFileSync(join(machine.project, 'kind'), kind);
    writeFileSync(join(machine.project, 'assertion.json'), `${ASSERTION}\n`);
    writeFileSync(join(machine.home, 'settings'), 'blue');
    expect(await machine.run('sh', '-c', PROGRAMS[program]!.build ?? ':')).toMatchObject({ exitCode: 0 });
    return { ...machine, faultline: (...args: string[]) => machine.run(process.execPath, cli, ...args) };
  }

  /** Records a finding, and returns its folders among the downloaded results. The recording machine is then gone. */
  async function recordInCi(name: string, program: string, kind: string, env = {}) {
    const ci = await enter(join(root, name, 'ci'), program, kind, false, {
      FAULTLINE_DATE: '2024-05-06',
      ...(program === 'go' && { GOCACHE: execaSync('go', ['env', 'GOCACHE']).stdout }),
      JOB_TOKEN: 'only-known-in-ci',
      ...env,
    });
    const { command, isRacy } = PROGRAMS[program]!;
    const search = ['--seeds', '400', '--fail-fast', '--jobs', '1', '--timeout', '1m', '--discard-changes'];
    const recorded = await (command === undefined
      ? ci.faultline('run', 'plan.yaml', '--json')
      : ci.faultline('exec', '--json', ...search, '--', ...command.split(' ')));
    expect(recorded.exitCode, recorded.all).toBe(1);
    const report = JSON.parse(recorded.stdout);
    const { findings } = command === undefined ? report.verdict : report;
    const finding = findings.find(({ signature }: { signature: string }) =>
      SIGNATURES[kind]!.test(signature),
    );
    expect(finding, recorded.all).toBeDefined();
    if (command !== undefined) expect(finding.repeat).toContain('--date 2024-05-06T');
    const results = join(ci.project, 'results');
    const folder = realpathSync(
      command ? dirname(resolve(ci.project, finding.output)) : join(results, 'latest'),
    );
    const downloaded = join(root, name, 'Down loads');
    download(results, downloaded);
    handOver(downloaded);
    rmSync(join(root, name, 'ci'), { recursive: true });
    const run = join(downloaded, relative(results, folder));
    if (isRacy) expect(existsSync(join(run, 'shrunk')), recorded.all).toBe(true);
    return { run, signature: finding.signature };
  }

  const enterLaptop = (name: string, program: string, kind: string) =>
    enter(join(root, name, 'a-longer-path', 'laptop'), program, kind, true, {
      FAULTLINE_DATE: '2032-01-02',
      GOCACHE: join(root, 'go-cache'),
      LANG: 'de_DE.UTF-8',
      USER: 'developer',
    });

  const expectSuccess = (
    { exitCode, all }: { exitCode?: number | undefined; all: string },
    output: RegExp,
  ) => {
    expect(exitCode, all).toBe(0);
    expect(all).toMatch(output);
  };

  test.for(ROWS)('%s, %s: every tool opens the download', async ([program, kind], { skip }) => {
    const { tool, isRacy } = PROGRAMS[program]!;
    skip(!isOnEveryMachine(tool));
    const name = `${program}-${kind}`;
    const { run, signature } = await recordInCi(name, program, kind);
    const { faultline, home } = await enterLaptop(name, program, kind);
    writeFileSync(join(home, '.bank'), 'not in CI');

    const replayed = await faultline('replay', run, '--json');
    expectSuccess(replayed, IDENTICAL);
    expect(JSON.parse(replayed.stdout).finding).toMatchObject({ outcome: 'failed' });
    if (isRacy) expectSuccess(await faultline('replay', join(run, 'shrunk')), IDENTICAL);
    expectSuccess(await faultline('trace', run, '--syscalls'), /settings/);
    if (isOnEveryMachine('gdb'))
      expectSuccess(await faultline('debug', run, '--', '-batch', '-ex', 'backtrace'), /^#0 /m);
    // So short a budget may leave the questions undecided.
    expect((await faultline('why', run, '--budget', '1s')).all).toMatch(/^saved as .*why\.json$/m);
    const chosen = ['--finding', signature, ...(program === 'plan' ? ['--confirm', '0'] : [])];
    expectSuccess(await faultline('shrink', run, ...chosen), /\S/);
    if (program === 'plan') expectSuccess(await faultline('replay'), IDENTICAL);
  });

  test('a Go program that was kept out of the results is built again, with its recorded paths', async ({
    skip,
  }) => {
    skip(!isOnEveryMachine('go'));
    const { run } = await recordInCi('rebuilt', 'go', 'crash', { CGO_CFLAGS: '-O2' });
    const { faultline } = await enterLaptop('rebuilt', 'go', 'crash');
    const replayed = await faultline('replay', join(run, 'shrunk'), '--json');
    expectSuccess(replayed, /building them again[^]*\nidentical, byte for byte/);
    expectSuccess(await faultline('replay', JSON.parse(replayed.stdout).folder), IDENTICAL);
  });

  test.for(['differs', 'is missing'])(
    'the tools use a run of this machine if a file of the home folder %s',
    async (change) => {
      const name = `home-${change.length}`;
      const { run } = await recordInCi(name, 'sh', 'exit');
      const { faultline, home } = await enterLaptop(name, 'sh', 'exit');
      if (change === 'differs') writeFileSync(join(home, 'settings'), 'green');
      else rmSync(join(home, 'settings'));
      const cause = change === 'differs' ? /home\/settings: sha256/ : /home\/settings, which is missing here/;

      const { exitCode, all } = await faultline('replay', run);
      expect(exitCode).toBe(2);
      for (const line of [cause, /diverged from the recording at step/, /The finding is still there/])
        expect(all).toMatch(line);
      const traced = await faultline('trace', run, '--syscalls');
      for (const line of [cause, /Continuing with this machine's run: results\/exec/, /exit_group/])
        expectSuccess(traced, line);
      expect((await faultline('why', run, '--budget', '1s')).all).toMatch(
        /^saved as results\/exec.*why\.json$/m,
      );
    },
  );
});
