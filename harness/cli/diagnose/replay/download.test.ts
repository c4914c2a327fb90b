import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { isInstalled } from '../../../../tracer/client/holds/testing/compile.ts';
import { lockstepAvailability } from '../../../hosts/programs/lockstep/support.ts';
import { faultlineIn } from '../../testing/in-process.ts';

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
const SURROUNDINGS = 'cat ~/settings ~/.absent; mktemp; date';
const C_BUILD = 'cc -g -w -pthread main.c -o main';

interface Row {
  name: string;
  finding: string;
  command: string;
  files: Record<string, string>;
  build?: string;
}

const ROWS: Row[] = [
  {
    name: 'sh',
    finding: 'assertions',
    command: 'sh main',
    files: { main: `${SURROUNDINGS}; echo '${ASSERTION}' >$ANTITHESIS_SDK_LOCAL_OUTPUT` },
  },
  {
    name: 'cc',
    finding: 'stall',
    command: './main',
    build: C_BUILD,
    files: {
      'main.c': `#include <stdlib.h>\n#include <unistd.h>\nint main() { system("${SURROUNDINGS}"); pause(); }`,
    },
  },
  {
    name: 'python3',
    finding: 'exit',
    command: 'python3 main.py',
    files: {
      'main.py': `import os, tempfile, time\nprint(open(os.path.expanduser('~/settings')).read(), tempfile.mkdtemp(), time.time())\nexit(3)`,
    },
  },
  {
    name: 'node',
    finding: 'exit',
    command: 'node main.cjs',
    files: {
      'main.cjs': `const fs = require('fs'), os = require('os');\nconsole.log(fs.readFileSync(os.homedir() + '/settings'), fs.mkdtempSync(os.tmpdir() + '/'), new Date());\nprocess.exit(3)`,
    },
  },
  {
    name: 'go',
    finding: 'test',
    command: 'go test ./...',
    files: {
      'go.mod': 'module shop\ngo 1.20\n',
      'a_test.go': `package shop\nimport ("os"; "testing"; "time")\nfunc TestA(t *testing.T) { b, _ := os.ReadFile(os.Getenv("HOME") + "/settings"); t.Fatal(b, t.TempDir(), time.Now()) }`,
    },
  },
  {
    name: 'cargo',
    finding: 'test',
    command: 'cargo test --offline --lib',
    files: {
      'Cargo.toml': '[package]\nname = "shop"\nversion = "0.1.0"\nedition = "2021"\n[lib]\npath = "lib.rs"\n',
      'lib.rs': `#[test] fn a() { panic!("{:?}", (std::fs::read(std::env::var("HOME").unwrap() + "/settings"), std::env::temp_dir(), std::time::SystemTime::now())) }`,
    },
  },
];

describe.runIf(available)('results from CI', { tags: ['deep'] }, () => {
  test.for(ROWS)(
    'a finding of kind $finding with $name replays on another machine',
    async (row, { skip }) => {
      skip(!isInstalled(row.name));
      const root = realpathSync(mkdtempSync(join(tmpdir(), 'faultline-download-')));
      onTestFinished(() => {
        vi.unstubAllEnvs();
        rmSync(root, { recursive: true });
      });
      const shell = (script: string, cwd = root) =>
        execFileSync('sh', ['-ec', script], { cwd, encoding: 'utf8' }).trim();
      vi.stubEnv('RUSTUP_HOME', shell('echo "${RUSTUP_HOME:-$HOME/.rustup}"'));
      if (row.name === 'go') vi.stubEnv('GOCACHE', shell('go env GOCACHE'));

      function enterMachine(name: string, date: string): string {
        for (const folder of ['HOME', 'TMPDIR', 'XDG_CACHE_HOME', 'project']) {
          mkdirSync(join(root, name, folder), { recursive: true });
          if (folder !== 'project') vi.stubEnv(folder, join(root, name, folder));
        }
        vi.stubEnv('FAULTLINE_DATE', date);
        const project = join(root, name, 'project');
        for (const [file, text] of Object.entries(row.files)) writeFileSync(join(project, file), text);
        shell(`echo blue >~/settings; ${row.build ?? ':'}`, project);
        return project;
      }

      const recorded = await faultlineIn(
        enterMachine('ci', '2024-05-06'),
        'exec',
        '--json',
        '--',
        ...row.command.split(' '),
      );
      const { failures, findings } = JSON.parse(recorded.stdout);
      expect(findings[0].signature).toMatch(new RegExp(`^${row.finding}:`));
      expect(failures[0]).toMatchObject({
        reproduced: true,
        repeat: expect.stringContaining('--date 2024-05-06T'),
      });
      shell('mkdir download; cp -rL --no-preserve=all ci/project/results download; rm -rf ci');
      const laptop = enterMachine('a-longer-laptop', '2032-01-02');
      shell('echo mine >~/.absent');
      const seed = join(root, 'download', dirname(failures[0].output));
      expect((await faultlineIn(laptop, 'replay', seed)).stdout).toMatch(
        /seed 1 failed[^]*identical, byte for byte/,
      );
      expect(await faultlineIn(laptop, 'trace', seed, '--syscalls')).toMatchObject({ exitCode: 0 });
      if (row.name !== 'sh') return;
      shell('rm ~/settings');
      expect((await faultlineIn(laptop, 'replay', seed)).stdout).toContain(
        'HOME/settings, which is missing here',
      );
    },
  );
});
