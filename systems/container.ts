/** Describes the container image and the settings with which a node or a one-time job runs. All values are plain data. */

export interface Container {
  /** The image as the user named it. */
  readonly image: string;
  readonly imageId: string;
  /** The folder that holds the unpacked image. It is never modified. */
  readonly root: string;
  readonly env: { readonly [name: string]: string };
  /** `USER` or `USER:GROUP`, each a name in the image or a number. Empty for root. */
  readonly user: string;
  /** Supplementary groups. */
  readonly groups: readonly string[];
  readonly workingDir: string;
  /** Defaults to the name of the node. */
  readonly hostname?: string | undefined;
  /** Names that resolve only in this container. `target` is an IP address or a node. */
  readonly hosts: readonly { readonly name: string; readonly target: string }[];
  /** Kernel settings of the network namespace, such as `net.core.somaxconn`. */
  readonly sysctls: { readonly [name: string]: string };
  readonly mounts: readonly Mount[];
}

export type Mount = { readonly target: string } & (
  | VolumeMount
  | BindMount
  | { readonly type: 'tmpfs'; readonly options: readonly string[] }
  /** A read-only file with the given contents. */
  | { readonly type: 'text'; readonly text: string }
);

export interface VolumeMount {
  readonly type: 'volume';
  /** Mounts with the same name share their files. Undefined for an anonymous volume. */
  readonly name: string | undefined;
  readonly isReadOnly: boolean;
  /** If true, a new volume does not receive the image's files at the target. */
  readonly startsEmpty: boolean;
}

export interface BindMount {
  readonly type: 'bind';
  /** An absolute path on the machine. A writable mount gets a copy. */
  readonly source: string;
  readonly isReadOnly: boolean;
}
