/** The built-in clients with `system.at`, TLS and a password, against servers that the test starts. */
import { execaSync } from 'execa';
import { existsSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test, vi } from 'vitest';
import { parse } from 'yaml';
import { sendOnce } from '../../../../systems/programs/kit/http.ts';
import { findCodeBlock } from '../../../../testing/installed/testing/blocks.ts';
import { findExecutable } from '../../../../platform/os/executables.ts';
import { TEST_SECRET, AttachedTestProject, POLL_OPTIONS } from './testing/site.ts';
import { freePort } from '../../../../testing/ports.ts';

const isInstalled = (name: string): boolean => findExecutable(name, process.env['PATH'] ?? '') !== undefined;
const POSTGRES_FOLDER = '/usr/lib/postgresql';

/** Runs the workload twice, so that the second run meets the data of the first. Then tries a wrong password. */
async function checkClient(
  site: AttachedTestProject,
  name: string,
  port: number,
  user: string,
  workload: string,
  refusal: RegExp,
) {
  const system = {
    name,
    at: { db: `127.0.0.1:${port}` },
    login: { user, password: '${SECRET}' },
    tls: { ca: 'cert.pem', name: 'db.test' },
  };
  for (const tls of [system.tls, { ca: 'cert.pem' }]) {
    const level = workload === 'list-append' && { isolation: 'read-committed' };
    const { exitCode, all } = await site.run(
      { ...system, tls },
      { workload: { name: workload, clients: 2, rate: '50/s', opTimeout: '5s' }, time: '2s', ...level },
    );
    expect(exitCode, all).toBe(0);
    expect(site.readRunFiles()).not.toContain(TEST_SECRET);
  }
  const quick = { ...system, ready: { port, within: '100ms' } };
  expect((await site.run(quick, {}, { SECRET: 'wrong' })).all).toMatch(refusal);
  expect((await site.run({ ...quick, tls: { ca: 'cert.pem', name: 'other.test' } })).all).toContain(
    'other.test',
  );
}

describe('built-in clients', { tags: ['deep'] }, () => {
  test.runIf(isInstalled('etcd'))('the built-in etcd client works against a running server', async () => {
    const site = new AttachedTestProject();
    const port = await freePort();
    const peer = `http://127.0.0.1:${await freePort()}`;
    const url = `https://127.0.0.1:${port}`;
    const flags = `--listen-client-urls ${url} --advertise-client-urls ${url} --listen-peer-urls ${peer} --cert-file cert.pem --key-file key.pem --bcrypt-cost 4`;
    await site.serve(port, ['etcd', ...flags.split(' ')]);
    const steps = {
      'user/add': { name: 'root', password: TEST_SECRET },
      'role/add': { name: 'root' },
      'user/grant': { user: 'root', role: 'root' },
      enable: {},
    };
    const address = { host: '127.0.0.1', port, tls: { ca: site.read('cert.pem') } };
    for (const [call, body] of Object.entries(steps)) {
      const request = { method: 'POST', path: `/v3/auth/${call}`, body: JSON.stringify(body) };
      await vi.waitUntil(
        async () => (await sendOnce(address, request, POLL_OPTIONS.timeout)).status === 200,
        POLL_OPTIONS,
      );
    }
    await checkClient(site, 'etcd', port, 'root', 'list-append', /authentication failed/);
  });

  test.runIf(isInstalled('redis-server'))(
    'the built-in Redis client works against a running server',
    async () => {
      const site = new AttachedTestProject();
      const port = await freePort();
      const flags = `--bind 127.0.0.1 --port 0 --tls-port ${port} --tls-cert-file cert.pem --tls-key-file key.pem --tls-auth-clients no --requirepass ${TEST_SECRET}`;
      await site.serve(port, ['redis-server', ...flags.split(' ')]);
      await checkClient(site, 'redis', port, 'default', 'bank', /WRONGPASS/);
    },
  );

  test.runIf(existsSync(POSTGRES_FOLDER))(
    'the built-in PostgreSQL client works against a running server, also with the documented plan',
    async () => {
      const site = new AttachedTestProject();
      const port = await freePort();
      const bin = join(POSTGRES_FOLDER, readdirSync(POSTGRES_FOLDER)[0]!, 'bin');
      writeFileSync(join(site.folder, 'password'), TEST_SECRET);
      const user = process.getuid?.() === 0 ? { uid: 65534, gid: 65534 } : {};
      if (user.uid !== undefined) execaSync('chown', ['-hR', '65534', site.folder]);
      execaSync(`${bin}/initdb`, '-D pg -U tester -A scram-sha-256 --pwfile password --no-sync'.split(' '), {
        cwd: site.folder,
        ...user,
      });
      execaSync(`${bin}/postgres`, '--single -D pg postgres'.split(' '), {
        cwd: site.folder,
        input: 'create database scratch',
        ...user,
      });
      writeFileSync(join(site.folder, 'pg/pg_hba.conf'), 'hostssl all all all scram-sha-256\n');
      const settings = [
        'ssl=on',
        'ssl_cert_file=../cert.pem',
        'ssl_key_file=../key.pem',
        'listen_addresses=127.0.0.1',
        `port=${port}`,
        'unix_socket_directories=',
      ];
      await site.serve(
        port,
        [`${bin}/postgres`, '-D', 'pg', ...settings.flatMap((one) => ['-c', one])],
        user,
      );
      await checkClient(site, 'postgres', port, 'tester', 'list-append', /password authentication failed/);

      writeFileSync(join(site.folder, 'ca.pem'), site.read('cert.pem'));
      const documented = findCodeBlock('docs/reference/machines.md', 'database: scratch');
      const { system, ...fields } = parse(documented.replace('db.example', `'127.0.0.1:${port}'`)) as {
        system: object;
      };
      const { exitCode, all } = await site.run(
        system,
        { ...fields, time: '2s' },
        { DB_PASSWORD: TEST_SECRET },
      );
      expect(exitCode, all).toBe(0);
    },
  );

  test.runIf(isInstalled('mariadbd'))(
    'the built-in MySQL client works against a running server',
    async () => {
      const site = new AttachedTestProject();
      const port = await freePort();
      const common = ['--no-defaults', '--user=root', `--datadir=${site.folder}/my`];
      execaSync('mariadb-install-db', [...common, '--skip-test-db']);
      writeFileSync(
        join(site.folder, 'init.sql'),
        `create user tester@'127.0.0.1' identified by '${TEST_SECRET}' require ssl;\ngrant all on *.* to tester@'127.0.0.1';\n`,
      );
      const files = Object.entries({
        'ssl-cert': 'cert.pem',
        'ssl-key': 'key.pem',
        'init-file': 'init.sql',
        socket: 'socket',
      });
      await site.serve(port, [
        'mariadbd',
        ...common,
        '--bind-address=127.0.0.1',
        '--skip-name-resolve',
        `--port=${port}`,
        ...files.map(([flag, file]) => `--${flag}=${site.folder}/${file}`),
      ]);
      await checkClient(site, 'mysql', port, 'tester', 'list-append', /Access denied/);
    },
  );
});
