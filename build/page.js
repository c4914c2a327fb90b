/** Builds the script and the stylesheet that every page embeds, from `harness/views/page` and the chart library. */
import { readFileSync, readdirSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { DIST, ROOT } from './paths.js';

const COMPILED = join(DIST, 'harness/views/page');
const STYLES = join(ROOT, 'harness/views/page/styles');
const LIBRARY = join(ROOT, 'node_modules/uplot');
const SCRIPT = join(DIST, 'harness/views/html/page.min.js');
const STYLESHEET = join(DIST, 'harness/views/html/page.min.css');

const read = (file) => readFileSync(file, 'utf8');
const modified = (file) => statSync(file, { throwIfNoEntry: false })?.mtimeMs ?? 0;

/** Does nothing if no input has changed since the last run. */
export async function bundlePage() {
  const styles = [
    join(LIBRARY, 'dist/uPlot.min.css'),
    ...readdirSync(STYLES)
      .sort()
      .map((file) => join(STYLES, file)),
  ];
  const inputs = [...styles, join(COMPILED, '.tsbuildinfo'), import.meta.filename];
  if (inputs.every((file) => modified(file) <= modified(SCRIPT))) return;
  const { build } = await import('rolldown');
  const { output } = await build({
    input: join(COMPILED, 'main.js'),
    platform: 'browser',
    write: false,
    output: { minify: true },
  });
  const css = styles.map(read).join('\n');
  writeFileSync(STYLESHEET, css.replaceAll(/\/\*.*?\*\//gs, '').replaceAll(/\s+/g, ' '));
  // Pages are passed on without the package, so each carries the license. A browser would change carriage returns.
  const license = read(join(LIBRARY, 'LICENSE')).replaceAll('\r', '');
  writeFileSync(SCRIPT, `/*! uPlot\n${license}*/\n${output[0].code}`);
}
