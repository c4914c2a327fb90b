import { expect, test } from 'vitest';
import type { Image } from '../../../hosts/programs/containers/images.ts';
import { assignNodeIdentities, buildServiceLaunchSpec } from './launches.ts';
import { projectFromConfig } from './project.ts';

const projectWithServices = (services: object, rest: object = {}) =>
  projectFromConfig({ name: 'shop', services, ...rest });

const IMAGE: Image = {
  name: 'db',
  id: 'sha256:1',
  root: '/images/1',
  config: {
    Env: ['PATH=/bin', 'OPTIONS=-Da=b', 'DEBUG=1'],
    Entrypoint: ['/entry'],
    Cmd: ['serve'],
    User: 'db',
    Volumes: { '/data/': {}, '/logs': {} },
    Healthcheck: { Test: ['CMD-SHELL', 'ping'], Timeout: 2e9 },
    StopSignal: '2',
  },
};
const buildTestLaunchSpec = (service: object, rest?: object) =>
  buildServiceLaunchSpec(projectWithServices({ db: service }, rest).services[0]!, IMAGE, {
    cache: ['cache-1', 'cache-2'],
  });

test('each ignored compose key is listed once, and services without replicas are omitted', () => {
  const { notes, services } = projectWithServices({
    a: { ports: [{ target: 80 }], restart: 'always', networks: { front: null }, labels: { a: 'b' } },
    b: { ports: [{ target: 81 }], restart: 'no', networks: { back: null }, privileged: false },
    c: { deploy: { replicas: 2, resources: { limits: { memory: '1' } }, placement: {} } },
    off: { scale: 0, privileged: true },
  });
  expect(notes).toEqual(['ignored in the compose file: deploy.resources, ports, the separation of networks']);
  expect(services.map(({ kind, replicas }) => [kind, replicas])).toEqual([
    ['a', 1],
    ['b', 1],
    ['c-service', 2],
  ]);
});

test.each([
  [{ network_mode: 'host' }, '`network_mode`'],
  [{ privileged: true }, '`privileged`'],
  [{ pid: 'host' }, '`pid`'],
  [{ some_future_key: 1 }, '`some_future_key`'],
  [{ sysctls: { 'vm.max_map_count': '1' } }, '`sysctls: vm.max_map_count`'],
  [
    { volumes: [{ type: 'bind', source: '/missing/docker.sock', target: '/s' }] },
    'the bind mount of /missing/docker.sock',
  ],
  [{ network_mode: 'service:other' }, '`network_mode`'],
  [{ ipc: 'host' }, '`ipc`'],
  [{ volumes: [{ type: 'bind', source: '/dev/sda', target: '/dev/random' }] }, 'the bind mount of /dev/sda'],
  [{ secrets: [{ source: 'key' }] }, '`secrets: key` (/missing/key does not exist)'],
])('the compose setting %j is rejected by name', (service, words) => {
  const rest = { secrets: { key: { file: '/missing/key' } } };
  expect(() => projectWithServices({ db: service }, rest)).toThrow(`service db: ${words}`);
});

test.each([
  [{ network_mode: 'none' }, 'network_mode'],
  [{ ipc: 'shareable', userns_mode: 'host' }, 'ipc, userns_mode'],
  [{ sysctls: { 'kernel.shmmax': '1' } }, 'kernel.shmmax'],
  [{ networks: { default: { ipv6_address: 'fd00::1' } } }, 'ipv6_address'],
  [{ volumes: [{ type: 'volume', source: 'old', target: '/s' }] }, 'replaced by new ones: old'],
])('the compose setting %j has no effect on a test, and is accepted with a note', (service, words) => {
  const rest = { volumes: { old: { external: true } } };
  expect(projectWithServices({ db: service }, rest).notes.join()).toContain(words);
  expect(buildTestLaunchSpec(service, rest).container.sysctls).toEqual({});
});

test('a compose service is run to completion first only if another service depends on its completion', () => {
  const depends_on = {
    init: { condition: 'service_completed_successfully' },
    db: { condition: 'service_healthy' },
  };
  const { services } = projectWithServices({ init: {}, db: {}, api: { depends_on } });
  expect(services.filter(({ isAwaited }) => isAwaited).map(({ name }) => name)).toEqual(['init']);
});

test.each([
  [{ command: null, entrypoint: null }, ['/entry', 'serve']],
  [{ command: ['check'] }, ['/entry', 'check']],
  [{ command: [] }, ['/entry']],
  [{ entrypoint: ['/other'] }, ['/other']],
  [{ entrypoint: [], command: ['check'] }, ['check']],
])('a compose service with %j runs the command %j', (service, argv) => {
  const { entrypoint, command } = buildTestLaunchSpec(service);
  expect([...entrypoint, ...command]).toEqual(argv);
});

test("a compose service's settings override those of its image", () => {
  expect(buildTestLaunchSpec({})).toMatchObject({
    container: { user: 'db', workingDir: '/' },
    health: { argv: ['/bin/sh', '-c', 'ping'], timeout: 2000 },
    stop: 'SIGINT',
  });
  const { container, health, stop } = buildTestLaunchSpec({
    environment: { 'cluster.name': 'a', DEBUG: null },
    volumes: [{ type: 'volume', source: 'store', target: '/data' }],
    healthcheck: { test: ['CMD', 'check'], timeout: '1m30s' },
    extra_hosts: ['old:10.0.0.1', 'new=[::1]'],
    links: ['cache:memo'],
    stop_signal: 'usr1',
  });
  expect(container.env).toEqual({ PATH: '/bin', OPTIONS: '-Da=b', 'cluster.name': 'a' });
  expect(container.mounts).toMatchObject([
    { name: 'store', target: '/data' },
    { name: undefined, target: '/logs' },
  ]);
  expect(container.hosts.map(({ name, target }) => `${name} ${target}`)).toEqual([
    'old 10.0.0.1',
    'new ::1',
    'memo cache-1',
    'memo cache-2',
  ]);
  expect([health, stop]).toEqual([{ argv: ['check'], timeout: 90_000 }, 'SIGUSR1']);
  expect(buildTestLaunchSpec({ healthcheck: { disable: true } }).health).toBeUndefined();
  expect(buildTestLaunchSpec({ healthcheck: { test: ['NONE'] } }).health).toBeUndefined();
});

test('a node from a compose file has the host names that Docker resolves, and a fixed address cannot be shared', () => {
  const networks = { back: { aliases: ['store'], ipv4_address: '172.20.0.5' } };
  const shop = projectWithServices(
    { 'db.main': { networks } },
    { networks: { back: { name: 'shop_back' } } },
  );
  const service = shop.services[0]!;
  expect(service.kind).toBe('db-main');
  const aliases = ['db.main', 'shop-db.main-1', 'store', 'db.main.shop_back', 'shop-db.main-1.shop_back'];
  expect(assignNodeIdentities(service, ['db-main'], shop)).toEqual([
    ['db-main', { address: '172.20.0.5', aliases }],
  ]);
  expect(() => assignNodeIdentities(service, ['a', 'b'], shop)).toThrow('cannot have 2 nodes');
});
