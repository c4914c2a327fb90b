import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, onTestFinished, test } from 'vitest';
import { lockstepAvailability } from '../../../hosts/programs/lockstep/support.ts';

const { available } = await lockstepAvailability();
const CLI_PATH = join(import.meta.dirname, '../../../../dist/harness/cli/main.js');

/** The server is ready, and dies during the run. */
const SERVER_SOURCE = `
use IO::Socket::INET;
my $listener = IO::Socket::INET->new(LocalPort => 8080, Listen => 9);
sleep 1;
syscall(425, 1, 0) >= 0 or die "no ring: $!";`;
const PLAN = `
system:
  nodes: 1
  command: perl server.pl
  client: { http: 8080, get: { do: 'GET /{key}', ok: { 200: text } }, put: { do: 'PUT /{key}', body: '{value}', ok: 204 } }
host: lockstep
workload: { name: kv, clients: 1, rate: 5/s }
time: 3s`;

test.runIf(available)(
  'a node that dies after an unsupported system call makes the run unknown, and is not reported as a crash',
  { tags: ['deep'] },
  async () => {
    const cwd = mkdtempSync(join(tmpdir(), 'faultline-refused-'));
    onTestFinished(() => rmSync(cwd, { recursive: true }));
    writeFileSync(join(cwd, 'server.pl'), SERVER_SOURCE);
    writeFileSync(join(cwd, 'plan.yaml'), PLAN);
    await expect(
      promisify(execFile)(process.execPath, [CLI_PATH, 'run', 'plan.yaml', '--seed', '1'], { cwd }),
    ).rejects.toMatchObject({
      code: 2,
      stdout: expect.stringMatching(
        /UNKNOWN[^]*n1 \(perl, thread \d+\) failed after the tracer refused the system call io_uring_setup/,
      ),
    });
  },
);
