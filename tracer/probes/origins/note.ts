/** What a preloaded script tells the tracer. */
import type { Origin } from '../../client/holds/hold.ts';

/** A note is JSON that follows this prefix in the path of an `access` call. No such file can exist. */
export const NOTE_PREFIX = '/dev/null/faultline/';

/** Each thread numbers its own requests. */
export type Note =
  /** With `target`, a path or a descriptor, a thread of the pool serves the request. Otherwise the sender does. */
  | { readonly begins: number; readonly origin?: Origin | undefined; readonly target?: string | undefined }
  | { readonly ends: number }
  /** The address at which the sender keeps its current origin, as JSON. */
  | { readonly buffer: number };
