/**
 * Implements `faultline init`: copies a starter project from `templates/`. The project has no runtime dependencies, so
 * it works without an install step.
 */
import { readdirSync } from 'node:fs';
import { join, relative, resolve } from 'node:path';
import { templateFolder } from '../../../../platform/node/templates.ts';
import { shellWord } from '../../../../platform/text/shell-words.ts';
import { EXIT, type ExitCode } from '../../exit-codes.ts';
import { stdout } from '../../output.ts';
import { createProject } from './create-project.ts';

/** Files stored under another name, because npm would apply a `.gitignore` instead of packing it. */
const RENAMED_FILES: { readonly [name: string]: string } = { gitignore: '.gitignore' };

export async function init(path: string, kind: InitKind): Promise<ExitCode> {
  const { template: from, formatInstructions } = STARTER_PROJECTS[kind];
  const template = templateFolder(from);
  const files = new Map(filesIn(template).map((file) => [RENAMED_FILES[file] ?? file, join(template, file)]));
  if (!(await createProject(path, files))) return EXIT.usage;
  stdout.lines(formatInstructions(shellWord(relative(process.cwd(), resolve(path)))));
  return EXIT.met;
}

export type InitKind = 'system' | 'program' | 'go-lab';

interface StarterProject {
  /** A directory in `templates/`. */
  readonly template: string;
  /** Returns the instructions to print after the project is created. */
  readonly formatInstructions: (folder: string) => readonly string[];
}

const PROGRAM_PROJECT: StarterProject = {
  template: 'program',
  formatInstructions: (folder) => [
    `created ${folder}: a replicated key-value server in Python, with test plans`,
    '',
    `  cd ${folder}`,
    '  faultline run plan.yaml           # tests three servers under faults; should be valid',
    '  faultline run bug.yaml            # finds and explains a seeded bug',
    '',
    `See ${folder}/README.md to test your own program. For "faultline explore", give its plan a status with role,`,
    'term and commit, small snapshot and segment sizes, and actions such as compaction.',
  ],
};

const SYSTEM_PROJECT: StarterProject = {
  template: 'primary-kv',
  formatInstructions: (folder) => [
    `created ${folder}: a replicated key-value store in ${folder}/system, with test plans`,
    '',
    `  faultline run ${folder}/plan.yaml           # tests real processes under faults; should be valid`,
    `  faultline run ${folder}/bug.yaml            # finds and explains a seeded bug`,
    `  faultline explore ${folder}/explore.yaml    # simulates many variations`,
    '',
    `See ${folder}/README.md for next steps.`,
  ],
};

const GO_LAB_PROJECT: StarterProject = {
  template: 'go-lab',
  formatInstructions: (folder) => [
    `created ${folder}: Go packages for the labs' RPC and persister, an example server and clerk, and test plans`,
    '',
    `  cd ${folder} && go build -o server .`,
    '  faultline run plan.yaml           # injects message loss and crashes; should be valid',
    '  faultline run bug.yaml            # finds and explains a seeded bug',
    '',
    'To test your own solution, add "--from PATH" with the path of your repository.',
  ],
};

/** The starter projects: a JavaScript system, a Python server, and Go lab code. */
const STARTER_PROJECTS: { readonly [kind in InitKind]: StarterProject } = {
  system: SYSTEM_PROJECT,
  program: PROGRAM_PROJECT,
  'go-lab': GO_LAB_PROJECT,
};

/** Returns the relative paths of all files under `folder`. */
function filesIn(folder: string): readonly string[] {
  return readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => relative(folder, join(entry.parentPath, entry.name)))
    .sort();
}
