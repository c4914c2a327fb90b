/**
 * The last step of the build: programs that start often, each with its modules in a few files (`harness/built.ts`
 * finds them). Nothing is done where the compiler changed nothing since.
 */
import { readFileSync, readdirSync, statSync } from 'node:fs';
import { join, relative, sep } from 'node:path';

const bundled = join(import.meta.dirname, 'dist', 'bundled');
const changed = (...path) =>
  statSync(join(import.meta.dirname, ...path), { throwIfNoEntry: false })?.mtimeMs ?? 0;
const compiled = Math.max(
  changed('dist', '.tsbuildinfo'),
  changed('checkers', 'porcupine', 'dist', '.tsbuildinfo'),
  changed('bundle.js'),
  changed('package-lock.json'),
);

/** Modules find their files and threads from the place that they were compiled to. */
const inPlace = {
  name: 'in-place',
  transform(code, id) {
    const place = JSON.stringify(relative(bundled, id).split(sep).join('/'));
    return code.replaceAll('import.meta.url', `new URL(${place}, import.meta.url).href`);
  },
};

/** The licence of each package of which something is copied. */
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

if (changed('dist', 'bundled', 'start.js') < compiled) {
  const { build } = await import('rolldown');
  await build({
    input: {
      start: 'dist/harness/cli/start.js',
      'node-main': 'dist/harness/hosts/process/node-main.js',
      'supervisor-main': 'dist/harness/hosts/os/supervisor-main.js',
      'proxy-worker': 'dist/harness/hosts/proxy/proxy-worker.js',
      'watch-worker': 'dist/harness/judge/watch-worker.js',
      'seed-worker': 'dist/harness/explore/seed-worker.js',
      // Started by tests and benchmarks, and not in the package.
      'bench/sim': 'dist/bench/sim.js',
      'fixtures/stage': 'dist/harness/tui/dashboard/fixtures/stage.js',
      'testing/fingerprints': 'dist/harness/runner/testing/fingerprints.js',
    },
    cwd: import.meta.dirname,
    platform: 'node',
    // What may not be installed, and what starts threads from files of its own.
    external: [
      'amqplib',
      'bullmq',
      'ioredis',
      'mysql2',
      'mysql2/promise',
      'pg',
      'piscina',
      'react-devtools-core',
    ],
    plugins: [inPlace, licences],
    output: { dir: bundled, format: 'esm', cleanDir: true, chunkFileNames: '[name]-[hash].js' },
    logLevel: 'warn',
  });
}
