/** Translates the volumes, tmpfs mounts, configs and secrets of a service. */
import { statSync } from 'node:fs';
import { posix, resolve } from 'node:path';
import type { Mount } from '../../../../systems/container.ts';
import type { Model, ServiceModel } from './model.ts';

/** Paths through which a service would control the machine or the container engine. */
const HOST_CONTROL_PATH = /^\/$|^\/(proc|sys|dev)(\/|$)|\/(docker|podman|containerd)\.sock$/;

/** A mount, or the description of a volume or option that is not supported. */
type MountOrProblem = Mount | string;

/** The values of the variables from which configs and secrets come. */
export type VariableValues = { readonly [name: string]: string | undefined };

export function mountsOf(
  service: ServiceModel,
  model: Model,
  variables: VariableValues,
): readonly MountOrProblem[] {
  return [
    ...service.volumes
      .filter((volume) => !isRedundantDeviceMount(volume))
      .map((volume) => resolveVolumeMount(volume, model)),
    ...service.tmpfs.map((entry): Mount => {
      const [target = '', options = ''] = entry.split(':');
      return { type: 'tmpfs', target, options: options.split(',').filter((option) => option !== '') };
    }),
    ...service.configs.map(({ source, target = source }) =>
      resolveConfigOrSecret('configs', source, target, model, variables),
    ),
    ...service.secrets.map(({ source, target = source }) =>
      resolveConfigOrSecret('secrets', source, posix.resolve('/run/secrets', target), model, variables),
    ),
  ].map((mount) =>
    typeof mount === 'string' ? mount : { ...mount, target: posix.resolve('/', mount.target) },
  );
}

/** Returns whether a bind mount only gives the container a device that it has already, such as /dev/urandom. */
function isRedundantDeviceMount({ type, source = '', target }: ServiceModel['volumes'][number]): boolean {
  return type === 'bind' && /^\/dev\/(u?random|shm)$/.test(source) && /^\/dev\/(u?random|shm)$/.test(target);
}

function resolveVolumeMount(volumeSpec: ServiceModel['volumes'][number], { volumes }: Model): MountOrProblem {
  const { type, source, target, read_only: isReadOnly = false, tmpfs = {} } = volumeSpec;
  if (type === 'bind') return resolveBindMount(source ?? '', target, isReadOnly);
  if (type === 'tmpfs') {
    const size = tmpfs.size === undefined ? [] : [`size=${tmpfs.size}`];
    return { type, target, options: [...size, ...(tmpfs.mode ? [`mode=${tmpfs.mode.toString(8)}`] : [])] };
  }
  if (type !== 'volume') return `a volume of \`type: ${type}\``;
  if (volumeSpec.volume?.subpath !== undefined) return `\`subpath\` of volume ${source}`;
  const declared = source === undefined ? undefined : volumes[source];
  const { device, o = '', type: fileSystem } = declared?.driver_opts ?? {};
  if (device !== undefined && o.split(',').includes('bind'))
    return resolveBindMount(device, target, isReadOnly);
  if (fileSystem === 'tmpfs') return { type: 'tmpfs', target, options: o === '' ? [] : o.split(',') };
  if (device !== undefined || (declared?.driver ?? 'local') !== 'local')
    return `the \`driver\` of volume ${source}`;
  return { type, target, name: source, isReadOnly, startsEmpty: volumeSpec.volume?.nocopy === true };
}

function resolveBindMount(path: string, target: string, isReadOnly: boolean): MountOrProblem {
  const source = resolve(path);
  const refusal = `the bind mount of ${source} (a service must not control the machine)`;
  // Mounting /dev/null is the usual way to hide a file of the image.
  if (source === '/dev/null') return { type: 'text', target, text: '' };
  if (HOST_CONTROL_PATH.test(source)) return refusal;
  const stat = statSync(source, { throwIfNoEntry: false });
  if (stat !== undefined && !stat.isFile() && !stat.isDirectory()) return refusal;
  return { type: 'bind', source, target, isReadOnly };
}

function resolveConfigOrSecret(
  section: 'configs' | 'secrets',
  name: string,
  target: string,
  model: Model,
  variables: VariableValues,
): MountOrProblem {
  const { file, content, environment } = model[section][name] ?? {};
  const label = `\`${section}: ${name}\``;
  if (file !== undefined)
    return statSync(file, { throwIfNoEntry: false }) === undefined
      ? `${label} (${file} does not exist)`
      : resolveBindMount(file, target, true);
  const text = content ?? (environment === undefined ? undefined : variables[environment]);
  if (text !== undefined) return { type: 'text', target, text };
  return environment === undefined
    ? `the \`external\` entry ${label}`
    : `${label} (set the variable ${environment} in the environment or in .env)`;
}
