/** Passes a command's system calls through its view of files, before their ordinary handlers see them. */
import { splitWords, syscallNumber } from '../../client/syscall-names.ts';
import { CallError, errno } from '../../kernel/libc.ts';
import { rerunViewFor } from '../../view/plans/rerun-view.ts';
import { PASS_THROUGH, RESTART, type Outcome, type Task, type Thread } from '../../world/thread.ts';
import { UnsupportedError, type World } from '../../world/world.ts';
import type { Handler } from '../handler.ts';
import { MOUNT_CALLS } from '../lists.ts';
import { prepareAfterWaits } from '../translation/translation.ts';
import { descriptorCalls } from './descriptors.ts';
import { execCalls } from './exec.ts';
import { listingCalls } from './listing.ts';
import { nameCalls } from './names.ts';
import { readingCalls } from './reads.ts';
import type { Interceptor, InterceptorTable, Redirection } from './redirection.ts';
import { socketCalls } from './sockets.ts';
import { writingCalls } from './writes.ts';

const mountCalls: InterceptorTable = {
  [MOUNT_CALLS]: (thread, _, { refusals }) => refusals.refuse(thread, errno.EPERM),
};

const TABLES = [
  descriptorCalls,
  execCalls,
  listingCalls,
  mountCalls,
  nameCalls,
  readingCalls,
  socketCalls,
  writingCalls,
];
export const INTERCEPTORS = new Map(
  TABLES.flatMap((table) => Object.entries(table)).flatMap(([names, interceptor]) =>
    splitWords(names).map((name) => [syscallNumber(name), interceptor] as const),
  ),
);
/** Errors of a copy that the same call would have had on the original. */
const ORIGINAL_ERRORS = ['EACCES', 'ENOENT', 'EPERM'] as const;

/** Returns a handler that lets `handler` see real paths. */
export function withView(handler: Handler, interceptor: Interceptor): Handler {
  return {
    ...handler,
    handle(thread, world) {
      const redirection = intercept(thread, world, interceptor);
      if (redirection === undefined) return handler.handle(thread, world);
      return typeof redirection === 'number'
        ? redirection
        : redirect(thread, redirection, () => handler.handle(thread, world));
    },
  };
}

function intercept(thread: Thread, world: World, interceptor: Interceptor): number | Redirection | undefined {
  try {
    const view = world.view ?? rerunViewFor(thread, world);
    return view && interceptor(thread, view, world);
  } catch (error) {
    const { code, syscall, message } = error as NodeJS.ErrnoException;
    if (syscall === undefined) throw error;
    const original = ORIGINAL_ERRORS.find((name) => name === code);
    if (original !== undefined) return -errno[original];
    throw new UnsupportedError(`changed a file that could not be copied to the temporary folder: ${message}`);
  }
}

function* redirect(thread: Thread, { place, after }: Redirection, handle: () => Outcome | Task): Task {
  const restore = thread.replaceCall(thread.syscall, place?.() ?? {});
  let outcome: Outcome;
  try {
    const started = handle();
    outcome =
      typeof started === 'object'
        ? yield* prepareAfterWaits(started, { prepare: () => void place?.() })
        : started;
    if (outcome === PASS_THROUGH) outcome = thread.execute();
  } catch (error) {
    if (!(error instanceof CallError)) throw error;
    outcome = error.result;
  } finally {
    restore();
  }
  after?.(outcome === RESTART ? -errno.EINTR : outcome);
  return outcome;
}
