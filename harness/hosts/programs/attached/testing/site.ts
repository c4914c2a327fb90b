/** A folder with a certificate, in which a test starts servers of its own and runs the CLI against them. */
import { execa, execaSync } from 'execa';
import { once } from 'node:events';
import { mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { onTestFinished, vi } from 'vitest';

const CLI_PATH = fileURLToPath(new URL('../../../../../dist/harness/cli/main.js', import.meta.url));
export const TEST_SECRET = 's3cr3t-of-the-test';
export const POLL_OPTIONS = { timeout: 60_000 };

export async function untilListening(port: number): Promise<void> {
  await vi.waitFor(async () => {
    const socket = connect(port, '127.0.0.1');
    await once(socket, 'connect');
    socket.destroy();
  }, POLL_OPTIONS);
}

export class AttachedTestProject {
  readonly folder = mkdtempSync(join(tmpdir(), 'faultline-attached-'));

  constructor() {
    onTestFinished(() => rmSync(this.folder, { recursive: true, force: true, maxRetries: 5 }));
    // The SQL client libraries are loaded from the user's project.
    symlinkSync(
      fileURLToPath(new URL('../../../../../node_modules', import.meta.url)),
      join(this.folder, 'node_modules'),
    );
    const request =
      'req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout key.pem -out cert.pem -days 2';
    const names = ['-subj', '/O=test', '-addext', 'subjectAltName=IP:127.0.0.1,DNS:db.test'];
    execaSync('openssl', [...request.split(' '), ...names], { cwd: this.folder });
  }

  /** Starts a server that ends with the test, and waits until it listens on `port`. */
  async serve(
    port: number,
    [program = '', ...args]: readonly string[],
    options: { uid?: number; gid?: number } = {},
  ): Promise<void> {
    const server = execa(program, args, {
      cwd: this.folder,
      reject: false,
      stdio: 'ignore',
      killSignal: program.endsWith('postgres') ? 'SIGINT' : 'SIGKILL',
      ...options,
    });
    onTestFinished(async () => {
      server.kill();
      await server;
    });
    await untilListening(port);
  }

  faultline(args: readonly string[], env: object = {}) {
    return execa(process.execPath, [CLI_PATH, ...args], {
      cwd: this.folder,
      env: { SECRET: TEST_SECRET, ...env },
      stdin: 'ignore',
      reject: false,
      all: true,
    });
  }

  run(system: object, fields: object = {}, env: object = {}) {
    const workload = { name: 'kv', clients: 3, keys: 2, rate: '50/s', opTimeout: '5s' };
    writeFileSync(
      join(this.folder, 'plan.yaml'),
      JSON.stringify({ system, workload, time: '1s', require: { okOps: 1 }, ...fields }),
    );
    return this.faultline(['run', 'plan.yaml', '--out', 'out'], env);
  }

  read(file: string): string {
    return readFileSync(join(this.folder, file), 'utf8');
  }

  /** Returns the contents of all files of the latest run. */
  readRunFiles(): string {
    const files = readdirSync(join(this.folder, 'out/latest/'), { recursive: true, withFileTypes: true });
    return files
      .flatMap((file) => (file.isFile() ? readFileSync(join(file.parentPath, file.name), 'utf8') : []))
      .join('\n');
  }
}
