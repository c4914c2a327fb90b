/** The maintenance operations of etcd's manual, as actions for the `do` fault. */
import type { Json, NodeId } from '../../contract.ts';
import type { Action, ProgramEnv } from '../../program.ts';
import { statusText } from '../kit/http.ts';
import { administer, hasAuth, sendAsRoot, USER } from './gateway.ts';
import { compaction, encoded, fieldOf, revisionOf } from './requests.ts';

const call = (env: ProgramEnv, node: NodeId, name: string, body: Json = {}): Promise<Json> =>
  administer(env, node, { path: `/v3/${name}`, body });

let grants = 0;

export const actions: { readonly [name: string]: Action } = {
  compact: {
    about:
      'discard the history before the current revision; the workload `watch` does this itself with `trim`',
    async run(env, node) {
      const revision = Number(revisionOf(await call(env, node, 'maintenance/status')));
      await administer(env, node, compaction(revision)).catch((error: Error) => {
        if (!error.message.includes('has been compacted')) throw error;
      });
      return { revision };
    },
  },
  defrag: {
    about: "rewrite the member's database file to release free space",
    run: async (env, node) => (await call(env, node, 'maintenance/defragment'), null),
  },
  snapshot: {
    about: "download a backup of the member's database",
    async run(env, node) {
      const response = await sendAsRoot(env, node, { path: '/v3/maintenance/snapshot', body: {} });
      if (response.status !== 200) throw new Error(statusText(response));
      return null;
    },
  },
  'move-leader': {
    about: 'make the leader hand over to the next member',
    async run(env, node) {
      const members = fieldOf(await call(env, node, 'cluster/member/list'), 'members') as readonly Json[];
      const next = members[(members.findIndex((one) => fieldOf(one, 'name') === node) + 1) % members.length];
      await call(env, node, 'maintenance/transfer-leadership', { targetID: fieldOf(next, 'ID') });
      return { to: fieldOf(next, 'name') };
    },
  },
  grant: {
    about: "add a permission to the clients' role; needs the option `auth`",
    async run(env, node) {
      if (!hasAuth()) throw new Error('authentication is off; set the option `auth`');
      const perm = { permType: 'READ', key: encoded(`unused-${++grants}`) };
      await call(env, node, 'auth/role/grant', { name: USER, perm });
      return null;
    },
  },
};
