/** Creates or updates a project from a student's repository, which it only reads. */
import { execa } from 'execa';
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { devNull } from 'node:os';
import { dirname, join, posix, resolve } from 'node:path';
import { z } from 'zod';
import { templateFolder } from '../../../../platform/node/templates.ts';
import { makeFolder } from '../../../../platform/os/make-folder.ts';
import { createProject } from '../create-project.ts';
import { LabError, MANIFEST_FILE, readLayout, type Layout } from './layout.ts';
import { projectFiles } from './project-files.ts';

const manifestSchema = z.object({
  plan: z.string(),
  // Running `init --from` again deletes the listed files, so accept only Go files inside the project.
  files: z.array(z.string().regex(/^(?!.*\.\.)(go\.mod|go\.sum|.*\.go)$/)),
});
type Manifest = z.infer<typeof manifestSchema>;

export interface ImportedLab {
  readonly layout: Layout;
  readonly isNew: boolean;
  /** The compiler's errors, if the project does not build. */
  readonly errors: string | undefined;
}

/** Throws `LabError` or `SetupError`. */
export async function importLab(path: string, from: string): Promise<ImportedLab> {
  const layout = readLayout(from);
  const folder = resolve(path);
  const plan = layout.service.startsWith('kvsrv') ? 'single.yaml' : 'replicated.yaml';
  const earlier = readManifest(folder);
  if (earlier !== undefined && earlier.plan !== plan)
    throw new LabError(`${path} was created for another lab than ${layout.service}; choose another name`);
  if (earlier === undefined) {
    const template = (name: string, file: string): string => join(templateFolder(name), file);
    const files = new Map([
      ['plan.yaml', template('go-lab-from', plan)],
      ['README.md', template('go-lab-from', 'README.md')],
      ['.gitignore', template('go-lab', 'gitignore')],
    ]);
    await createProject(path, files);
  }
  return { layout, isNew: earlier === undefined, errors: await writeUntilItBuilds(folder, layout, plan) };
}

/**
 * Builds the project. If the lab code uses declarations from the omitted test helpers, the compiler reports their
 * names, and the declarations are added. Returns the remaining errors, or undefined if there are none or Go is not
 * installed.
 */
async function writeUntilItBuilds(folder: string, layout: Layout, plan: string): Promise<string | undefined> {
  const needed = new Set<string>();
  for (;;) {
    replaceGoFiles(folder, projectFiles(layout, needed), plan);
    const args = ['build', '-mod=mod', '-buildvcs=false', '-gcflags=-e', '-o', devNull, '.'];
    const build = await execa('go', args, { cwd: folder, env: { GOWORK: 'off' }, reject: false });
    if (!build.failed || build.code === 'ENOENT') return undefined;
    const previousSize = needed.size;
    for (const [, file = '', qualifier, name] of build.stderr.matchAll(
      /^(.+?):\d+:\d+: undefined: (\w+\.)?(\w+)/gm,
    ))
      needed.add(`${qualifier === undefined ? posix.dirname(file.replaceAll('\\', '/')) : '*'} ${name}`);
    if (needed.size === previousSize) return build.stderr;
  }
}

function replaceGoFiles(folder: string, files: ReadonlyMap<string, string>, plan: string): void {
  for (const file of readManifest(folder)?.files ?? []) rmSync(join(folder, file), { force: true });
  const manifest: Manifest = { plan, files: [...files.keys()].sort() };
  writeFileSync(join(folder, MANIFEST_FILE), `${JSON.stringify(manifest, null, 2)}\n`);
  for (const [file, content] of files) {
    makeFolder(dirname(join(folder, file)));
    writeFileSync(join(folder, file), content);
  }
}

function readManifest(folder: string): Manifest | undefined {
  if (!existsSync(join(folder, MANIFEST_FILE))) return undefined;
  return manifestSchema.safeParse(JSON.parse(readFileSync(join(folder, MANIFEST_FILE), 'utf8'))).data;
}
