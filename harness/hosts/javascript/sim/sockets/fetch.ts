/**
 * Gives each node its own `fetch` and `WebSocket`. Node.js implements them with the library undici, which keeps connections, timers and
 * random bytes in module variables. So each node that uses them evaluates the source of that library, as this Node.js contains it.
 */
import { compileFunction } from 'node:vm';
import { binding } from '../../net-internals.ts';
import { PLAIN_ADVICE } from '../globals/outside.ts';
import { perNode, routeGlobal } from '../globals/realm.ts';
import { replace } from '../globals/replace.ts';
import { assertAsynchronous } from '../globals/timers.ts';
import { refuse, runAsHarness } from '../guard.ts';
import { refuseLayout } from './layout.ts';
import { addressOf } from './names.ts';

type Undici = { readonly fetch?: (...args: unknown[]) => Promise<unknown>; readonly [name: string]: unknown };

const MODULE = 'internal/deps/undici/undici';
const CLASSES = [
  'Request',
  'Response',
  'Headers',
  'FormData',
  'WebSocket',
  'EventSource',
  'MessageEvent',
  'CloseEvent',
  'ErrorEvent',
];

let evaluate: ReturnType<typeof compileFunction> | undefined;

const undiciOf = perNode(({ realm }): Undici => {
  evaluate ??= compileFunction(
    binding<Record<string, string>>('natives')?.[MODULE] ?? refuseLayout('fetch()'),
    ['module', 'exports', 'require', 'globalThis'],
    { filename: `node:${MODULE}` },
  );

  const module: { exports: Undici } = { exports: {} };
  const require = (name: string): unknown =>
    runAsHarness(() => process.getBuiltinModule(name)) ?? refuseLayout('fetch()');
  evaluate(module, module.exports, require, realm.global);
  return module.exports.fetch === undefined ? refuseLayout('fetch()') : module.exports;
});

export function replaceFetch(): void {
  replace(globalThis, 'fetch', (node, args) => {
    assertAsynchronous(node, 'fetch()');
    // The socket would be refused too, but in a later event, whose stack lacks the user's line.
    const url = URL.parse(String(args[0]?.url ?? args[0]));
    if (url?.protocol === 'https:') {
      const place = addressOf(node, url.hostname) === undefined ? ', a host outside the simulation' : '';
      refuse(`TLS to ${url.hostname}${place}`, PLAIN_ADVICE);
    }
    const call = new Error();
    return undiciOf(node).fetch!(...args).catch((error: unknown) => {
      addCallers(error, call);
      throw error;
    });
  });
  for (const name of CLASSES) if (name in globalThis) routeGlobal(name, (node) => undiciOf(node)[name]);
}

/** The stack of a failed `fetch` has the program's lines only if it is awaited. Otherwise the crash would name none. */
function addCallers(error: unknown, call: Error): void {
  const { stack } = Object(error) as { readonly stack?: unknown };
  if (typeof stack !== 'string' || stack.includes('\n    at async ')) return;
  Reflect.set(error as object, 'stack', stack + String(call.stack).replace(/^.*/, ''));
}
