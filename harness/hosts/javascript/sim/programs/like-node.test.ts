/**
 * Starts the same command in Node.js or npm and in the simulator, and compares what it prints.
 *
 * @module-tag deep
 */
import { chmodSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { ATOMIC, ended, project, QUIET, storeWith } from '../testing/project.ts';

const SERVE = "setTimeout(() => process.env.IS_REAL || import('./server.mjs'), 0);";

async function expectSameOutput(command: string, files: Record<string, string>): Promise<void> {
  const { run, folder } = project({
    'server.mjs': storeWith(ATOMIC),
    'package.json': '{}',
    ...files,
    'main.js': `${files['main.js'] ?? ''}\n${SERVE}`,
  });
  chmodSync(join(folder, 'main.js'), 0o755);
  const [program, ...args] = command.split(' ');
  const env = { IS_REAL: '1', NODE_OPTIONS: undefined };
  const { stdout } = await execa(program === 'node' ? process.execPath : program!, args, {
    cwd: folder,
    env,
  });

  expect(await run(`system.command=${command}`, 'time=300ms')).toEqual(QUIET);
  expect(stdout).not.toBe('');
  expect(readFileSync(join(folder, 'results/latest/nodes/n1/output.log'), 'utf8').trimEnd()).toBe(stdout);
}

test('the members of `require` and `module`', () =>
  expectSameOutput('node main.js', {
    'main.js': `const Module = require('node:module');
      console.log(require.resolve.paths('a'), require.resolve.paths('./a'), require.resolve.paths('fs'), module.paths);
      console.log(['.js', '.json', '.node'].map((one) => typeof require.extensions[one]), Module._extensions === require.extensions);
      const first = require('./child.js'), file = require.resolve('./child.js');
      console.log(first, module.children.map(({ id }) => id), require.cache[file].exports === first, module instanceof Module);
      delete require.cache[file];
      console.log(file in require.cache, require('./child.js') === first, Object.keys(Module._cache).includes(file));
      require.cache[file] = { exports: 'a mock', loaded: true };
      module.paths.push(__dirname + '/vendor');
      console.log(require('./child.js'), require('extra'));`,
    'child.js': 'module.exports = [module.parent.filename, require.main === module.parent];',
    'vendor/extra.js': 'module.exports = 1;',
  }));

test('a launcher that compiles files in a hook, as ts-node does', () =>
  expectSameOutput('node main.js', {
    'main.js': `const { Module } = require('node:module');
      const plain = require.extensions['.js'];
      require.extensions['.txt'] = (module, file) => { module.exports = require('fs').readFileSync(file, 'utf8'); };
      for (const extension of ['.ts', '.js'])
        require.extensions[extension] = (module, file) => {
          const { _compile } = module;
          if (!file.includes('serve')) module._compile = (code) => _compile.call(module, code.replace('@@', '"compiled"'), file);
          plain(module, file);
        };
      Module._preloadModules(['./early']);
      process.argv[1] = __dirname + '/app';
      Module.runMain();`,
    'early.js': 'console.log(@@);',
    'app.ts': "console.log(@@, require.main === module, require('./note'), require('./data.json'));",
    'note.txt': 'a note',
    'data.json': '[1]',
  }));

test('`--import` loads the format of `import`, once', () =>
  expectSameOutput('node --import tracing main.js', {
    'main.js': "import('tracing');",
    'node_modules/tracing/package.json': '{ "exports": { "require": "./a.cjs", "import": "./a.mjs" } }',
    'node_modules/tracing/a.cjs': "console.log('required');",
    'node_modules/tracing/a.mjs': "console.log('imported');",
  }));

test('patches of `Module._load` and of `require`', () =>
  expectSameOutput('node main.js', {
    'main.js': `const Module = require('node:module'), { _load } = Module, { require: plain } = Module.prototype;
      Module._load = function (name, ...rest) { return name === 'mock' ? 'a mock' : _load.call(this, name, ...rest); };
      Module.prototype.require = function (name) { console.log(name, this.id === '.'); return plain.call(this, name); };
      globalThis.mark = 'own';
      console.log(require('./child.js'), require('./child.js') === require.cache[require.resolve('./child.js')].exports);
      Object.assign(Module, { _load }).prototype.require = plain;`,
    'child.js': "module.exports = [require('mock'), globalThis.mark, require('os') === require('node:os')];",
  }));

const HOOKS = `import { registerHooks } from 'node:module';
  const isOwn = (url) => /app|text|virtual/.test(url.split('/').at(-1));
  registerHooks({
    resolve(name, context, next) {
      if (name === 'virtual') return { url: new URL('virtual.mjs', import.meta.url).href, shortCircuit: true };
      return next(name.replace('~/', './app-'), context);
    },
    load(url, context, next) {
      if (url.endsWith('virtual.mjs')) return { format: 'module', source: 'export default await 7', shortCircuit: true };
      if (!url.endsWith('.txt')) return next(url, context);
      return { format: 'commonjs', source: 'module.exports = ' + JSON.stringify(String(next(url, { format: 'commonjs' }).source)) };
    },
  });
  export const second = registerHooks({
    load(url, context, next) {
      const loaded = next(url, context);
      if (isOwn(url)) console.log(url.split('/').at(-1), loaded.format);
      return /app-/.test(url) ? { ...loaded, source: String(loaded.source).replace('@@', 'changed') } : loaded;
    },
  });`;

test('the hooks of `registerHooks`', () =>
  expectSameOutput('node main.js', {
    'hooks.mjs': HOOKS,
    'start.mjs': `import { second } from './hooks.mjs';
      import early from './app-early.mjs';
      import { createRequire, registerHooks } from 'node:module';
      const require = createRequire(import.meta.url);
      console.log(early, (await import('~/late.mjs')).default, (await import('virtual')).default);
      console.log(require('~/plain.cjs'), require('./text.txt'), require('~/typed.cts'), require.resolve('~/plain.cjs'));
      second.deregister();
      console.log(require('~/last.cjs'), import.meta.resolve('~/late.mjs'));
      using rude = registerHooks({ resolve: () => ({ url: 'node:fs' }) });
      try { require('other') } catch ({ code }) { console.log(code) }`,
    'main.js': "import('./start.mjs').then(() => process.env.IS_REAL || import('./server.mjs')); return;",
    'app-early.mjs': "export default '@@';",
    'app-late.mjs': "import inner from '~/inner.mjs'; export default ['@@', inner];",
    'app-inner.mjs': "export default await '@@';",
    'app-plain.cjs': "module.exports = '@@';",
    'app-typed.cts': "module.exports = '@@' as string;",
    'app-last.cjs': "module.exports = '@@';",
    'text.txt': 'a note',
  }));

test('a hook of `--import` applies to the entry and its imports', () =>
  expectSameOutput('node --import ./hooks.mjs app-main.mjs', {
    'hooks.mjs': HOOKS.replace('if (isOwn(url))', 'if (false)'),
    'app-main.mjs': `import seven from 'virtual'; import inner from '~/inner.mjs'; console.log('@@', seven, inner); ${SERVE}`,
    'app-inner.mjs': "export default '@@';",
  }));

test('a hook gets the attributes of an import', () =>
  expectSameOutput('node --import ./hooks.mjs app.mjs', {
    'hooks.mjs': `import { registerHooks } from 'node:module';
      registerHooks({
        resolve(name, context, next) {
          const resolved = next(name, context), { as } = context.importAttributes ?? {};
          return as ? { ...resolved, importAttributes: { type: as } } : resolved;
        },
        load: (url, context, next) => url.endsWith('.txt')
          ? { format: 'module', source: 'export default ' + JSON.stringify(context.importAttributes), shortCircuit: true }
          : next(url, context),
      });`,
    'app.mjs': `import a from './a.txt' with { 'the size': '1', type: 'text' };
      import { b, c } from './typed.mts';
      import late from './late.cjs';
      const { default: d } = await import('./d' + '.txt', { with: { as: 'changed' } });
      console.log(JSON.stringify([a, b, (await c).default, d, (await late).default, (await import('./f.txt')).default])); ${SERVE}`,
    'typed.mts': `export { default as b } from './b.txt' with { type: 'again' }; export class Typed {}
      export const c: unknown = import('./c.txt', { with: { type: 'typed' } });`,
    'late.cjs': "module.exports = import('./e.txt', { with: { type: 'late' } });",
    ...Object.fromEntries([...'abcdef'].map((name) => [`${name}.txt`, ''])),
  }));

test('the frames of a stack name the files and lines that Node.js names', () =>
  expectSameOutput('node main.js', {
    'main.js': `globalThis.show = ({ stack }) => console.log(stack.match(/[^ (]*app-.*:\\d+(?=:)/g).join());
      require('./app-a.cjs'); require('./app-b.mjs'); require('./app-c.cts');`,
    'app-a.cjs': '\nshow(new Error());\n',
    'app-b.mjs': 'export {};\nshow(new Error());\n',
    'app-c.cts': '\nshow(new Error() as Error);\n',
  }));

test('the hooks of a loader of TypeScript are left out, and a virtual URL is refused', async () => {
  const { run } = project({
    'node_modules/tsx/api.mjs': `import { register, registerHooks } from 'node:module';
      register('./loader.mjs', import.meta.url);
      registerHooks({ load() { throw new Error('needs a thread'); } });`,
    'server.mjs': "import 'tsx/api.mjs'; await import('./typed.mts');",
    'typed.mts': `enum Kind { One }\n${storeWith(ATOMIC)}`,
    'virtual.mjs': `(await import('node:module')).registerHooks({ resolve: () => ({ url: 'virtual:a', shortCircuit: true }) });
      await import('a');`,
  });

  expect(await run()).toEqual(QUIET);
  expect(await run('system.command=node virtual.mjs')).toEqual(ended(254, /resolves to virtual:a/));
});

test('the flags for warnings, rejections and names', () =>
  expectSameOutput(
    'node --max-old-space-size-percentage=75 --heapsnapshot-near-heap-limit=1 --report-on-fatalerror --no-deprecation --disable-warning=A --unhandled-rejections=strict --dns-result-order=ipv6first main.js',
    {
      'main.js': `console.log(require('dns').getDefaultResultOrder(), process.noDeprecation);
        for (const event of ['warning', 'uncaughtException', 'unhandledRejection'])
          process.on(event, ({ message }) => console.log(event, message));
        process.emitWarning('old', 'DeprecationWarning');
        process.emitWarning('hidden', { code: 'A' });
        setImmediate(() => Promise.reject(new Error('no')));`,
    },
  ));

test.each([
  '--stack-trace-limit=3 --enable-source-maps --max-old-space-size=100 --max-semi-space-size=10 --use-openssl-ca',
  '--max-old-space-size-percentage=50 --max_semi_space_size=8 --use-system-ca',
])('a program can read the effects of `%s`', (flags) =>
  expectSameOutput(`node ${flags} main.js`, {
    'main.js': `const Module = require('node:module');
      const show = () => console.log(process.sourceMapsEnabled, Module.getSourceMapsSupport());
      show();
      process.setSourceMapsEnabled(!process.sourceMapsEnabled);
      show();
      Module.setSourceMapsSupport(true, { nodeModules: true });
      show();
      console.log(require('node:v8').getHeapStatistics().heap_size_limit, require('node:tls').getCACertificates().length);
      setImmediate(() => console.log(Error.stackTraceLimit));`,
  }),
);

test("a node's flags and settings do not reach another node", async () => {
  const { run, log } = project({
    'server.mjs': storeWith(
      ATOMIC,
      `console.log('seen', Error.stackTraceLimit, process.sourceMapsEnabled);
      process.getBuiltinModule('node:module').setSourceMapsSupport(true);`,
    ),
    'n1.env': 'NODE_OPTIONS=--stack-trace-limit=3',
    'n2.env': '',
  });

  await run('system.nodes=2', 'system.command=node --env-file={node}.env server.mjs', 'time=300ms');
  expect(log('n1')).toContain('seen 3 false');
  expect(log('n2')).toContain('seen 10 false');
});

const EARLY = { 'early.cjs': "console.log('early', process.env.NODE_OPTIONS);" };

test('NODE_OPTIONS of `--env-file`', () =>
  expectSameOutput('node --env-file=a.env main.js', { 'a.env': 'NODE_OPTIONS="-r ./early.cjs"', ...EARLY }));

test.each(['npm start -s', 'npx -q tool'])('the variables of `%s`', (command) =>
  expectSameOutput(command, {
    'main.js': `#!/usr/bin/env node
      const wanted = /^npm_(package_(config|engines|bin|name)|lifecycle_event|config_(my|local_prefix|node_options))/;
      const names = Object.keys(process.env).filter((name) => wanted.test(name) && !name.includes('faultline'));
      console.log(JSON.stringify(names.sort().map((name) => [name, process.env[name]])));`,
    'package.json': JSON.stringify({
      name: 'tool',
      bin: './main.js',
      engines: { node: '>=1' },
      config: { db: { files: ['a', 2], none: null, off: false } },
      scripts: { start: 'node main.js' },
    }),
    '.npmrc': 'my-key = 3 ; a comment\nnode-options="--require ./early.cjs"\noffline=true\ncache=./cache',
    ...EARLY,
  }),
);

test('a flag that the simulator lacks is refused, also in a file', async () => {
  const { run } = project({ 'server.mjs': storeWith(ATOMIC), 'a.env': 'NODE_OPTIONS=--title x' });

  expect(await run('system.command=node --env-file=a.env server.mjs')).toEqual(
    ended(254, /`--title` in NODE_OPTIONS/),
  );
  expect(await run('system.env={ NODE_OPTIONS: --title x }')).toEqual(
    ended(254, /`--title` in NODE_OPTIONS/),
  );
});

test.each([
  [
    "spawn('node', ['--enable-source-maps', process.cwd() + '/dist/main'], { shell: true })",
    /`node dist\/main.js`/,
  ],
  ["fork('dist/main.js', ['up'])", /`node dist\/main.js up`/],
  ["spawn('git', ['dist/main.js'])", /repeat; run the program unchanged/],
])('the refusal of %s names the next step', async (call, advice) => {
  const files = {
    'server.mjs': `import { fork, spawn } from 'node:child_process'; ${call};`,
    'dist/main.js': '',
  };

  expect(await project(files).run()).toEqual(ended(254, advice));
});

test('a stream opens its file through a patched `fs.open`', () =>
  expectSameOutput('node main.js', {
    'main.js': `const fs = require('node:fs'), { open } = fs;
      fs.open = (...args) => (console.log('open', args[1]), open(...args));
      const written = fs.createWriteStream('log', 'utf8').end('line', () => {
        const read = new fs.ReadStream('log').on('data', (data) => console.log(String(data), read.constructor === fs.ReadStream));
      });
      console.log(written.constructor === fs.WriteStream, written instanceof fs.WriteStream);`,
  }));

test('processors have been idle', () =>
  expectSameOutput('node main.js', {
    'main.js': `const idle = () => require('node:os').cpus().reduce((sum, { times }) => sum + times.idle, 0);
      console.log(idle() > 0);`,
  }));

test('finalizers run at the exit, unless they are unregistered', async () => {
  const { run, log } = project({
    'server.mjs': `const [kept, dropped] = [{ name: 'kept' }, { name: 'dropped' }];
      for (const one of [kept, dropped]) process.finalization.register(one, ({ name }, event) => console.log(name, event));
      process.finalization.unregister(dropped);`,
  });

  await run();
  expect(log()).toMatch(/^(?![^]*dropped)[^]*kept exit/);
});

test.each([
  ["test('a', { skip: true }, fail); test.it.skip('b', fail); test.beforeEach(fail);", QUIET],
  ["await describe('a', fail);", ended(254, /describe\(\) of node:test/)],
  ['before(fail);', ended(254, /before\(\) of node:test/)],
  ['test.run();', ended(254, /run\(\) of node:test/)],
])('a server may declare `%s`', async (code, expected) => {
  const top = `import test, { before, describe } from 'node:test'; const fail = () => process.exit(1); ${code}`;

  expect(await project({ 'server.mjs': storeWith(ATOMIC, top) }).run()).toEqual(expected);
});
