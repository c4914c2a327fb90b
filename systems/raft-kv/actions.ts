/** Actions for the `do` fault: add or remove a cluster member by sending a request to the leader. */
import type { ClientEnv, NodeAction, NodeId } from '../contract.ts';
import { isObject } from '../../history/json.ts';

/** Timeouts in ms: for a single request, and for the whole search for the leader. */
const REQUEST_TIMEOUT_MS = 500;
const TIMEOUT_MS = 2000;
/** Delay in ms before a retry, while an election or another membership change is in progress. */
const RETRY_DELAY_MS = 20;

export const actions: { readonly [name: string]: NodeAction } = {
  'add-member': {
    about: 'add the node to the cluster (requires the option `members`)',
    run: membershipAction(true),
  },
  'remove-member': { about: 'remove the node from the cluster', run: membershipAction(false) },
};

function membershipAction(isMember: boolean): NodeAction['run'] {
  return (env, node, done) => {
    const deadline = env.now() + TIMEOUT_MS;
    const ask = (contactedNode: NodeId): void => {
      env.request(contactedNode, { f: 'members', node, isMember }, REQUEST_TIMEOUT_MS, (answer) => {
        const { ok, refused, why, leader } =
          answer.kind === 'reply' && isObject(answer.body) ? answer.body : {};
        if (ok !== undefined) return done({ answer: isMember ? 'added' : 'removed' });
        if (refused === 'no-change') return done({ idle: String(why) });
        if (refused === 'bad-request') return done({ error: String(why) });
        if (env.now() >= deadline) return done({ idle: 'no leader completed the change in time' });
        const next =
          refused === 'later'
            ? contactedNode
            : typeof leader === 'string'
              ? leader
              : nextNode(env, contactedNode);
        env.after(RETRY_DELAY_MS, () => ask(next));
      });
    };
    ask(env.nodes[0]!);
  };
}

function nextNode({ nodes }: ClientEnv, node: NodeId): NodeId {
  return nodes[(nodes.indexOf(node) + 1) % nodes.length]!;
}
