/** Digests of what must match on client and worker for a seed to produce the same run: the plan and the user's modules. */
import { createHash } from 'node:crypto';
import { existsSync, readFileSync, realpathSync } from 'node:fs';
import { basename, join } from 'node:path';
import { isFaultlineFile } from '../../../../platform/node/modules/module-graph.ts';
import { packageFolderOf } from '../../../../platform/node/modules/packages.ts';
import { loadSystem, systemFileOf } from '../../../hosts/system.ts';
import { isSystemPath } from '../../../hosts/system-path.ts';
import { stringifyPlan, type Plan } from '../../../plan/index.ts';
import { procedureModulesOf } from '../../../plan/procedures.ts';
import type { UserModule } from './wire.ts';

export function userModulesOf(plan: Plan): readonly UserModule[] {
  const named: readonly UserModule[] = [
    { kind: 'system', name: plan.system.name },
    { kind: 'workload', name: plan.workload.name },
  ];
  return [
    ...named.filter(({ name }) => isSystemPath(name)),
    ...procedureModulesOf(plan).map((name): UserModule => ({ kind: 'procedure', name })),
  ];
}

/** Hashes the files that a user's module loads, and the versions of its libraries. The result is the same in any copy of the project. */
export async function digestOfModule(path: string, kind: UserModule['kind'] = 'system'): Promise<string> {
  const { loadedFilesOf } = await import('../../../hosts/javascript/user-system.ts');
  if (kind === 'system') await loadSystem(path);
  const root = systemFileOf(path);
  const ownPackage = packageFolderOf(realpathSync(root));

  const files = (await loadedFilesOf(root)).filter((file) => !isFaultlineFile(file) || file === root);
  const own = files
    .filter((file) => packageFolderOf(file) === ownPackage)
    .map((file) => `${basename(file)} ${sha256(readFileSync(file))}`);
  const libraries = [...new Set(files.map(packageFolderOf))]
    .filter((folder) => folder !== ownPackage)
    .flatMap(releaseOf);
  return sha256([...new Set([...own, ...libraries])].sort().join()).slice(0, 8);
}

/** A package that holds the binary for one platform differs between machines, so its parent stands for it. */
function releaseOf(folder: string): readonly string[] {
  const file = join(folder, 'package.json');
  const { name, version, os } = (existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : {}) as Record<
    string,
    unknown
  >;
  return os === undefined ? [`${name}@${version}`] : [];
}

const sha256 = (data: string | Buffer): string => createHash('sha256').update(data).digest('hex');

/** Hashes the resolved plan, regardless of how its file is formatted. */
export function digestOfPlan(plan: Plan): string {
  return sha256(stringifyPlan(plan, process.cwd())).slice(0, 8);
}
