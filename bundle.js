/**
 * The last build step: bundles each frequently started program into a few files, which `harness/built.ts` locates. Does
 * nothing if the compiler has changed no file since the last run.
 */
import { execFileSync } from 'node:child_process';
import { readFileSync, readdirSync, statSync, writeFileSync } from 'node:fs';
import { basename, dirname, join, relative, sep } from 'node:path';

const bundled = join(import.meta.dirname, 'dist', 'bundled');
const changed = (...path) =>
  statSync(join(import.meta.dirname, ...path), { throwIfNoEntry: false })?.mtimeMs ?? 0;
const compiled = Math.max(
  changed('dist', '.tsbuildinfo'),
  changed('checkers', 'porcupine', 'dist', '.tsbuildinfo'),
  changed('bundle.js'),
  changed('package-lock.json'),
);

/** Returns code for the URL of `file`, given code for the URL of a bundle. */
const urlOf = (file, base) =>
  `new URL(${JSON.stringify(relative(bundled, file).split(sep).join('/'))}, ${base}).href`;

/**
 * A plugin that keeps `import.meta.url` pointing at each module's compiled file, from which the module locates its data
 * files and worker threads.
 */
const inPlace = (base) => ({
  name: 'in-place',
  transform: (code, id) => code.replaceAll('import.meta.url', urlOf(id, base)),
});

/** The lazily imported modules that every `faultline check` needs. */
const IN_CHECK_SCRIPT = /[\\/]cli[\\/](?:options[\\/]interpretation-names|check[\\/]\w+)\.js$/;

/** Makes those imports static. Any other lazy import loads its bundle if there is one, and otherwise its module. */
const lazyImports = {
  name: 'lazy-imports',
  transform(code, id) {
    const imports = [];
    const body = code.replaceAll(/\bimport\(["'](\.[^"']+)["']\)/g, (_, path) => {
      const file = join(dirname(id), path);
      const name = `eager${imports.length}`;
      if (IN_CHECK_SCRIPT.test(file)) {
        imports.push(`import * as ${name} from '${path}';`);
        return `Promise.resolve(${name})`;
      }
      const hasBundle = Object.hasOwn(ENTRIES, basename(file, '.js'));
      return `importModule(${urlOf(hasBundle ? join(bundled, basename(file)) : file, 'scriptUrl')})`;
    });
    return [body, ...imports].join('\n');
  },
};

/** Bundles `faultline check` into one script and stores its bytecode, for `precompiled` in `harness/built.ts`. */
async function precompileCheck(build) {
  const { output } = await build({
    ...COMMON,
    input: 'dist/harness/cli/check/script.js',
    plugins: [lazyImports, inPlace('scriptUrl')],
    output: { format: 'cjs', codeSplitting: false, dynamicImportInCjs: false },
    write: false,
  });
  // Escape non-ASCII characters, because Node reads ASCII several times faster than UTF-8.
  const code = output[0].code.replaceAll(
    /[^\0-\x7f]/g,
    (char) => `\\u${char.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
  writeFileSync(
    join(bundled, 'check.script.js'),
    `(function (exports, require, scriptUrl, importModule) {'use strict';${code}\n})`,
  );
  const warmUp = join(import.meta.dirname, 'dist/harness/cli/check/warm-up.js');
  execFileSync(process.execPath, [warmUp], { stdio: ['ignore', 'ignore', 'inherit'] });
}

/** A plugin that collects the license of each package whose code is bundled. */
const licences = {
  name: 'licences',
  generateBundle() {
    const inPackage = /^.*[\\/]node_modules[\\/](?:@[^\\/]+[\\/])?[^\\/]+/;
    const folders = new Set([...this.getModuleIds()].flatMap((id) => inPackage.exec(id) ?? []));
    const texts = [...folders].sort().map((folder) => {
      const { name, version, license } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'));
      const file = readdirSync(folder).find((entry) => /^licen[cs]e/i.test(entry));
      const text = file === undefined ? license : readFileSync(join(folder, file), 'utf8').trim();
      return `${name} ${version}\n\n${text}\n`;
    });
    this.emitFile({ type: 'asset', fileName: 'LICENSES.txt', source: texts.join('\n---\n\n') });
  },
};

const ENTRIES = {
  start: 'dist/harness/cli/start.js',
  'node-main': 'dist/harness/hosts/process/node-main.js',
  'supervisor-main': 'dist/harness/hosts/os/supervisor-main.js',
  'proxy-worker': 'dist/harness/hosts/proxy/proxy-worker.js',
  'sandbox-main': 'dist/harness/runner/sandbox-main.js',
  'container-main': 'dist/harness/runner/container-main.js',
  'tracer-main': 'dist/harness/hosts/lockstep/tracer/tracer-main.js',
  'online-worker': 'dist/harness/judge/online-worker.js',
  'seed-worker': 'dist/harness/explore/seed-worker.js',
  'recorded-plan': 'dist/harness/judge/recorded-plan.js',
  // Tests and benchmarks start these programs. They are not published.
  'bench/sim': 'dist/bench/sim.js',
  'fixtures/stage': 'dist/harness/tui/dashboard/fixtures/stage.js',
  'testing/fingerprints': 'dist/harness/runner/testing/fingerprints.js',
};

const COMMON = {
  cwd: import.meta.dirname,
  platform: 'node',
  // Do not bundle optional packages, or packages that start threads from their own files.
  external: [
    'amqplib',
    'bullmq',
    'ioredis',
    'koffi',
    'mongodb',
    'mysql2',
    'mysql2/promise',
    'pg',
    'piscina',
    'react-devtools-core',
  ],
  logLevel: 'warn',
};

if (changed('dist', 'bundled', 'check.script.js') < compiled) {
  const { build } = await import('rolldown');
  await build({
    ...COMMON,
    input: ENTRIES,
    plugins: [inPlace('import.meta.url'), licences],
    output: { dir: bundled, format: 'esm', cleanDir: true, chunkFileNames: '[name]-[hash].js' },
  });
  await precompileCheck(build);
}
