/**
 * Records which code of a simulated system's own files runs in this thread. The result has the form of a program's coverage,
 * with a file for a binary, and with a block for each function and each statement.
 * Counting statements slows down every seed, so unless the plan asks for coverage, V8 only reports each function once.
 */
import { readFileSync } from 'node:fs';
import type { Profiler } from 'node:inspector';
import { Session } from 'node:inspector/promises';
import { relative, sep } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { AnyNode, Program } from 'acorn';
import type { convert as Convert } from 'ast-v8-to-istanbul';
import { compiledTextOf } from '../../../platform/node/modules/compile.ts';
import { packageFolderOf } from '../../../platform/node/modules/packages.ts';
import { packCodeMap } from '../../../tracer/index.ts';
import type { Plan } from '../../plan/index.ts';
import { loadPlanSystem } from '../../plan/system/system-of.ts';
import { watchOwnFiles } from '../../run/plan/source/own-files.ts';
import type { SavedCode } from '../../store/coverage/reached-code.ts';

type FileCoverage = Awaited<ReturnType<typeof Convert>>[string];
type Position = FileCoverage['statementMap'][string]['start'];

/** Matches the text before a function that takes its name from a variable or a property. */
const ASSIGNED_NAME = /([\w$#]+)\s*[:=]\s*$/;
/** How the statements begin that the loader adds to a module. */
const LOADER_STATEMENTS = ['Object.defineProperty(exports,', "if (typeof exports.default === 'function'"];
const MAX_SOURCE_LENGTH = 300_000;
const MAX_MEAN_LINE_LENGTH = 500;

export class SourceCoverage {
  readonly #session = new Session();
  readonly #ownFiles: () => readonly string[];
  readonly #programs = new Map<string, Program>();

  /** The scripts that the loader has compiled for those files. */
  readonly #scriptIds = new Set<string>();
  /** The blocks of each file that this thread has not run. */
  readonly #unentered = new Map<string, Set<number>>();
  readonly #hasStatements: boolean;

  private constructor(ownFiles: () => readonly string[], hasStatements: boolean) {
    this.#hasStatements = hasStatements;
    this.#ownFiles = ownFiles;
  }

  /** Must precede the first use of the system, because V8 counts blocks only in code that it compiles afterwards. */
  static async start(plan: Plan): Promise<SourceCoverage> {
    const hasStatements = plan.explore?.coverage === true;
    const coverage = new SourceCoverage(await watchOwnFiles(plan), hasStatements);
    const session = coverage.#session;
    session.connect();
    await session.post('Profiler.enable');
    await session.post('Profiler.startPreciseCoverage', {
      callCount: hasStatements,
      detailed: hasStatements,
    });

    // Loading runs the nodes with default options, which is not part of any seed.
    await loadPlanSystem(plan.system);
    await session.post('Profiler.takePreciseCoverage');
    return coverage;
  }

  /** Returns what has run since the previous call. A file has its map the first time. */
  async take(): Promise<SavedCode> {
    const own = this.#ownFiles();
    if (!this.#hasStatements && own.every((file) => this.#unentered.get(file)?.size === 0)) return [];

    const { result: scripts } = await this.#session.post('Profiler.takePreciseCoverage');
    const files: SavedCode = [];
    for (const file of own) {
      const code = compiledTextOf(file);
      if (!this.#unentered.has(file)) this.#unentered.set(file, new Set());
      if (code === undefined || (!this.#hasStatements && !isWrittenByUser(file, code))) continue;
      const isNew = !this.#programs.has(file);
      const script = this.#findScript(scripts, file, code);
      if (!isNew && script === undefined) continue;
      // The parsers cannot run from the code cache, so they are imported lazily.
      if (isNew) this.#programs.set(file, (await import('acorn')).parse(code, { ecmaVersion: 'latest' }));

      const all = await convertFile(file, code, this.#programs.get(file)!, script);
      if (all === undefined) continue;
      const covered = this.#hasStatements ? all : { ...all, s: {}, statementMap: {} };
      const counts = [...Object.values(covered.f), ...Object.values(covered.s)];
      const path = relative(process.cwd(), file);
      const blocks = counts.flatMap((count, block) => (count > 0 ? block : []));
      if (isNew) this.#unentered.set(file, new Set(counts.keys()));
      for (const block of blocks) this.#unentered.get(file)!.delete(block);
      // Without a time for each function, none can be ranked as code for faults.
      files.push({
        id: path,
        path,
        blocks,
        ...(isNew && {
          map: mapOf(path, code, covered, this.#hasStatements),
          calmFunctions: Object.values(covered.f).map((_, block) => block),
        }),
      });
    }
    return files;
  }

  /** Node.js may also have imported the file itself, without the function that encloses the compiled text. */
  #findScript(
    scripts: readonly Profiler.ScriptCoverage[],
    file: string,
    code: string,
  ): Profiler.ScriptCoverage | undefined {
    const url = pathToFileURL(file).href;
    const isWrapper = ({ ranges }: Profiler.FunctionCoverage): boolean =>
      ranges[0]!.endOffset === code.length - 1;
    const script = scripts.find(
      (one) => one.url === url && (this.#scriptIds.has(one.scriptId) || one.functions.some(isWrapper)),
    );
    if (script !== undefined) this.#scriptIds.add(script.scriptId);
    return script;
  }
}

/** The functions of an installed server or of a bundle mean little to the user, and are too many to follow. */
function isWrittenByUser(file: string, code: string): boolean {
  const isBundle =
    code.length > MAX_SOURCE_LENGTH || code.length > MAX_MEAN_LINE_LENGTH * code.split('\n').length;
  // Frameworks put their builds into folders such as `.next`.
  const isHidden = relative(process.cwd(), file)
    .split(sep)
    .some((name) => /^\.[^.]/.test(name));
  return packageFolderOf(file) === '' && !isBundle && !isHidden;
}

async function convertFile(
  file: string,
  code: string,
  ast: Program,
  coverage: Profiler.ScriptCoverage | undefined,
): Promise<FileCoverage | undefined> {
  const url = pathToFileURL(file).href;
  const source = readFileSync(file, 'utf8');

  const { convert } = await import('ast-v8-to-istanbul');
  const files = await convert<AnyNode, Program>({
    // The converter would follow a source map, but the lines of this file are wanted. The offsets must stay the same.
    code: code.replaceAll(/(?<=source)MappingURL/g, 'MappingOff'),
    ast,
    coverage: coverage ?? { url, functions: [] },
    ignoreNode(node) {
      const isAdded = node.type === 'FunctionDeclaration' && !source.includes(node.id!.name);
      // The helpers for `using` include a substitute for that class.
      const isSubstitute =
        node.type === 'FunctionExpression' && code.endsWith('? SuppressedError : ', node.start);
      if (isAdded || isSubstitute || LOADER_STATEMENTS.some((start) => code.startsWith(start, node.start)))
        return 'ignore-this-and-nested-nodes';
      return node.end > code.lastIndexOf('\n');
    },
  });
  return Object.values(files)[0];
}

function mapOf(
  path: string,
  code: string,
  { fnMap, statementMap }: Pick<FileCoverage, 'fnMap' | 'statementMap'>,
  hasLines: boolean,
): string {
  const lines = code.split('\n');
  const declared = Object.values(fnMap);
  const functions = declared.map(({ name, decl: { start } }, block) => {
    const text = lines[start.line - 1]!;
    const method = /^(?:(?:static|async|get|set) |\*)*(?!async\b|function\b)([\w$#]+)\s*\(/.exec(
      text.slice(start.column),
    );
    const ownName = name.startsWith('(')
      ? (method ?? ASSIGNED_NAME.exec(text.slice(0, start.column)))?.[1]
      : name;
    return {
      name: `${ownName ?? '(anonymous)'}:${start.line}`,
      blocks: [block],
      lines: hasLines ? [[0, start.line]] : [],
    };
  });

  const topLevel: (typeof functions)[number] = { name: '(top level)', blocks: [], lines: [] };
  for (const [nth, { start }] of Object.values(statementMap).entries()) {
    const innermost = declared.findLastIndex(
      ({ loc }) => !isBefore(start, loc.start) && isBefore(start, loc.end),
    );
    const owner = functions[innermost] ?? topLevel;
    owner.blocks.push(functions.length + nth);
    owner.lines.push([0, start.line]);
  }

  const mapped = [topLevel, ...functions]
    .filter(({ blocks }) => blocks.length > 0)
    .map((func) => ({ ...func, package: path, isOwn: true }));
  return packCodeMap({ functions: mapped, files: hasLines ? [path] : [], hasInlinedCode: false }).toString(
    'base64',
  );
}

const isBefore = (one: Position, other: Position): boolean =>
  (one.line - other.line || one.column - other.column) < 0;
