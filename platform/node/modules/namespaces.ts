/** Gives the exports of a module the form in which translated code imports them, which it recognizes by `__esModule`. */
import { createRequire } from 'node:module';
import { isAbsolute } from 'node:path';
import { pathToFileURL } from 'node:url';

export type Exports = { readonly [name: string]: unknown };

export const urlOf = (target: string): string => (isAbsolute(target) ? pathToFileURL(target).href : target);

export async function importNatively(target: string): Promise<Exports> {
  if (/\.(json|node)$/.test(target)) return commonJsNamespace(createRequire(import.meta.url)(target));
  const namespace = (await import(urlOf(target))) as Exports;

  return new Proxy(namespace, {
    get(_, name: string) {
      if (name === '__esModule') return true;
      if (name in namespace || name === 'then') return namespace[name];
      // Node.js does not detect every export of a CommonJS module, but TypeScript lets a file import them all by name.
      return (namespace['default'] as Exports | undefined)?.[name];
    },
  });
}

/** As in Node.js, the default export is `module.exports`, even if that has `__esModule`. */
export function commonJsNamespace(exports: unknown): Exports {
  const members = Object(exports) as Exports;
  const namespace = Object.create(members, {
    __esModule: { value: true },
    default: { value: exports, enumerable: true },
    then: { value: undefined },
  }) as Exports;

  for (const name of Object.keys(members))
    if (!Object.hasOwn(namespace, name))
      Object.defineProperty(namespace, name, { get: () => members[name], enumerable: true });
  return namespace;
}

/** Without `esModuleInterop`, `import * as` gives `module.exports` itself, which may be a function or a class. */
export function callableNamespace(exports: object): Exports {
  const added: Exports = { __esModule: true, default: exports, then: undefined };
  return new Proxy(exports, {
    get: (_, name: string): unknown =>
      Object.hasOwn(added, name) ? added[name] : Reflect.get(exports, name),
  }) as Exports;
}

/** Fixes the named exports of a built-in module at their present values. As in Node.js, a later patch changes only the default export. */
export function fixExports(namespace: Exports, exports: object): void {
  for (const name of Object.keys(exports)) {
    const descriptor = Object.getOwnPropertyDescriptor(exports, name)!;
    if ('value' in descriptor && name !== 'default')
      Object.defineProperty(namespace, name, {
        value: Reflect.get(exports, name),
        enumerable: true,
        configurable: true,
      });
  }
}

/**
 * Makes the use of a missing export an error, instead of `undefined`. Unless the module `isComplete`, the error waits for that use,
 * because a module in a cycle, or one in CommonJS, may still add the name.
 */
export function withCheckedNames(
  namespace: Exports,
  names: readonly string[],
  isComplete: boolean,
  describe: (name: string) => string,
): Exports {
  const isMissing = (name: string): boolean => !(name in namespace) && namespace[name] === undefined;
  const missing = names.filter(isMissing);
  if (missing.length === 0) return namespace;
  if (isComplete) throw new SyntaxError(describe(missing[0]!));

  return new Proxy(namespace, {
    get(_, name: string) {
      if (missing.includes(name) && isMissing(name)) throw new ReferenceError(describe(name));
      return namespace[name];
    },
  });
}
