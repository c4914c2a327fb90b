/** A folder with the programs in `../fixtures`, for tests that run the built command with the real gdb. */
import { execa, type ResultPromise } from 'execa';
import { chmodSync, cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, onTestFinished } from 'vitest';
import { isInstalled } from '../../../../tracer/client/holds/testing/compile.ts';
import { lockstepAvailability } from '../../../hosts/programs/lockstep/support.ts';

const CLI = fileURLToPath(new URL('../../../../dist/harness/cli/main.js', import.meta.url));

/** CI installs every tool, so there a missing one fails the tests instead of skipping them. */
const IS_CI = process.env['FAULTLINE_TESTS_IN_CI'] === 'true';

export const canRun = (program: string): boolean => IS_CI || isInstalled(program);
export const canDebug =
  IS_CI || ((await lockstepAvailability()).available && ['cc', 'gdb'].every(isInstalled));

type Command = ResultPromise<{ reject: false; all: true }>;

export class Project {
  readonly folder = mkdtempSync(join(tmpdir(), 'faultline-project-'));
  /** The `TMPDIR` of the commands. */
  readonly tempFolder = join(this.folder, 'tmp');
  env: Record<string, string> = {};

  /** `build` is a shell command. */
  static async create(build: string): Promise<Project> {
    const project = new Project();
    const { folder, tempFolder } = project;
    onTestFinished(() => rmSync(folder, { recursive: true, force: true, maxRetries: 3 }));
    chmodSync(folder, 0o755);
    mkdirSync(tempFolder);
    cpSync(new URL('../fixtures', import.meta.url), folder, { recursive: true });
    await execa('sh', ['-c', build], { cwd: folder });
    return project;
  }

  faultline(...args: readonly string[]): Command {
    const env = { NO_COLOR: '1', DEBUGINFOD_URLS: '', TMPDIR: this.tempFolder, ...this.env };
    return execa(process.execPath, [CLI, ...args], { cwd: this.folder, reject: false, all: true, env });
  }

  /** Runs `debug` with a list of gdb's commands. */
  debug(args: readonly string[], commands: readonly string[]): Command {
    return this.faultline(
      'debug',
      ...args,
      '--',
      '-nx',
      '-batch',
      ...commands.flatMap((command) => ['-ex', command]),
    );
  }

  /** Runs one seed, which must not pass, and returns its output and folder. */
  async exec(...args: readonly string[]): Promise<{ readonly all: string; readonly seed: string }> {
    const { all } = await this.faultline('exec', ...args);
    const output = /^output: +(\S+)/m.exec(all)?.[1];
    expect(output, all).toBeDefined();
    return { all, seed: dirname(output!) };
  }

  /** Runs a plan with one node of `./server`, which must be invalid, and returns the output. */
  async run(mode: 'forget' | 'crash' | 'stuck', fields: object = {}): Promise<string> {
    const client = {
      http: 8080,
      get: { do: 'GET /', ok: { 200: 'text', 404: null } },
      put: { do: 'PUT /', body: '{value}', ok: 200 },
    };
    const plan = {
      system: { nodes: 1, command: ['./server', mode], ready: { port: 8080 }, client },
      host: 'lockstep',
      workload: { name: 'register', clients: 1, keys: 1, rate: '50/s', ops: { read: 1, write: 1 } },
      time: '1s',
      ...fields,
    };
    writeFileSync(join(this.folder, 'plan.yaml'), JSON.stringify(plan));
    const { all, exitCode } = await this.faultline('run', 'plan.yaml', '--seed', '1');
    expect(exitCode, all).toBe(1);
    return all;
  }

  hashOf(run: string): string {
    return (JSON.parse(readFileSync(join(this.folder, run, 'lockstep.json'), 'utf8')) as { hash: string })
      .hash;
  }
}

/** Returns the values that gdb has printed, in order. */
export const gdbPrintedValues = (output: string): string[] =>
  [...output.matchAll(/^\$\d+ = (.*)$/gm)].map(([, value]) => value!);
