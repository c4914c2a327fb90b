/** Unpacks a package of another Debian suite, without changing the machine's packages or sources. */
import { execa } from 'execa';
import { cpSync, mkdirSync, mkdtempDisposableSync, readdirSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

const APT_SOURCE =
  'deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] http://deb.debian.org/debian';

/** Puts the package's executables into `folder/bin`. Rejects if the suite has another version by now. */
export async function unpackFromDebian(
  { package: name, suite }: { readonly package: string; readonly suite: string },
  version: string,
  folder: string,
): Promise<void> {
  using temporary = mkdtempDisposableSync(join(tmpdir(), 'faultline-apt-'));
  const cwd = temporary.path;
  for (const part of ['lists', 'cache/archives']) mkdirSync(join(cwd, part, 'partial'), { recursive: true });
  writeFileSync(join(cwd, 'sources.list'), `${APT_SOURCE} ${suite} main\n`);
  const settings = [
    `Dir::Etc::sourcelist=${cwd}/sources.list`,
    'Dir::Etc::sourceparts=-',
    `Dir::State::lists=${cwd}/lists`,
    `Dir::Cache=${cwd}/cache`,
  ].flatMap((setting) => ['-o', setting]);
  await execa('apt-get', [...settings, 'update'], { cwd });
  await execa('apt-get', [...settings, 'download', `${name}/${suite}`], { cwd });
  const file = readdirSync(cwd).find((one) => one.endsWith('.deb'))!;
  if (!file.startsWith(`${name}_${version}-`))
    throw new Error(`Debian ${suite} now has ${file}, not ${version}; update the control in releases.ts`);
  await execa('dpkg-deb', ['--extract', file, 'files'], { cwd });
  cpSync(join(cwd, 'files/usr/bin'), join(folder, 'bin'), { recursive: true });
}
