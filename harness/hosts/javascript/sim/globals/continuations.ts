/**
 * Follows the promises of synchronous nodes. Such nodes have no turns (`turns.ts`), so a continuation runs after its event has ended,
 * where it would otherwise have the real files and clocks.
 */
import { promiseHooks } from 'node:v8';
import { currentNode, runAsHarness, switchToNode, type RunningNode } from '../guard.ts';
import { lendFiles } from '../loading.ts';

interface Owner {
  readonly node: RunningNode;
  /** A top level may do more than a handler, so its continuations get only the node's files. */
  readonly isTopLevel: boolean;
}

/** Undefined until a node has used a promise, because the hooks slow down all promises. */
let owners: WeakMap<Promise<unknown>, Owner> | undefined;
let runningOwner: Owner | undefined;

/** Returns a function that stops watching for new continuations. A promise that nothing awaits has none. */
export function watchForContinuations(): () => void {
  return promiseHooks.onInit((promise, parent) => {
    const node = currentNode();
    if (parent === undefined || node?.isAsynchronous !== false) return;

    (owners ??= runAsHarness(followOwners)).set(promise, { node, isTopLevel: node.isLoading });
    if (!node.isLoading) node.escapes.add('promise');
  }) as () => void;
}

function followOwners(): WeakMap<Promise<unknown>, Owner> {
  const known = new WeakMap<Promise<unknown>, Owner>();
  promiseHooks.createHook({
    init: (created) => void (runningOwner && known.set(created, runningOwner)),
    before(resumed) {
      runningOwner = known.get(resumed);
      if (runningOwner?.isTopLevel === true) lendFiles(runningOwner.node.files);
      else if (runningOwner !== undefined) switchToNode(runningOwner.node);
    },
    after() {
      if (runningOwner?.isTopLevel === true) lendFiles(undefined);
      else if (runningOwner !== undefined) switchToNode(undefined);
      runningOwner = undefined;
    },
  });
  return known;
}
