/** Hides the garbage collector from a node, and releases what Node.js would keep of a node that has ended. */
import { AsyncLocalStorage } from 'node:async_hooks';
import { currentNode } from '../guard.ts';
import { perNode } from './realm.ts';
import { replace, replaceWith } from './replace.ts';

export function replaceLifetimes(): void {
  // The language allows an engine never to collect an object.
  const targets = new WeakMap<object, unknown>();
  replaceWith(globalThis, 'WeakRef', {
    construct(target, args, newTarget) {
      const reference = Reflect.construct(target, args, newTarget) as object;
      if (currentNode() !== undefined) targets.set(reference, args[0]);
      return reference;
    },
  });

  // Before Node.js 24, every storage that is enabled slows down every promise of the thread.
  const users = new WeakMap<object, number>();
  const storagesOf = perNode(() => new WeakSet<object>());
  for (const name of ['run', 'enterWith'])
    replace(AsyncLocalStorage.prototype, name, (node, _, original, storage: AsyncLocalStorage<unknown>) => {
      if (storagesOf(node).has(storage)) return original();

      storagesOf(node).add(storage);
      users.set(storage, (users.get(storage) ?? 0) + 1);
      node.realm.onDispose(() => {
        users.set(storage, users.get(storage)! - 1);
        if (users.get(storage) === 0) storage.disable();
      });
      return original();
    });
}
