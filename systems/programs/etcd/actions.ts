/** The maintenance operations of etcd's manual, as actions for the `do` fault. */
import type { Json, NodeId } from '../../contract.ts';
import { ActionSkipped, type Action, type ProgramEnv } from '../../program.ts';
import { statusText } from '../kit/http.ts';
import { isAtLeast } from '../kit/version.ts';
import { definePerRunState } from '../kit/run-state.ts';
import { sendAdminRequest, hasAuth, sendAsRoot, USER } from './gateway.ts';
import { compactionRequest, toBase64, fieldOf, revisionOf } from './requests.ts';

const callAsRoot = (env: ProgramEnv, node: NodeId, name: string, body: Json = {}): Promise<Json> =>
  sendAdminRequest(env, node, { path: `/v3/${name}`, body });

/** The learner never starts. Its address is a socket file that does not exist, so members connect to nothing. */
const LEARNER_ADDRESS = { peerURLs: ['unix://learner:2380'], isLearner: true };

const grantCounter = definePerRunState(() => ({ count: 0 }));

/** Returns a handler for rejections that ignores errors whose message contains `text`. */
const ignoreErrorsContaining = (text: string) => (error: Error) => {
  if (!error.message.includes(text)) throw error;
};

async function fetchMembers(env: ProgramEnv, node: NodeId): Promise<readonly Json[]> {
  return fieldOf(await callAsRoot(env, node, 'cluster/member/list'), 'members') as readonly Json[];
}

const isLearner = (member: Json): boolean => fieldOf(member, 'isLearner') === true;

function compactAction(description: string, physical: boolean): Action {
  return {
    about: description,
    async run(env, node) {
      const revision = Number(revisionOf(await callAsRoot(env, node, 'maintenance/status')));
      await sendAdminRequest(env, node, compactionRequest(revision, physical)).catch(
        ignoreErrorsContaining('has been compacted'),
      );
      return { revision };
    },
  };
}

export const actions: { readonly [name: string]: Action } = {
  compact: compactAction(
    'discard the history before the current revision; the workload `watch` does this itself with `trim`',
    false,
  ),
  'compact-physically': compactAction('compact, and wait until the old versions are removed', true),
  defrag: {
    about: "rewrite the member's database file to release free space",
    run: async (env, node) => (await callAsRoot(env, node, 'maintenance/defragment'), null),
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
      const members = (await fetchMembers(env, node)).filter((member) => !isLearner(member));
      const next = members[(members.findIndex((one) => fieldOf(one, 'name') === node) + 1) % members.length];
      await callAsRoot(env, node, 'maintenance/transfer-leadership', { targetID: fieldOf(next, 'ID') });
      return { to: fieldOf(next, 'name') };
    },
  },
  'toggle-learner': {
    about: 'add a learner that never starts, or remove it again (3.4 and later)',
    changesMembers: true,
    async run(env, node) {
      // Older releases ignore `isLearner` and would add a voting member.
      if (!isAtLeast(env.versionOf?.(node), '3.4')) throw new ActionSkipped('this release has no learners');
      const learner = (await fetchMembers(env, node)).find(isLearner);
      try {
        if (learner === undefined) await callAsRoot(env, node, 'cluster/member/add', LEARNER_ADDRESS);
        else await callAsRoot(env, node, 'cluster/member/remove', { ID: fieldOf(learner, 'ID') });
      } catch (error) {
        // etcd refuses while a member has recently been unreachable. A lagging member may have an old member list.
        const isRefused = /unhealthy cluster|not enough started|exists|not found|too many learner/;
        throw isRefused.test(String(error)) ? new ActionSkipped((error as Error).message) : error;
      }
      return learner === undefined ? 'added' : 'removed';
    },
  },
  grant: {
    about: "add a permission to the clients' role, which changes the revision of the authentication store",
    changesMembers: false,
    async run(env, node) {
      if (!hasAuth())
        await callAsRoot(env, node, 'auth/role/add', { name: USER }).catch(
          ignoreErrorsContaining('already exists'),
        );
      const perm = { permType: 'READ', key: toBase64(`unused-${++grantCounter().count}`) };
      await callAsRoot(env, node, 'auth/role/grant', { name: USER, perm });
      return null;
    },
  },
};
