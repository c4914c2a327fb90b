/** Runs an action of a system whose nodes implement the node contract. */
import { NothingToDo } from '../../nemesis/host.ts';
import type { ClientEnv, Json, NodeId, System } from '../../systems/contract.ts';

/** `onEnd` is called as soon as the action finishes, before code awaiting the result continues. */
export function runAction(
  { actions }: Pick<System, 'actions'>,
  name: string,
  env: ClientEnv,
  node: NodeId,
  onEnd: () => void = () => undefined,
): Promise<Json> {
  return new Promise((resolve, reject) => {
    const action = actions?.[name];
    if (action === undefined) throw new Error(`this system has no action ${JSON.stringify(name)}`);
    action.run(env, node, (ended) => {
      onEnd();
      if ('error' in ended) reject(new Error(ended.error));
      else if ('idle' in ended) reject(new NothingToDo(ended.idle));
      else resolve(ended.answer);
    });
  });
}
