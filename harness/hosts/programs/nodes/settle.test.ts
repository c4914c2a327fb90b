import { execa } from 'execa';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, onTestFinished, test } from 'vitest';

const CLI = fileURLToPath(new URL('../../../../dist/harness/cli/main.js', import.meta.url));

test.for(['settle', 'prepare'])(
  "a node's exit is reported even while the `%s` hook never returns",
  { tags: ['deep'] },
  async (hook) => {
    const cwd = mkdtempSync(join(tmpdir(), 'faultline-settle-'));
    onTestFinished(() => rmSync(cwd, { recursive: true }));
    writeFileSync(
      join(cwd, 'system.mjs'),
      `export const system = {
      name: 'exits', about: '', roles: ['leader'], leaderRole: 'leader', nodes: { default: 1, min: 1, max: 1 },
      operations: ['get', 'put', 'cas'], bugs: {}, options: {}, createClient() {},
      program: {
        needs: [], ports: [8080],
        command: () => ({ argv: ['sh', '-c', 'until [ -e begun ]; do sleep 0.05; done; echo "error: no such flag"; exit 2'] }),
        ${hook}: (env, runOn) => runOn('n1', { argv: ['touch', 'begun'] }).then(() => new Promise(() => {})),
      },
    };`,
    );
    writeFileSync(join(cwd, 'plan.yaml'), 'system: { name: ./system.mjs }\nworkload: { name: kv }\n');
    const { all } = await execa(process.execPath, [CLI, 'run', 'plan.yaml'], {
      cwd,
      reject: false,
      all: true,
    });
    expect(all).toMatch(/n1 failed to start: .*no such flag/s);
  },
);
