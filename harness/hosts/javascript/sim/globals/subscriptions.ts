/** Makes the callbacks that a node registers with Node.js itself hear only of that node, and end with it. */
import asyncHooks from 'node:async_hooks';
import diagnostics from 'node:diagnostics_channel';
import { promiseHooks } from 'node:v8';
import { currentNode, runAsHarness, type RunningNode } from '../guard.ts';
import { perNode } from './realm.ts';
import { replace } from './replace.ts';

type Callback = (...args: unknown[]) => unknown;

const filtersOf = perNode(() => new WeakMap<Callback, Callback>());

export function replaceSubscriptions(): void {
  // No object is seen to be collected, so `destroy` is left out.
  replace(asyncHooks, 'createHook', (node, [callbacks], original) => {
    const hook = original([
      ownHooks(node, callbacks, ['init', 'before', 'after', 'promiseResolve']),
    ]) as asyncHooks.AsyncHook;
    node.realm.onDispose(() => hook.disable());
    return hook;
  });
  replace(promiseHooks, 'createHook', (node, [callbacks], original) =>
    stoppedAtEnd(node, original([ownHooks(node, callbacks, ['init', 'before', 'after', 'settled'])])),
  );
  for (const name of ['onInit', 'onBefore', 'onAfter', 'onSettled'])
    replace(promiseHooks, name, (node, [callback], original) =>
      stoppedAtEnd(node, original([onlyIn(node, callback)])),
    );

  replaceChannels();

  for (const stream of [process.stdout, process.stderr])
    for (const name of ['on', 'addListener', 'prependListener'])
      replace(stream, name, (node, [event, listener], original) => {
        node.realm.onDispose(() => stream.removeListener(event, listener));
        return original();
      });
}

/** A channel gets another prototype while it has subscribers, and all subscriptions pass through that one. */
function replaceChannels(): void {
  const sample = diagnostics.channel(Symbol());
  const ignore = (): void => {};
  sample.subscribe(ignore);
  const prototype = Object.getPrototypeOf(sample) as object;
  sample.unsubscribe(ignore);

  replace(prototype, 'subscribe', (node, [callback], original, channel: diagnostics.Channel) => {
    node.realm.onDispose(() => runAsHarness(() => channel.unsubscribe(onlyIn(node, callback))));
    return original([onlyIn(node, callback)]);
  });
  replace(prototype, 'unsubscribe', (node, [callback], original) => original([onlyIn(node, callback)]));
  replace(prototype, 'bindStore', (node, [store, transform], original, channel: diagnostics.Channel) => {
    node.realm.onDispose(() => channel.unbindStore(store));
    return original([store, onlyIn(node, transform)]);
  });
}

/** Wraps a callback so that only `node` triggers it. The wrapper is cached for `unsubscribe`. Other values are left for Node.js to reject. */
function onlyIn(node: RunningNode, callback: Callback): Callback {
  if (typeof callback !== 'function') return callback;

  const filters = filtersOf(node);
  return filters.getOrInsertComputed(
    callback,
    () =>
      (...args) =>
        currentNode() === node ? callback(...args) : undefined,
  );
}

function ownHooks(node: RunningNode, callbacks: Record<string, Callback>, names: readonly string[]): object {
  return Object.fromEntries(names.map((name) => [name, onlyIn(node, callbacks[name]!)]));
}

function stoppedAtEnd(node: RunningNode, stop: unknown): unknown {
  node.realm.onDispose(stop as () => void);
  return stop;
}
