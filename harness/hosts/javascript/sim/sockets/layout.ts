/** Checks that this Node.js talks to the handles of its sockets in a known way. */
import { binding, canSetHandles } from '../../net-internals.ts';
import { refuse } from '../guard.ts';

/** A handle returns further results in `streamBaseState`, at these indexes. */
interface StreamBinding {
  readonly streamBaseState: Int32Array;
  readonly kReadBytesOrError: number;
  readonly kArrayBufferOffset: number;
  readonly kBytesWritten: number;
  readonly kLastWriteWasAsync: number;
  /** Present in the versions in which the handle creates the request of a write. */
  readonly kLastWriteErr?: number;
}

const INDEXES = ['kReadBytesOrError', 'kArrayBufferOffset', 'kBytesWritten', 'kLastWriteWasAsync'];

export const streams = binding<StreamBinding>('stream_wrap')!;

export function isKnownStreamBinding(given: Partial<StreamBinding> | undefined): boolean {
  if (!(given?.streamBaseState instanceof Int32Array) || !INDEXES.every((name) => name in given))
    return false;
  return given.streamBaseState.length === INDEXES.length + Number('kLastWriteErr' in given);
}

export function assertKnownHandles(): void {
  if (!canSetHandles || !isKnownStreamBinding(streams)) refuseLayout('node:net');
}

export function refuseLayout(part: string): never {
  refuse(
    `${part} of Node.js ${process.versions.node}`,
    'Faultline does not know the internals of this version, so upgrade Faultline or use an earlier Node.js',
  );
}
