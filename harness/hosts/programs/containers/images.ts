/** Obtains images from the engine: their configuration and their unpacked files. */
import { createHash } from 'node:crypto';
import { SetupError } from '../../../../platform/node/setup-error.ts';
import { runEngine, type Engine } from './engine.ts';
import { unpackImage, type ImageCache } from './image-cache.ts';

/** The fields of an image's configuration, as the engine reports them. Durations are in ns. */
interface ImageConfig {
  readonly Env?: readonly string[] | null;
  readonly Entrypoint?: readonly string[] | null;
  readonly Cmd?: readonly string[] | null;
  readonly User?: string;
  readonly WorkingDir?: string;
  readonly Volumes?: object | null;
  readonly StopSignal?: string;
  readonly Healthcheck?: { readonly Test?: readonly string[]; readonly Timeout?: number } | null;
}

interface InspectOutput {
  readonly Id: string;
  readonly Config?: ImageConfig | null;
  readonly RootFS: { readonly Layers?: readonly string[] };
  /** Podman reports the health check here. */
  readonly Healthcheck?: ImageConfig['Healthcheck'];
}

export interface Image {
  readonly name: string;
  /** The ID as the engine abbreviates it, such as `sha256:1f2e3d4c5b6a`. */
  readonly id: string;
  /** The folder with the image's files, as the sandbox sees it. */
  readonly root: string;
  readonly config: ImageConfig;
}

export interface ImageSourceOptions {
  readonly engine: Engine;
  readonly cache: ImageCache;
  /** Called before a step that may take long. */
  readonly onStep: (text: string) => void;
  readonly signal: AbortSignal;
}

export class ImageSource {
  readonly #options: ImageSourceOptions;
  readonly #images = new Map<string, Image>();

  constructor(options: ImageSourceOptions) {
    this.#options = options;
  }

  /** Runs a slow command, such as a build. Rejects with `SetupError`. */
  async run(description: string, argv: readonly string[]): Promise<void> {
    const { onStep, signal } = this.#options;
    onStep(description);
    await runEngine(description, argv, { signal });
  }

  /** `pull` is the command that fetches a missing image, or null if the image must not be pulled. */
  async image(name: string, pull?: readonly string[] | null): Promise<Image> {
    const cached = this.#images.get(name);
    if (cached !== undefined) return cached;
    const { engine, cache, onStep } = this.#options;
    const inspect = (): Promise<string> =>
      runEngine(`inspecting ${name}`, [engine.client, 'image', 'inspect', '--', name]);
    const text = await inspect().catch(async () => {
      if (pull === null)
        throw new SetupError(`the engine has no image ${name}, and its \`pull_policy\` is \`never\``);
      await this.run(`pulling ${name}`, pull ?? [engine.client, 'pull', '--', name]);
      return inspect();
    });
    const [{ Id: id, Config, RootFS, Healthcheck }] = JSON.parse(text) as [InspectOutput];
    // Identify the files by their layers, because a build can give the same layers a new image ID.
    const key = createHash('sha256')
      .update(String(RootFS.Layers ?? id))
      .digest('hex')
      .slice(0, 32);
    const root = await unpackImage(engine, cache, { id, key, name }, () => onStep(`unpacking ${name}`));
    const shortId = `sha256:${id.replace(/^sha256:/, '').slice(0, 12)}`;
    const image = { name, id: shortId, root, config: { Healthcheck: Healthcheck ?? null, ...Config } };
    this.#images.set(name, image);
    return image;
  }
}
