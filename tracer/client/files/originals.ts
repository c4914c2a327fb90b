/** What the harness and the tracer exchange about the user's files in a run of a plan. See `tracer/view/README.md`. */
import type { Timespec } from './protocol.ts';

/** Holds the `OriginalFile`s as JSON. It exists only if the run has changed a file of the user's, or a copy of one. */
export const ORIGINALS_FILE = 'originals.json';

/** What was at a path before the run first changed it. */
export interface OriginalFile {
  readonly path: string;
  /** Absent if there was nothing. */
  readonly file?:
    | {
        readonly kind: 'file' | 'folder' | 'link';
        readonly mode: number;
        readonly size: number;
        readonly modified: Timespec;
        /** The contents in the private cache. Absent if the run has only appended to the file. */
        readonly sha256?: string | undefined;
        readonly target?: string | undefined;
      }
    | undefined;
}

export interface UserFileOptions {
  /** The real paths at which programs reach the run folder. */
  readonly runFolders: readonly string[];
  /** The root of the user's project, as programs see it. */
  readonly project?: string | undefined;
  readonly blobFolder: string;
  /** Set for a rerun, which starts from these files and works on copies. Other runs change the real files. */
  readonly originals?: readonly OriginalFile[] | undefined;
}
