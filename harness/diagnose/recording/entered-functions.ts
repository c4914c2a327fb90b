/** The functions that a run entered: by the tracer's coverage for programs, and by V8's for a simulated system. */
import { readFileSync } from 'node:fs';
import { Session } from 'node:inspector/promises';
import { basename, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { formatPath } from '../../../platform/text/paths.ts';
import { codeFolder } from '../../../platform/node/built.ts';
import { compiledTextOf } from '../../../platform/node/modules/compile.ts';
import { isSystemPath } from '../../hosts/system-path.ts';
import { sourceFiles } from '../../../platform/node/modules/source-files.ts';
import type { EnteredFunction } from './recording.ts';
import type { RunCoverage } from '../../../tracer/index.ts';

/** The bundler starts each module with a comment that names it. */
const BUNDLED_MODULE_HEADER = /^\/\/ (\S+\.js)$/gm;

/** `system` is the name or the path of the system. */
export async function recordEnteredFunctions<Result>(
  system: string,
  work: () => Promise<Result>,
): Promise<{ readonly result: Result; readonly functions: readonly EnteredFunction[] }> {
  const session = new Session();
  session.connect();
  try {
    await session.post('Profiler.enable');
    await session.post('Profiler.startPreciseCoverage', { callCount: true });
    const result = await work();
    const { result: scripts } = await session.post('Profiler.takePreciseCoverage');
    const userFiles = isSystemPath(system) ? sourceFiles([system]) : undefined;
    const functions = scripts.flatMap(({ url, functions: all }) => {
      const path = url.startsWith('file:') ? fileURLToPath(url) : url;
      const isUsers = userFiles?.includes(path) ?? isProgramFile(path);
      if (!isUsers && (userFiles !== undefined || !path.startsWith('/'))) return [];
      const place = isUsers ? userFunctionLocator(path) : builtInFunctionLocator(path);
      return all.flatMap(({ functionName, ranges: [range] }) =>
        range === undefined || range.count === 0 || functionName.startsWith('_ts_')
          ? []
          : (place(functionName, range.startOffset) ?? []),
      );
    });
    return { result, functions };
  } finally {
    await session.post('Profiler.stopPreciseCoverage');
    session.disconnect();
  }
}

const isProgramFile = (path: string): boolean =>
  compiledTextOf(path) !== undefined && !path.split(sep).includes('node_modules');

type LocateFunction = (name: string, offset: number) => EnteredFunction | undefined;

function userFunctionLocator(path: string): LocateFunction {
  const text = compiledTextOf(path) ?? readFileSync(path, 'utf8');
  return (name, offset) => ({
    name: name || '(anonymous)',
    file: `${formatPath(path)}:${text.slice(0, offset).split('\n').length}`,
  });
}

/** Lines of compiled code would mislead, so only named functions count. */
function builtInFunctionLocator(path: string): LocateFunction {
  const modules = path.startsWith(codeFolder())
    ? [...readFileSync(path, 'utf8').matchAll(BUNDLED_MODULE_HEADER)]
    : [];
  return (name, offset) => {
    const module = modules.findLast(({ index }) => index <= offset)?.[1] ?? path;
    const file = /\bdist\/(systems\/(?!programs\/).*)\.js$/.exec(module)?.[1];
    return file === undefined || name === '' ? undefined : { name, file: `${file}.ts` };
  };
}

/** Returns the functions of traced programs: their own first, and then in order of time. */
export function enteredFunctions(coverage: RunCoverage | undefined): readonly EnteredFunction[] | undefined {
  return coverage
    ?.flatMap(({ path, functions }) => functions.map((func) => ({ ...func, file: basename(path) })))
    .sort((a, b) => Number(b.isOwn) - Number(a.isOwn) || a.time - b.time)
    .map(({ name, address, file, time, node }) => ({
      name: name ?? `0x${address.toString(16)}`,
      file,
      at: time,
      ...(node !== undefined && { node }),
    }));
}
