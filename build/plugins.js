/** The bundler's options and plugins. */
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { BUNDLED, DIST, ROOT, relativePath } from './paths.js';

const { dependencies, optionalDependencies, peerDependencies } = JSON.parse(
  readFileSync(join(ROOT, 'package.json'), 'utf8'),
);
const installed = Object.keys({ ...dependencies, ...optionalDependencies, ...peerDependencies });

export const INPUT_OPTIONS = {
  cwd: ROOT,
  platform: 'node',
  // Every other imported package is bundled, and so belongs in `devDependencies`. Users install Vitest themselves.
  external: [...installed, 'vitest'],
  logLevel: 'warn',
  // A module that begins with an inlined constant would lose the marker that names it.
  optimization: { inlineConst: false },
};

/** Comments are a third of the code. The markers that name each module stay, for `harness/cli/place.ts`. */
export const OUTPUT_OPTIONS = { comments: { legal: true, annotation: false, jsdoc: false } };

const urlCode = (file) => `new URL(${JSON.stringify(relativePath(BUNDLED, file))}, import.meta.url).href`;
const pathCode = (file) => `process.getBuiltinModule('node:url').fileURLToPath(${urlCode(file)})`;

/**
 * Keeps `import.meta` pointing at each module's compiled file, from which the module locates data files and entry
 * points. The package does not contain that file.
 */
export const importMeta = {
  name: 'import-meta',
  transform: {
    filter: { code: 'import.meta' },
    handler: (code, id) =>
      code.replaceAll(/import\.meta\.(url|filename|dirname)\b/g, (_, member) =>
        member === 'url' ? urlCode(id) : pathCode(member === 'filename' ? id : dirname(id)),
      ),
  },
};

const TRACER_ENTRY = join(DIST, 'tracer/index.js');

/** Imports the tracer's modules directly. Through its entry, every command that needs one constant would load them all. */
export function directTracerImports() {
  const exported = readFileSync(TRACER_ENTRY, 'utf8').matchAll(
    /^export \{([^}]*)\} from ["']\.\/(.+)["'];$/gm,
  );
  const listed = (names) => names.split(',').flatMap((name) => name.trim() || []);
  const modules = new Map(
    [...exported].flatMap(([, names, file]) => listed(names).map((name) => [name, file])),
  );
  return {
    name: 'direct-tracer-imports',
    transform: {
      filter: { code: 'tracer/index.js' },
      handler: (code) =>
        code.replaceAll(/^import \{([^}]*)\} from ["'](.*\/tracer\/)index\.js["'];$/gm, (_, names, folder) =>
          listed(names)
            .map((name) => `import { ${name} } from '${folder}${modules.get(name.split(' ')[0])}';`)
            .join(' '),
        ),
    },
  };
}

/** Commander loads `node:child_process`, which takes several milliseconds, for a feature that no command uses. */
export const lazyChildProcess = {
  name: 'lazy-child-process',
  transform: {
    filter: { id: /node_modules[\\/]commander[\\/]lib[\\/]command\.js$/ },
    handler: (code) =>
      code
        .replace("import childProcess from 'node:child_process';", '')
        .replaceAll(/\bchildProcess\./g, "process.getBuiltinModule('node:child_process')."),
  },
};

/** Omits the development builds of React, and Ink's connection to the React developer tools. */
export const productionReact = {
  name: 'production-react',
  transform: {
    filter: {
      id: /node_modules[\\/](?:(?:react|react-reconciler|scheduler)[\\/][\w-]+|ink[\\/]build[\\/](?:reconciler|ink))\.js$/,
    },
    handler: (code) =>
      code
        .replace(/^if \(process\.env\.NODE_ENV === 'production'\) \{\n(.*)\n\} else \{\n.*\n\}/m, '$1')
        .replaceAll("process.env['DEV'] === 'true'", 'false'),
  },
};
