/** Releases that show their status only to a user, or only to root, and compact only for root. */
import { expect, test } from 'vitest';
import type { ProgramEnv } from '../../program.ts';
import { clientFor, envWithPorts, httpResponse, invokeAndWait, mockServer } from '../testing/mock.ts';
import { system } from './index.ts';

const fakeRunOnNode = async (): Promise<string> => '';
const refusal = (message: string): string =>
  httpResponse(403, JSON.stringify({ message: `etcdserver: ${message}` }));

/** A token is the user's name and the number of restarts. */
async function member() {
  const state = { restarts: 0, logins: 0, isEnabled: false };
  const { port } = await mockServer((text, socket) => {
    const answer = (body: object) =>
      socket.write(httpResponse(200, JSON.stringify({ header: { member_id: '11' }, ...body })));
    const [, user, restarts] = /authorization: (\w+)\.(\d+)/.exec(text) ?? [];
    if (text.includes('/metrics'))
      socket.write(httpResponse(200, 'etcd_server_has_leader 1\netcd_server_is_leader 1\n'));
    else if (text.includes('/auth/authenticate')) {
      state.logins++;
      answer({ token: `${/"name":"(\w+)"/.exec(text)![1]}.${state.restarts}` });
    } else if (text.includes('/auth/')) answer({});
    else if (user === undefined) socket.write(refusal('user name is empty'));
    else if (Number(restarts) < state.restarts) socket.write(refusal('invalid auth token'));
    else if (user !== 'root') socket.write(refusal('permission denied'));
    else answer({ leader: '11', raftTerm: '3' });
  });
  return { env: envWithPorts(port), state };
}

test('with `auth`, the status is read as root, with one login for each start of the etcd member', async () => {
  const { env, state } = await member();
  await system.program.prepare!(env, fakeRunOnNode, { auth: true });
  const loginsBefore = state.logins;
  for (const restarts of [0, 0, 1, 1]) {
    state.restarts = restarts;
    expect(await system.program.status!(env, 'n1', fakeRunOnNode)).toMatchObject({ role: 'leader', term: 3 });
  }
  expect(state.logins - loginsBefore).toBe(2);
});

test('with `auth`, a compaction request is sent as root', async () => {
  const { env } = await member();
  await system.program.prepare!(env, fakeRunOnNode, { auth: true });
  const trim = { f: 'trim', value: 5, object: 'stream' };
  expect((await invokeAndWait(clientFor(system, env, { auth: true }), trim)).type).toBe('ok');
});

test("if the plan's etcd user may not read the status, a member's role is read from its metrics", async () => {
  const { env } = await member();
  const asTester: ProgramEnv = {
    ...env,
    reach: (node, port) => ({ ...env.reach(node, port), login: { user: 'tester', password: 'x' } }),
  };
  expect(await system.program.status!(asTester, 'n1', fakeRunOnNode)).toEqual({
    role: 'leader',
    leader: 'n1',
  });
});
