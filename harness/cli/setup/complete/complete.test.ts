/** Tests shell completion: the CLI's suggestions, and how bash applies them. */
import { execa } from 'execa';
import { chmodSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { HOST_NAMES } from '../../../hosts/registry.ts';
import { faultlineIn } from '../../testing/in-process.ts';

const cliPath = fileURLToPath(new URL('../../../../dist/harness/cli/main.js', import.meta.url));

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'faultline-complete-'));
  const files = [
    'plan.yaml',
    'plans/a.yaml',
    'plans/deep/b.yml',
    'plans/notes.md',
    'old.jsonl',
    'node_modules/no.yaml',
  ];
  const runs = [
    'results/a/2026-01-01T000000Z-1/history.jsonl',
    'results/b/2026-01-02T000000Z-1/history.jsonl',
    'results/b/empty/x',
    'results/exec-test/seed-3/command.json',
  ];
  const unsafeNames = ['plans/\u001b[31m.yaml', 'plans/$(touch pwned).yaml', 'plans/a;b.yaml'];
  for (const file of [...files, ...runs, ...unsafeNames]) {
    mkdirSync(join(folder, file, '..'), { recursive: true });
    writeFileSync(join(folder, file), '');
  }
});
afterEach(() => rmSync(folder, { recursive: true }));

/** Returns the suggested completions, without their descriptions. */
async function completionsOf(...words: string[]): Promise<readonly string[]> {
  const { stdout } = await faultlineIn(folder, 'complete', '--', ...words);
  const lines = stdout.split('\n');
  expect(lines.at(-1)).toMatch(/^:[04]$/); // the directive says whether the shell should also complete file names
  return lines.slice(0, -1).map((line) => line.split('\t')[0]!);
}

describe('completions', () => {
  test('shell completion offers commands and options', async () => {
    expect(await completionsOf('')).toEqual(
      expect.arrayContaining(['run', 'check', 'explore', 'init', 'list']),
    );
    expect(await completionsOf('re')).toEqual(['replay', 'report', 'repeat']);
    expect(await completionsOf('run', 'plan.yaml', '--re')).toEqual(['--repeat', '--reporter']);
    expect(await completionsOf('run', '--jo')).toEqual(['--jobs']);
  });

  test('shell completion offers plan files, also in folders, but not installed or unrelated files', async () => {
    expect(await completionsOf('run', '')).toEqual(['plan.yaml', 'plans/a.yaml', 'plans/deep/b.yml']);
    expect(await completionsOf('validate', 'plan.yaml', 'plans/d')).toEqual(['plans/deep/b.yml']);
  });

  test('shell completion offers run folders newest first, and history files for `check`', async () => {
    const runs = [
      'results/exec-test/seed-3',
      'results/b/2026-01-02T000000Z-1',
      'results/a/2026-01-01T000000Z-1',
    ];
    expect(await completionsOf('replay', '')).toEqual(runs);
    expect(await completionsOf('why', '')).toEqual(runs);
    expect(await completionsOf('check', '')).toEqual([...runs, 'old.jsonl']);
  });

  test('shell completion offers the names of models, hosts and plan fields as arguments', async () => {
    expect(await completionsOf('check', 'old.jsonl', '--model', 'kv')).toEqual(['kv']);
    expect(await completionsOf('run', 'plan.yaml', '--host', '')).toEqual(HOST_NAMES);
    expect(await completionsOf('run', 'plan.yaml', '--set', 'system.bugs')).toContain(
      'system.bugs=[stale-read]',
    );
    expect(await completionsOf('run', 'plan.yaml', '--set', 'nemesis')).toContain(
      'nemesis.0.fault=partition',
    );
    expect(await completionsOf('list', 'mo')).toEqual(['models']);
    expect(await completionsOf('complete', '')).toEqual(['bash', 'zsh', 'fish', 'powershell']);
  });

  test(
    'shell completion offers a value after --option=, and a file if the option takes one',
    { tags: ['deep'] },
    async () => {
      expect(await completionsOf('run', 'plan.yaml', '--host=s')).toEqual(['sim', 'stdio', 'ssh']);
      expect(await completionsOf('check', '--out')).toEqual([]);
      const { stdout } = await execa(process.execPath, [cliPath, 'complete', '--', 'run', '--out', '']);
      expect(stdout).toBe(':0');
    },
  );

  test('shell completion offers options after a redirection, and a built-in name if no file matches', async () => {
    expect(await completionsOf('list', 'bugs', '>', 'notes.md', '--js')).toEqual(['--json']);
    expect(await completionsOf('run', 'raft-kv-c')).toEqual(['raft-kv-clock', 'raft-kv-crash']);
  });

  test('shell completion offers nothing for an unknown command or value', async () => {
    expect(await completionsOf('init', '')).toEqual([]);
    expect(await completionsOf('nonsense', '')).toEqual([]);
  });
});

/** Returns the completions that bash offers on Tab after each line of `typed`. Uses one shell for all lines. */
async function bashCompletionsOf(typed: readonly string[]): Promise<readonly string[]> {
  mkdirSync(join(folder, 'bin'));
  const shim = join(folder, 'bin', 'faultline');
  writeFileSync(shim, `#!/bin/sh\nexec "${process.execPath}" "${cliPath}" "$@"\n`);
  chmodSync(shim, 0o755);
  const ask = `
source <(faultline complete bash)
compopt() { :; }
spec=$(complete -p faultline); spec=\${spec#*-F }
for line in "$@"; do
    COMP_LINE=$line; COMP_POINT=\${#COMP_LINE}
    \${spec%% *} faultline
    printf '%s\\n' "\${COMPREPLY[*]}"
done`;
  const bash = await execa('bash', ['--norc', '-c', ask, 'bash', ...typed], {
    cwd: folder,
    env: { PATH: `${join(folder, 'bin')}${delimiter}${process.env['PATH']}` },
    reject: false,
  });
  expect(bash.stderr).toBe('');
  return bash.stdout.split('\n');
}

test(
  'the bash completion script works without executing typed text or writing files',
  { tags: ['deep'] },
  async () => {
    writeFileSync(join(folder, 'notes.md'), 'mine');
    const answers = await bashCompletionsOf([
      'faultline run plans/',
      'faultline run plan.yaml --host=s',
      'faultline list bugs > notes.md --js',
      'faultline run $(touch pwned) `touch pwned` ; touch pwned ; --pl',
      'faultline run plan.yaml --set system.bugs=[stale-read',
    ]);
    // After = and : bash replaces only the rest of the word.
    expect(answers).toEqual([
      'plans/a.yaml plans/deep/b.yml',
      'sim stdio ssh',
      '--json',
      '--plain',
      '[stale-read]',
    ]);
    expect(existsSync(join(folder, 'pwned'))).toBe(false);
    expect(readFileSync(join(folder, 'notes.md'), 'utf8')).toBe('mine');
  },
);

test.each(['bash', 'zsh', 'fish', 'powershell'])(
  'complete prints a completion script for %s',
  { tags: ['deep'] },
  async (shell) => {
    const { stdout } = await execa(process.execPath, [cliPath, 'complete', shell]);
    expect(stdout).toMatch(/faultline complete -- /);
  },
);
