/** No value of an inherited variable reaches `results/`, which CI jobs upload. */
import { createHash } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { trace } from '../../../tracer/client/testing/trace.ts';
import { canDebug, canRun, Project } from './testing/project.ts';

const NAMES =
  `MYSQL_PWD GH_PAT SLACK_WEBHOOK_URL CONNECTION_STRING DATABASE_URL REDIS_URL SMTP_LOGIN REGION BUCKET STAGE
  ACCOUNT_ID TENANT LICENSE SALT PEPPER SIGNING_SEED API_HOST DB_USER CUSTOMER BRANCH PIN OTP JWT HOOK SENTRY API_TOKEN
  LC_DEPLOY LOGNAME USER TERM`.split(/\s+/);
const CANARIES = Object.fromEntries(
  NAMES.map((name) => [name, createHash('sha256').update(name).digest('base64url')]),
);
/** Programs copy parts of values, so any 8 bytes of one count. */
const FRAGMENT = new RegExp(
  Object.values(CANARIES)
    .flatMap((value) => Array.from({ length: value.length - 7 }, (_, at) => value.slice(at, at + 8)))
    .join('|'),
);

function filesWithCanaries(folder: string): string[] {
  const files = readdirSync(folder, { recursive: true, withFileTypes: true }).filter((entry) =>
    entry.isFile(),
  );
  expect(files.length).toBeGreaterThan(0);
  return files
    .map(({ parentPath, name }) => join(parentPath, name))
    .filter((file) => FRAGMENT.test(readFileSync(file, 'latin1')));
}

describe.runIf(canDebug)('inherited values', { tags: ['deep'] }, () => {
  const PROGRAMS = [
    {
      tool: 'go',
      build: 'go build -o crash environment.go',
      argv: ['./crash'],
      frame: /main\.main \(environment\.go/,
    },
    {
      tool: 'rustc',
      build: 'rustc -g -o crash environment.rs',
      argv: ['./crash'],
      frame: /environment::main/,
    },
    {
      tool: 'python3',
      build: 'true',
      argv: ['python3', '-c', 'import os; os.abort()'],
      frame: /^ {4}\w*abort/m,
    },
    {
      tool: 'node',
      build: 'true',
      argv: ['node', '-e', 'e = { ...process.env }; process.abort()'],
      frame: /node::/,
    },
  ];

  test.each(PROGRAMS.filter(({ tool }) => canRun(tool)))(
    'exec shows the stack of a crash in $tool, and stores none of them',
    async ({ build, argv, frame }) => {
      const project = await Project.create(build);
      project.env = CANARIES;
      const { all } = await project.exec('--no-holds', '--', ...argv);
      expect(all.slice(all.search(/\(process \d+\)/))).toMatch(frame);
      expect(filesWithCanaries(join(project.folder, 'results'))).toEqual([]);
      // A kill of Faultline would leave the folder as it is before the stacks are unwound.
      const env = { PATH: process.env['PATH']!, ...CANARIES };
      const { folder } = await trace(argv, { cwd: project.folder, env, tools: { dumps: true } });
      expect(readdirSync(join(folder, 'dumps'))).toContainEqual(expect.stringMatching(/\.stacks$/));
      expect(filesWithCanaries(folder)).toEqual([]);
    },
  );

  test('a campaign that is killed with SIGKILL while it holds a dump leaves none of them', async () => {
    const project = await Project.create('mkdir results');
    project.env = CANARIES;
    const results = join(project.folder, 'results');
    const campaign = project.faultline(
      'exec',
      '--for',
      '1h',
      '--jobs',
      '1',
      '--no-holds',
      '--',
      ...PROGRAMS[2]!.argv,
    );
    try {
      await expect
        .poll(() => readdirSync(results, { recursive: true }))
        .toContainEqual(expect.stringMatching(/\.stacks$/));
    } finally {
      campaign.kill('SIGKILL');
    }
    expect((await campaign).signal).toBe('SIGKILL');
    await expect.poll(() => readdirSync(project.tempFolder)).toEqual([]);
    expect(filesWithCanaries(results)).toEqual([]);
  });

  test('the run of a plan whose node crashes stores none of them, and its core file has them', async () => {
    const project = await Project.create('cc -g -O0 -o server server.c');
    project.env = CANARIES;
    await project.run('crash');
    const { all, exitCode } = await project.faultline('debug', '--core', 'tmp/n1.core');
    expect(exitCode, all).toBe(0);
    expect(filesWithCanaries(join(project.folder, 'results'))).toEqual([]);
    expect(filesWithCanaries(project.tempFolder)).toEqual([join(project.tempFolder, 'n1.core')]);
  });
});
