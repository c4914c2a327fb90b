/** Installs the releases that the track record tests. */
import { execa } from 'execa';
import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { unpackFromDebian } from './debian.ts';

export interface Release {
  readonly release: string;
  /** True for the release that is installed from Debian. */
  readonly isInstalled?: boolean;
  /** The package and suite, for a release that only another version of Debian has. */
  readonly debian?: { readonly package: string; readonly suite: string };
}

export const ETCD_3_5_16 = { release: '3.5.16', debian: { package: 'etcd-server', suite: 'trixie' } };
export const ETCD_3_5_30 = { release: '3.5.30', debian: { package: 'etcd-server', suite: 'sid' } };

/** Installs a release of the conda-forge package `name` below `releases`. Returns the arguments that select it. */
export async function installRelease(
  name: string | undefined,
  { release, isInstalled, debian }: Release,
  releases: string,
): Promise<readonly string[]> {
  if (debian !== undefined) {
    const folder = resolve(releases, `${debian.package.replace(/-server$/, '')}-${release}`);
    if (!existsSync(join(folder, 'bin'))) await unpackFromDebian(debian, release, folder);
    return ['--bin', folder];
  }
  if (name === undefined || isInstalled === true) return [];
  const prefix = resolve(releases, `${name}-${release}`);
  if (existsSync(join(prefix, 'bin'))) return ['--bin', prefix];
  const channel = ['--override-channels', '-c', 'conda-forge'];
  await execa('micromamba', ['create', '-q', '-y', '-p', prefix, ...channel, `${name}=${release}`]);
  return ['--bin', prefix];
}
