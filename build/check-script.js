/** Bundles `faultline check` into one script, because only a script can be loaded from a V8 code cache in Node.js 20. */
import { createHash } from 'node:crypto';
import { dirname, join } from 'node:path';
import { build } from 'rolldown';
import { minifyModules } from './minify.js';
import { DIST, relativePath } from './paths.js';
import { INPUT_OPTIONS, OUTPUT_OPTIONS, importMeta } from './plugins.js';

/** The lazily imported modules that every `faultline check` needs. */
const IN_SCRIPT = /[\\/]cli[\\/](?:options[\\/]interpretation-names|check[\\/][\w-]+)\.js$/;

/**
 * Returns the script, for `harness/precompiled.ts`, and the code of the module through which the script
 * imports everything that it does not contain.
 */
export async function bundleCheckScript() {
  const imported = new Set();
  const lazyImports = {
    name: 'lazy-imports',
    transform: {
      filter: { code: 'import(', id: { exclude: /node_modules/ } },
      handler(code, id) {
        const imports = [];
        const body = code.replaceAll(/\bimport\(["'](\.[^"']+)["']\)/g, (_, path) => {
          const file = join(dirname(id), path);
          if (!IN_SCRIPT.test(file)) {
            imported.add(file);
            return `importModule(${JSON.stringify(relativePath(DIST, file))})`;
          }
          const name = `eager${imports.length}`;
          imports.push(`import * as ${name} from '${path}';`);
          return `Promise.resolve(${name})`;
        });
        return [body, ...imports].join('\n');
      },
    },
  };
  const { output } = await build({
    ...INPUT_OPTIONS,
    input: 'dist/harness/cli/check/script.js',
    // The other bundles contain the same modules in readable form.
    plugins: [lazyImports, importMeta('scriptUrl'), minifyModules(() => true)],
    output: { ...OUTPUT_OPTIONS, format: 'cjs', codeSplitting: false, dynamicImportInCjs: false },
    write: false,
  });
  // Escape non-ASCII characters, because Node reads ASCII several times faster than UTF-8.
  const code = output[0].code.replaceAll(
    /[^\0-\x7f]/g,
    (char) => `\\u${char.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
  const digest = createHash('sha256').update(code).digest('hex');
  const loaders = [...imported]
    .sort()
    .map((file) => `${JSON.stringify(relativePath(DIST, file))}: () => import(${JSON.stringify(file)})`);
  return {
    script: `// ${digest}\n(function (exports, require, scriptUrl, importModule) {'use strict';${code}\n})`,
    imports: `export const modules = {\n${loaders.join(',\n')}\n};`,
  };
}
