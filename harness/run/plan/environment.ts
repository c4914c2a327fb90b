/** Versions and hardware, recorded so that a run can be reproduced. Contains no host name. */
import { readFileSync } from 'node:fs';
import { arch, availableParallelism, release, totalmem, type } from 'node:os';
import type { ProgramVersion } from '../../../systems/program.ts';
import { codeDigest, packagePath } from '../../../platform/node/built.ts';

/** Returns the version in Faultline's `package.json`. */
export function packageVersion(): string {
  try {
    return (JSON.parse(readFileSync(packagePath('package.json'), 'utf8')) as { version: string }).version;
  } catch {
    return 'unknown';
  }
}

/** Returns the version with a digest of the code, such as `0.2.0 (3f2a9c41)`. Only the same build repeats a run exactly. */
export function faultlineBuild(): string {
  return `${packageVersion()} (${codeDigest()})`;
}

export function describeEnvironment(programs: readonly ProgramVersion[] = []): Record<string, string> {
  const machine: Record<string, string> = {
    faultline: packageVersion(),
    node: process.version,
    os: `${type()} ${release()} ${arch()}`,
    cores: String(availableParallelism()),
    memory: `${Math.round(totalmem() / 2 ** 30)} GiB`,
  };
  const all = { ...machine };
  for (const { name } of programs) {
    const releases = programs.filter((program) => program.name === name);
    const texts = new Set(releases.map(({ version, path }) => `${version} (${path})`));
    all[Object.hasOwn(machine, name) ? `program ${name}` : name] = [...texts].join(', ');
  }
  return all;
}
