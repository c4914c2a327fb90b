/**
 * Minifies the libraries in the bundle, to keep the package small. Each module keeps the comment that names it and its
 * top-level names, so that a stack trace still identifies the module and the function.
 */
import { minifySync } from 'rolldown/utils';

/** The bundler starts each module with a comment that holds its path, and ends a chunk with its exports. */
const BOUNDARY = /^(?=\/\/ (?:node_modules|dist|checkers)\/\S+$|export \{)/m;
const OPTIONS = { compress: false, mangle: { toplevel: false, keepNames: true } };

export const minifyLibraries = {
  name: 'minify-libraries',
  generateBundle(_, bundle) {
    for (const chunk of Object.values(bundle))
      if (chunk.type === 'chunk')
        chunk.code = chunk.code
          .split(BOUNDARY)
          .map((part) => {
            const path = /^\/\/ (\S+)\n/.exec(part)?.[1];
            return path?.startsWith('node_modules/') ? `// ${path}\n${minified(path, part)}\n` : part;
          })
          .join('');
  },
};

function minified(path, source) {
  const { code, errors } = minifySync('module.js', source, OPTIONS);
  if (errors.length > 0) throw new Error(`cannot minify ${path}: ${errors[0].message}`);
  return code;
}
