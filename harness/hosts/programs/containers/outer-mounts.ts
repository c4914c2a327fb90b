/** Selects the files of this machine that the sandbox's container sees. All keep their paths. */
import { existsSync, readdirSync, realpathSync, statSync } from 'node:fs';
import { isAbsolute, sep } from 'node:path';
import { packagePath } from '../../../../platform/node/built.ts';
import { isBelow } from '../../../../platform/sandbox/container/paths.ts';

export interface ContainerPaths {
  /** Relative and missing paths are skipped. */
  readonly readOnly: readonly string[];
  /** The run folder. */
  readonly writable?: string;
}

/** Top-level folders that the container has itself. Of these, only the paths that a run needs are mounted. */
const CONTAINER_OWN_FOLDERS = [
  '/proc',
  '/sys',
  '/dev',
  '/run',
  '/tmp',
  '/var',
  '/boot',
  '/lost+found',
  '/faultline',
];
/** Folders that a mount must not hide in the image. */
const IMAGE_FOLDERS = /^\/((usr|usr\/local)(\/|$))?(bin|sbin|lib|lib64|etc)?$/;

/** Returns the options of `docker run`. */
export function mountOptions(
  files: 'machine' | 'image',
  { readOnly, writable }: ContainerPaths,
): readonly string[] {
  const machine = files === 'machine' ? topFolders() : [];
  const programs = files === 'machine' ? [process.execPath, ...(process.env['PATH'] ?? '').split(':')] : [];
  const requiredPaths = [
    ...readOnly.filter((path) => path !== process.execPath),
    ...programs,
    installationFolder(),
  ]
    .filter((path) => isAbsolute(path) && existsSync(path))
    .flatMap((path) => [path, realpathSync(path)])
    .filter(
      (path) => !IMAGE_FOLDERS.test(path) && (path === '/tmp' || !CONTAINER_OWN_FOLDERS.includes(path)),
    );
  const all = [...new Set([...machine, ...requiredPaths])];
  const outermost = all.filter((path) => !all.some((other) => other !== path && isBelow(path, other)));
  const results = writable === undefined ? [] : [...new Set([writable, realpathSync(writable)])];
  // A path through a symbolic link of a mounted folder already leads to the real folder.
  const isLinked = (path: string): boolean =>
    path !== realpathSync(path) && outermost.some((folder) => isBelow(path, folder));
  return [
    ...(outermost.includes('/tmp') ? [] : ['--tmpfs=/tmp:exec,mode=1777']),
    ...outermost
      .filter((path) => !results.includes(path))
      .map((path) => formatBindMountOption(path, path !== '/tmp')),
    ...results.filter((path) => !isLinked(path)).map((path) => formatBindMountOption(path, false)),
  ];
}

function topFolders(): readonly string[] {
  return readdirSync('/')
    .map((name) => `/${name}`)
    .filter(
      (path) =>
        !CONTAINER_OWN_FOLDERS.includes(path) && statSync(path, { throwIfNoEntry: false })?.isDirectory(),
    );
}

/** Returns the folder that holds Faultline and its dependencies. */
function installationFolder(): string {
  const root = packagePath('.');
  const modules = root.indexOf(`${sep}node_modules${sep}`);
  return modules >= 0 ? `${root.slice(0, modules)}${sep}node_modules` : root.slice(0, -1);
}

/** The option's value is a line of CSV. */
function formatBindMountOption(path: string, isReadOnly: boolean): string {
  const fields = ['type=bind', `source=${path}`, `target=${path}`, ...(isReadOnly ? ['readonly'] : [])];
  return `--mount=${fields.map((field) => (/[",]/.test(field) ? `"${field.replaceAll('"', '""')}"` : field)).join(',')}`;
}
