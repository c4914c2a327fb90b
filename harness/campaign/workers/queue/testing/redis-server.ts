/** Starts a private Redis server for a test, on a free loopback port. */
import { execa } from 'execa';
import { spawnSync } from 'node:child_process';
import { createInterface } from 'node:readline';
import { freePort } from '../../../../../testing/ports.ts';

export const hasRedis = spawnSync('redis-server', ['--version']).status === 0;
/** Suffix for the names of tests that need Redis. */
export const needsRedis = hasRedis
  ? 'on Redis'
  : 'left out: no redis-server here (apt-get install redis-server)';

export interface TestServer {
  readonly url: string;
  /** Stops the process, which leaves its connections open. */
  freeze(): void;
  end(): Promise<void>;
}

/** `folder` holds the server's files. The test must remove it. */
export async function startRedis(folder: string, ...settings: readonly string[]): Promise<TestServer> {
  const port = await freePort();
  const args = ['--port', String(port), '--bind', '127.0.0.1', '--dir', folder, '--save', '', ...settings];
  const server = execa('redis-server', args, { reject: false, stdin: 'ignore' });
  for await (const line of createInterface({ input: server.stdout }))
    if (line.includes('Ready to accept connections')) break;
  return {
    url: `redis://127.0.0.1:${port}`,
    freeze: () => void server.kill('SIGSTOP'),
    end: async () => {
      server.kill('SIGKILL');
      await server;
    },
  };
}
