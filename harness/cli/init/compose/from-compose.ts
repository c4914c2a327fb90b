/** Implements `faultline init --from compose.yaml`: writes one plan and nothing else. */
import { existsSync, writeFileSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import { overrideOf, readProject, RefusedServicesError, type Project } from '../../../compose/project.ts';
import { SetupError } from '../../../hosts/prepare.ts';
import { isPlanName } from '../../../plan/index.ts';
import { makeFolder } from '../../../store/make-folder.ts';
import { printableLine } from '../../../words/printable.ts';
import { shellWord } from '../../../words/shell-words.ts';
import { EXIT, type ExitCode } from '../../exit-codes.ts';
import { complain, stdout } from '../../output.ts';
import { firstPlan } from './first-plan.ts';

/** `faultline run` finds this file without an argument. */
const DEFAULT_FILE = 'faultline.yaml';

/** `name` is the plan's file, or a folder for `plan.yaml`. */
export function initFromCompose(name: string | undefined, from: string): ExitCode {
  const file = name === undefined ? DEFAULT_FILE : /\.ya?ml$/.test(name) ? name : join(name, 'plan.yaml');
  if (existsSync(file)) {
    complain(
      `${file}: already exists; name another file, as in "faultline init other.yaml --from ${shellWord(from)}"`,
    );
    return EXIT.usage;
  }
  const override = overrideOf(resolve(from));
  const files = [resolve(from), ...(override === undefined ? [] : [override])];
  try {
    const { project, omitted } = supportedPart(files);
    const { text, todo, summary } = firstPlan({
      name: isPlanName(project.name) ? project.name : 'compose',
      files: files.map((one) => relative(dirname(resolve(file)), one)),
      services: project.services,
      isSubset: omitted.length > 0,
    });
    makeFolder(dirname(resolve(file)));
    writeFileSync(file, text, { flag: 'wx' });
    const notes = [...omitted.map((reason) => `left out ${reason}`), ...project.notes];
    stdout.lines([
      `created ${file}`,
      ...[...summary, ...notes].map((line) => `  ${printableLine(line)}`),
      '',
      todo === undefined ? 'Next:' : `Next, ${todo}. Then:`,
      `  faultline run ${shellWord(file)}`,
    ]);
    return EXIT.met;
  } catch (error) {
    if (!(error instanceof SetupError)) throw error;
    complain(error.message);
    return EXIT.usage;
  }
}

/** Leaves out the services that Faultline refuses. Throws if the other services depend on them. */
function supportedPart(compose: readonly string[]): {
  readonly project: Project;
  readonly omitted: readonly string[];
} {
  try {
    return { project: readProject({ compose }), omitted: [] };
  } catch (error) {
    if (!(error instanceof RefusedServicesError) || error.others.length === 0) throw error;
    return { project: readProject({ compose, services: error.others }), omitted: error.reasons };
  }
}
