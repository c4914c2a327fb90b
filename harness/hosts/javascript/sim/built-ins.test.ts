import { execFileSync } from 'node:child_process';
import { isProxy } from 'node:util/types';
import { expect, test } from 'vitest';
import { OWNERS, treatmentsOf, type Treatment } from './built-ins.ts';
import { beforeBuiltIn, guardModule } from './globals/built-in-modules.ts';
import { replaceGlobals } from './globals/index.ts';
import { optionalBuiltIn } from './globals/replace.ts';
import { currentNode } from './guard.ts';
import { simulate } from './testing/simulate.ts';

/** Node.js can be built without Temporal, as conda-forge's is. */
const PRESENT_OWNERS = OWNERS.filter((owner) => 'Temporal' in globalThis || !owner.startsWith('Temporal'));
const GLOBAL_OWNERS = PRESENT_OWNERS.filter((owner) => !owner.startsWith('node:'));

/** A test runner adds globals and properties of `process`, so this runs in a new process. Instances have their members in prototypes. */
const WALK = String.raw`
const modules = module.constructor.builtinModules.map((name) => name.replace(/^(node:)?/, 'node:'));
const isConstant = (name, { value = {} }) => /^[A-Z][A-Z\d]*(_|$)/.test(name) && Object(value) !== value;
const namesOf = (object, isInstance) => object === Object.prototype ? [] : [
  ...Object.entries(Object.getOwnPropertyDescriptors(object)).filter((entry) => !isConstant(...entry)).map(([name]) => name),
  ...(isInstance ? namesOf(Object.getPrototypeOf(object), true) : []),
].filter((name) => !['length', 'name', 'prototype', 'constructor'].includes(name));
const found = {};
for (const owner of ${JSON.stringify(GLOBAL_OWNERS)}) found[owner] = namesOf(owner === 'crypto' ? require('crypto').webcrypto : eval(owner), /^(performance|crypto|navigator)$/.test(owner));
// The option -e adds these.
const isAdded = (name) => /^(node:|(exports|require|__filename|__dirname)$)/.test(name) || (modules.includes('node:' + name) && !/^(process|console|crypto)$/.test(name));
found.globalThis = found.globalThis.filter((name) => !isAdded(name));
for (const name of modules) found[name] = namesOf(require(name), false);
console.log(JSON.stringify(found));`;

test('every export of every built-in module, and every global, is on a list', () => {
  const printed = execFileSync(process.execPath, ['-e', `{ ${WALK} }`], { encoding: 'utf8', stdio: 'pipe' });
  const found = Object.entries(JSON.parse(printed) as Record<string, string[]>);

  expect(found.length).toBeGreaterThan(60);
  expect(
    found.flatMap(([owner, names]) =>
      names.filter((name) => treatmentsOf(owner)?.has(name) !== true).map((name) => `${name} of ${owner}`),
    ),
  ).toEqual([]);
});

/** Loading `node:domain`, which `node:repl` does too, would change the emitters of the other tests. */
function guardedFunctions(...treatments: Treatment[]): (readonly [name: string, value: () => unknown])[] {
  replaceGlobals();
  return PRESENT_OWNERS.filter((owner) => !/^node:(domain|repl|sys|_|punycode|test)/.test(owner)).flatMap(
    (owner) => {
      if (owner.startsWith('node:')) guardModule(owner.slice('node:'.length));
      const exports = owner.startsWith('node:')
        ? optionalBuiltIn(owner)
        : owner.split('.').reduce<object>((outer, name) => Reflect.get(outer, name) as object, globalThis);
      return [...treatmentsOf(owner)!]
        .filter(([name, treatment]) => treatments.includes(treatment) && name in exports)
        .map(([name]) => [`${name} of ${owner}`, Reflect.get(exports, name) as () => unknown] as const);
    },
  );
}

test('no function that the lists call replaced or refused is still the real one', () => {
  const real = guardedFunctions('replaced', 'refused').filter(([, value]) => !isProxy(value));

  expect(real.map(([name]) => name)).toEqual([]);
});

test('each refused function ends the run', async () => {
  for (const [name, refused] of guardedFunctions('refused').filter(([, value]) => isProxy(value))) {
    const call = (): unknown => (/^_?[A-Z]/.test(name) ? Reflect.construct(refused, []) : refused());
    await expect(simulate(call), name).rejects.toThrow(/which a simulation cannot repeat/);
  }
});

test('a module of a later Node.js is refused', async () => {
  await expect(simulate(() => beforeBuiltIn(currentNode()!, 'node:later'))).rejects.toThrow(
    'used node:later',
  );
});
