/** Writes a first plan for a compose file and, if no built-in client fits, a client module. */
import { existsSync, statSync, writeFileSync } from 'node:fs';
import { basename, dirname, join, relative, resolve } from 'node:path';
import { readProfiles } from '../../system/compose/config.ts';
import { defaultFilesFor, findMainFile } from '../../system/compose/files.ts';
import { readProject, readUnvalidatedProject, type Project } from '../../system/compose/project.ts';
import { SetupError } from '../../../../platform/node/setup-error.ts';
import { isPlanName } from '../../index.ts';
import { makeFolder } from '../../../../platform/os/make-folder.ts';
import { shellWord } from '../../../../platform/text/shell-words.ts';
import { moduleText } from './clients/module.ts';
import { designTestSetup, type Design } from './design.ts';
import { renderFirstPlan } from './first-plan.ts';
import type { WrittenFiles } from './summary.ts';

/** `faultline run` finds this file without an argument. */
const DEFAULT_FILE = 'faultline.yaml';

export interface ComposeOptions {
  /** Compose files, or one folder that has one. */
  readonly from: readonly string[];
  readonly service?: readonly string[];
  readonly profile?: readonly string[];
}

interface ComposeStarter {
  readonly design: Design;
  readonly written: WrittenFiles;
}

/** `name` is the plan's file, or a folder for `plan.yaml`. Throws `SetupError`. */
export function writeComposeStarter(name: string | undefined, options: ComposeOptions): ComposeStarter {
  const plan = name === undefined ? DEFAULT_FILE : /\.ya?ml$/.test(name) ? name : join(name, 'plan.yaml');
  if (existsSync(plan)) {
    const from = options.from.map((file) => `--from ${shellWord(file)}`).join(' ');
    throw new SetupError(
      `${plan}: already exists; name another file, as in "faultline init other.yaml ${from}"`,
    );
  }
  const { service: selected = [] } = options;
  const files = resolveComposeFiles(options.from);
  const { project, notes } = readActiveProject(files, options);
  const design = designTestSetup(project.services, selected);
  const services = [...design.targets, ...design.otherServices, ...design.jobs].map(({ name }) => name);
  // Read the files as the plan will, for the notes on the services that remain.
  const remaining = readProject({ compose: files, services });
  const needsModule = design.client.name === undefined && design.client.client?.['sql'] === undefined;
  const module = needsModule ? plan.replace(/\.ya?ml$/, '-client.mjs') : undefined;
  if (module !== undefined && existsSync(module))
    throw new SetupError(`${module}: already exists; remove it, or give the plan another name`);
  const folder = dirname(resolve(plan));
  const text = renderFirstPlan(design, {
    name: isPlanName(project.name) ? project.name : 'compose',
    files: files.map((file) => relative(folder, file)),
    module: module && `./${basename(module)}`,
    hasSelectedServices: selected.length > 0,
  });
  makeFolder(folder);
  writeFileSync(plan, text, { flag: 'wx' });
  if (module !== undefined)
    writeFileSync(module, moduleText(basename(module), design.title, design.client.workload ?? 'kv'), {
      flag: 'wx',
    });
  const written = {
    plan,
    module,
    files: files.map((file) => relative('.', file)),
    notes: [...notes, ...remaining.notes],
  };
  return { design, written };
}

/** Several files are used as given, as with `docker compose -f`. One file gets the overrides that Compose would apply. */
function resolveComposeFiles(from: readonly string[]): readonly string[] {
  const files = from.map((path) => {
    if (statSync(path, { throwIfNoEntry: false })?.isDirectory() !== true) return resolve(path);
    const file = findMainFile(resolve(path));
    if (file === undefined) throw new SetupError(`there is no compose file in ${path}`);
    return file;
  });
  return files.length === 1 ? defaultFilesFor(files[0]!) : files;
}

/** If every service has a profile and there is only one, selects it. */
function readActiveProject(
  files: readonly string[],
  { service: services = [], profile: profiles = [] }: ComposeOptions,
): { readonly project: Project; readonly notes: readonly string[] } {
  const availableProfiles = readProfiles(files);
  const unknown = profiles.find((name) => name !== '*' && !availableProfiles.includes(name));
  if (unknown !== undefined)
    throw new SetupError(
      `there is no profile ${unknown}; the compose file has ${availableProfiles.join(', ') || 'none'}`,
    );
  let project = readUnvalidatedProject(files, { services, profiles });
  if (project.services.length === 0 && availableProfiles.length === 1)
    project = readUnvalidatedProject(files, { profiles: availableProfiles });
  if (project.services.length === 0)
    throw new SetupError(
      `the compose file has no active service${availableProfiles.length > 0 ? `; choose with --profile (${availableProfiles.join(', ')}) or --service` : ''}`,
    );
  const inactive = availableProfiles.filter(
    (name) => !project.services.some(({ model }) => model.profiles.includes(name)),
  );
  const isChosen = services.length + profiles.length > 0;
  const notes =
    inactive.length > 0 && !isChosen
      ? [`inactive profiles, which --profile selects: ${inactive.join(', ')}`]
      : [];
  return { project, notes };
}
