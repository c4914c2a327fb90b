/** Installs the packed package into a new project, without the network. */
import { cpSync, mkdirSync, mkdtempSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { execa } from 'execa';

export const repositoryRoot = join(import.meta.dirname, '..', '..', '..');

/**
 * Returns the project's folder, which holds the files of `../fixtures`. The package is unpacked from `npm pack`;
 * its dependencies and Vitest are links into this checkout.
 */
export async function installPackage(): Promise<string> {
  const project = mkdtempSync(join(tmpdir(), 'faultline-installed-'));
  const installed = join(project, 'node_modules', 'faultline');
  mkdirSync(installed, { recursive: true });
  const pack = ['pack', '--ignore-scripts', '--silent', '--pack-destination', project];
  const { stdout: tarball } = await execa('npm', pack, { cwd: repositoryRoot });
  await execa('tar', ['-xzf', join(project, tarball.trim()), '-C', installed, '--strip-components=1']);
  const { dependencies, optionalDependencies } = JSON.parse(
    readFileSync(join(installed, 'package.json'), 'utf8'),
  ) as Record<'dependencies' | 'optionalDependencies', Record<string, string>>;
  for (const name of [...Object.keys({ ...dependencies, ...optionalDependencies }), 'vitest']) {
    const link = join(project, 'node_modules', name);
    mkdirSync(dirname(link), { recursive: true });
    symlinkSync(join(repositoryRoot, 'node_modules', name), link, 'dir');
  }
  cpSync(join(import.meta.dirname, '..', 'fixtures'), project, { recursive: true });
  writeFileSync(join(project, 'package.json'), '{ "type": "module" }');
  return project;
}
