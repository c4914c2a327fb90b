/** What the harness and the tracer exchange about a command's view of files. See `tracer/view/README.md`. */

/** A path with one character for each byte, because the names of files need not be UTF-8. */
export type BytePath = string;

export const toBytePath = (text: string): BytePath => Buffer.from(text).toString('latin1');
export const fromBytePath = (path: BytePath): string => bytesOf(path).toString();
export const bytesOf = (path: BytePath): Buffer => Buffer.from(path, 'latin1');

/** Each run has its own entries in these folders. */
export const TEMPORARY_FOLDERS = ['/tmp', '/dev/shm'];
/** Starts the name of each temporary folder that holds stores. */
export const SCRATCH_PREFIX = 'faultline-files-';
/** Files in a store: the run's `FileChange`s and its `Observation`s, as JSON. */
export const CHANGES_FILE = 'changes.json';
export const OBSERVATIONS_FILE = 'observations.json';

export interface ViewOptions {
  /** An empty folder that receives everything that the command writes. */
  readonly store: string;
  /** Paths at which the command sees another file, or none. */
  readonly substitutes?: readonly (readonly [shown: BytePath, real: BytePath | null])[];
  /** Files that show another modification time. */
  readonly times?: readonly (readonly [shown: BytePath, modified: Timespec])[];
  /** Paths that are left out of their folder's listing. */
  readonly unlisted?: readonly BytePath[];
}

export type Timespec = readonly [seconds: number, ns: number];
export type FileKind = 'file' | 'folder' | 'link' | 'fifo' | 'socket' | 'device';

interface FileAttributes {
  readonly kind: FileKind;
  /** The device and the inode number, as text. */
  readonly key: string;
  /** Without the bits of the kind. */
  readonly mode: number;
  readonly user: number;
  readonly group: number;
  readonly links: number;
  readonly size: number;
  readonly modified: Timespec;
  readonly changed: Timespec;
}

export interface LocatedFile extends FileAttributes {
  /** Where the file really is. */
  readonly source: BytePath;
}

/** A path that the command may have changed. Without `before` it was new, and without `after` it is gone. */
export interface FileChange {
  readonly path: BytePath;
  readonly before?: LocatedFile | undefined;
  readonly after?: LocatedFile | undefined;
  /** The user's file of which `after` began as a copy. */
  readonly origin?: LocatedFile | undefined;
  /** Whether `after` is the copy of `before` and has its attributes, as after a file was only locked or opened for writing. */
  readonly looksUnchanged?: boolean | undefined;
}

/** What the command found at a path of the user's. Without `file`, it found nothing. */
export interface Observation {
  readonly path: BytePath;
  readonly file?: LocatedFile | undefined;
  /** Whether the command had access to the contents. */
  readonly wasRead?: boolean | undefined;
  /** The entries of a folder that the command has listed. */
  readonly entries?: readonly (readonly [name: BytePath, kind: FileKind])[] | undefined;
}
