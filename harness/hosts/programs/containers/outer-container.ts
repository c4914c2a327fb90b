/** The container that holds a sandbox. It has no network and no access to the engine. */
import { createHash } from 'node:crypto';
import { codeFolder } from '../../../../platform/node/built.ts';
import { errorText } from '../../../../nemesis/holds.ts';
import { runEngine, type Engine } from './engine.ts';
import type { ImageCache } from './image-cache.ts';
import { sandboxEnvironment } from '../../../../platform/sandbox/enter.ts';
import { mountOptions, type ContainerPaths } from './outer-mounts.ts';
import { parseTrialOutput, TRIAL_SCRIPT, type SandboxSupport } from '../../../../platform/sandbox/support.ts';

/** Replaces the image on which the sandbox's own image is based. */
const BASE_IMAGE_ENV_VAR = 'FAULTLINE_SANDBOX_BASE';
const CACHE_VOLUME = 'faultline-images';
const CACHE_MOUNT = '/faultline/images';
/** A volume for the nodes' data, because a folder that is shared with macOS has no owners. */
export const DATA_MOUNT = '/faultline/data';
const TRIAL_TIMEOUT_MS = 60_000;

/** A tar archive without files. */
const EMPTY_ARCHIVE = new Uint8Array(1024);

export interface OuterContainer {
  readonly engine: Engine;
  /**
   * `machine`: the container sees this machine's programs, read-only, and needs no download. `image`: the container has
   * Node.js and the network tools from an image.
   */
  readonly files: 'machine' | 'image';
}

const PRIVILEGE_FLAGS = [
  ...['SYS_ADMIN', 'NET_ADMIN', 'SYS_PTRACE'].map((name) => `--cap-add=${name}`),
  // The default AppArmor, seccomp and SELinux profiles forbid mounts and ptrace.
  ...['apparmor=unconfined', 'seccomp=unconfined', 'label=disable'].map((name) => `--security-opt=${name}`),
];

function dockerfileText(): string {
  const base =
    process.env[BASE_IMAGE_ENV_VAR] || `node:${Number.parseInt(process.versions.node)}-bookworm-slim`;
  return `FROM ${base}
USER root
RUN for tool in ip nft perl; do command -v $tool || missing=1; done; [ -z "$missing" ] || \\
  { apt-get update && apt-get install -y --no-install-recommends iproute2 nftables perl-base && rm -rf /var/lib/apt/lists; }
`;
}

function sandboxImageName({ files }: OuterContainer): string {
  const tag =
    files === 'machine' ? 'empty' : createHash('sha256').update(dockerfileText()).digest('hex').slice(0, 12);
  return `localhost/faultline-sandbox:${tag}`;
}

/** Creates the container's image unless the engine has it. Rejects with `SetupError`. */
export async function ensureImage(
  container: OuterContainer,
  onBuild: () => void = () => undefined,
  signal?: AbortSignal,
): Promise<void> {
  const { client } = container.engine;
  const image = sandboxImageName(container);
  const description = "building the sandbox's image";
  if (await runEngine(description, [client, 'image', 'inspect', image]).catch(() => false)) return;
  if (container.files === 'machine') {
    await runEngine(description, [client, 'import', '-', image], { input: EMPTY_ARCHIVE, signal });
    return;
  }
  onBuild();
  await runEngine(description, [client, 'build', '--force-rm', '--tag', image, '-'], {
    input: dockerfileText(),
    signal,
  });
}

/** Returns the command that runs `argv` in a new container, which the engine removes when `argv` exits. */
export function buildOuterContainerCommand(
  container: OuterContainer,
  paths: ContainerPaths,
  [program = '', ...args]: readonly string[],
): readonly string[] {
  const { engine, files } = container;
  return [
    engine.client,
    'run',
    '--rm',
    '--interactive',
    '--network=none',
    '--user=0:0',
    '--log-driver=none',
    ...PRIVILEGE_FLAGS,
    engine.client === 'docker' ? '--security-opt=systempaths=unconfined' : '--security-opt=unmask=ALL',
    '--device=/dev/fuse',
    '--device=/dev/net/tun',
    '--tmpfs=/run',
    '--label=faultline.sandbox',
    ...(files === 'machine' ? [`--env=PATH=${sandboxEnvironment()['PATH']}`] : []),
    `--volume=${CACHE_VOLUME}:${CACHE_MOUNT}`,
    `--volume=${DATA_MOUNT}`,
    ...mountOptions(files, paths),
    `--entrypoint=${program}`,
    sandboxImageName(container),
    ...args,
  ];
}

export function nodeExecutableFor({ files }: OuterContainer): string {
  return files === 'machine' ? process.execPath : 'node';
}

export function containerImageCache(container: OuterContainer): ImageCache {
  return {
    folder: `${CACHE_MOUNT}/unpacked`,
    commandPrefix: buildOuterContainerCommand(container, { readOnly: [] }, ['env']),
  };
}

/** Creates a sandbox in the container, and checks that Node.js can read Faultline's files there. */
export async function tryContainer(container: OuterContainer): Promise<SandboxSupport> {
  const read = `require('fs').accessSync(${JSON.stringify(codeFolder())})`;
  const script = '"$0" -e "$1" && exec unshare --net --mount --pid --fork --mount-proc sh -c "$2"';
  const argv = buildOuterContainerCommand(container, { readOnly: [] }, [
    'sh',
    '-c',
    script,
    nodeExecutableFor(container),
    read,
    TRIAL_SCRIPT,
  ]);
  try {
    await ensureImage(container);
    const output = await runEngine('starting a container', argv, {
      signal: AbortSignal.timeout(TRIAL_TIMEOUT_MS),
    });
    return parseTrialOutput(output, "the engine's kernel lacks veth devices or nftables");
  } catch (error) {
    return parseTrialOutput('', errorText(error));
  }
}
