import { once } from 'node:events';
import { createServer, type AddressInfo } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import type { ProgramEnv } from '../../../systems/program.ts';
import type { StatusFields } from './fields/probe-fields.ts';
import { parseStatus, fetchStatus } from './status.ts';

const NODES_BY_HOST: { readonly [host: string]: string } = {
  n1: 'n1',
  n10: 'n10',
  '10.9.0.1': 'n1',
  '10.9.0.10': 'n10',
};
const statusContext = {
  node: 'n1',
  leaderRole: 'Primary',
  plainRole: 'up',
  nodeAt: (host: string) => NODES_BY_HOST[host],
};
const leaderStatus = { role: 'Primary', leader: 'n1' };
const followerStatus = (leader: string | null) => ({ role: 'follower', leader });

test.each<[string, StatusFields, object]>([
  [
    '{"a":{"b":[{"state":"PRIMARY"}]},"t":"7"}',
    { role: 'a.b[0].state', term: 't' },
    { ...leaderStatus, term: 7 },
  ],
  ['{"x9":{"s":"Primary","t":3},"up":1}', { role: '*.s', term: '*.t' }, { ...leaderStatus, term: 3 }],
  ['{"C-x":{"s":"Backup"},"S-y":{"s":"Primary"}}', { role: 'S-*.s' }, leaderStatus],
  ['[{"s":"Primary","t":3},{"s":"Primary","t":4}]', { role: '*.s', term: '*.t' }, leaderStatus],
  ['[{"n":"n10","s":"Backup"},{"n":"n1","s":"Primary"}]', { role: '[n={node}].s' }, leaderStatus],
  ['{"raft.state":"Backup"}', { role: 'raft.state' }, { role: 'backup', leader: null }],
  ['{"s":1}', { role: 's', roles: { 1: 'Primary' } }, leaderStatus],
  ['{"s":false}', { role: 's' }, followerStatus(null)],
  ['{"IsLeader":true}', { leads: 'IsLeader' }, leaderStatus],
  ['{}', { leads: 'IsLeader' }, followerStatus(null)],
  ['{"l":"n1:9333.19333"}', { leads: 'l' }, leaderStatus],
  ['{"l":"n10:9333"}', { leads: 'l' }, followerStatus('n10')],
  ['{"l":"http://10.9.0.10:80/"}', { leads: 'l' }, followerStatus('n10')],
  ['{"l":"rabbit@n1"}', { leads: 'l' }, leaderStatus],
  ['{"l":""}', { leads: 'l' }, followerStatus(null)],
  ['{"l":"1","me":"2"}', { leads: 'l', id: 'me' }, followerStatus(null)],
  ['{"l":"2","me":2}', { leads: 'l', id: 'me' }, leaderStatus],
  ['Zxid: 5\r\nMode: observer\r\n', { match: 'Mode: (\\w+)' }, { role: 'observer', leader: null }],
  [
    'leader=n10 term=3',
    { match: 'leader=(?<leads>\\S+) term=(?<term>\\d+)' },
    { ...followerStatus('n10'), term: 3 },
  ],
  ['x 0\nis_leader 1\n', { match: '^is_leader 1$' }, leaderStatus],
  ['is_leader 0\n', { match: '^is_leader 1$' }, followerStatus(null)],
  ['anything', {}, { role: 'up', leader: null }],
])(
  "a node's role and leader are extracted from its status response %j by the field mapping %j",
  (answer, fields, expected) => {
    expect(parseStatus(answer, fields, statusContext)).toEqual(expected);
  },
);

test.each<[string, StatusFields, string]>([
  ['role: leader', { role: 'role' }, 'is not JSON'],
  ['{"state":"leader"}', { role: 'role' }, 'has no field role'],
  ['busy', { match: 'Mode: (\\w+)' }, 'does not match'],
])('the status response %j is reported as having no role, with the reason', (answer, fields, expected) => {
  expect(() => parseStatus(answer, fields, statusContext)).toThrow(expected);
});

test('a status probe reads from a server that sends a greeting and keeps the connection open', async () => {
  const server = createServer((socket) => {
    socket.on('error', () => undefined).write('welcome\n');
    socket.on('data', (line) => socket.write(String(line) === 'INFO\n' ? 'role:master\r\n' : 'what?\n'));
  }).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  const env = { nodes: ['n1'], reach: () => ({ host: '127.0.0.1', port }) } as unknown as ProgramEnv;
  const probed = {
    node: 'n1',
    env,
    runOn: () => Promise.resolve(''),
    templates: { folder: '/' },
    timeout: 30_000,
  };
  const status = await fetchStatus({ port, send: 'INFO', match: 'role:(\\w+)' }, probed, {
    leaderRole: 'master',
  });
  expect(status).toEqual({ role: 'master', leader: 'n1' });
});
