/**
 * Implements `faultline init`: copies a starter project from `templates/`. The project has no runtime dependencies, so
 * it works without an install step.
 */
import { existsSync, mkdirSync, readFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { basename, dirname, join, relative, resolve } from 'node:path';
import { isPlanName, loadCatalogue, planJsonSchema } from '../../plan/index.ts';
import { makeFolder } from '../../store/make-folder.ts';
import { EXIT, type ExitCode } from '../exit-codes.ts';
import { complain, stdout } from '../output.ts';
import { templateFolder } from '../../templates.ts';
import { shellWord } from '../../words/shell-words.ts';

/** Replaced with the project name in template files. */
const PLACEHOLDER = 'NAME';
/** Files stored under another name, because npm would apply a `.gitignore` instead of packing it. */
const RENAMED: { readonly [name: string]: string } = { gitignore: '.gitignore' };

export async function init(path: string, kind: InitKind): Promise<ExitCode> {
  const { template: from, lines } = KINDS[kind];
  const folder = resolve(path);
  const name = basename(folder);
  if (!isPlanName(name)) {
    return refuse(path, 'expected a name made of letters, digits, ".", "_" and "-", such as demo');
  }
  if (existsSync(folder)) return refuse(path, 'already exists; choose another name');
  const template = templateFolder(from);
  const files = filesIn(template);
  try {
    makeFolder(dirname(folder));
    mkdirSync(folder);
  } catch (error) {
    return refuse(path, `cannot be created: ${error instanceof Error ? error.message : String(error)}`);
  }
  try {
    for (const file of files)
      write(join(folder, RENAMED[file] ?? file), readFileSync(join(template, file), 'utf8'), name);
    const schema = planJsonSchema(await loadCatalogue());
    writeFileSync(join(folder, 'plan.schema.json'), `${JSON.stringify(schema, null, 2)}\n`);
  } catch (error) {
    rmSync(folder, { recursive: true, force: true }); // safe, because this command created the directory
    throw error;
  }
  const shown = shellWord(relative(process.cwd(), folder));
  stdout.lines(lines(shown));
  return EXIT.met;
}

export type InitKind = 'system' | 'program' | 'go-lab';

interface Kind {
  /** A directory in `templates/`. */
  readonly template: string;
  /** Returns the instructions to print after the project is created. */
  readonly lines: (folder: string) => readonly string[];
}

const PROGRAM: Kind = {
  template: 'program',
  lines: (folder) => [
    `created ${folder}: a replicated key-value server in Python, with test plans`,
    '',
    `  cd ${folder}`,
    '  faultline run plan.yaml           # tests three servers under faults; should be valid',
    '  faultline run bug.yaml            # finds and explains a seeded bug',
    '',
    `See ${folder}/README.md to test your own program.`,
  ],
};

const SYSTEM: Kind = {
  template: 'primary-kv',
  lines: (folder) => [
    `created ${folder}: a replicated key-value store in ${folder}/system, with test plans`,
    '',
    `  faultline run ${folder}/plan.yaml           # tests real processes under faults; should be valid`,
    `  faultline run ${folder}/bug.yaml            # finds and explains a seeded bug`,
    `  faultline explore ${folder}/explore.yaml    # simulates many variations`,
    '',
    `See ${folder}/README.md for next steps.`,
  ],
};

const GO_LAB: Kind = {
  template: 'go-lab',
  lines: (folder) => [
    `created ${folder}: Go packages for the labs' RPC and persister, an example server and clerk, and test plans`,
    '',
    `  cd ${folder} && go build -o server .`,
    '  faultline run plan.yaml           # injects message loss, partitions and crashes; should be valid',
    '  faultline run bug.yaml            # finds and explains a seeded bug',
    '',
    `See ${folder}/README.md to test your own lab.`,
  ],
};

/** The starter projects: a JavaScript system, a Python server, and Go lab code. */
const KINDS: { readonly [kind in InitKind]: Kind } = { system: SYSTEM, program: PROGRAM, 'go-lab': GO_LAB };

function refuse(path: string, why: string): ExitCode {
  complain(`${path}: ${why}`);
  return EXIT.usage;
}

/** Returns the relative paths of all files under `folder`. */
function filesIn(folder: string): readonly string[] {
  return readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => relative(folder, join(entry.parentPath, entry.name)))
    .sort();
}

function write(file: string, text: string, name: string): void {
  makeFolder(dirname(file));
  // Only plans and READMEs contain the placeholder.
  writeFileSync(file, /\.(yaml|md)$/.test(file) ? text.replaceAll(PLACEHOLDER, name) : text);
}
