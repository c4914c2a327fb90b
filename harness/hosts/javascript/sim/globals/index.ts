/**
 * Replaces the functions of this thread through which code reaches time, chance and the outside. Outside a node's code, they
 * behave as before. They must be replaced before a user's module is imported, because libraries keep them in variables.
 */
import { syncBuiltinESMExports } from 'node:module';
import { replaceFiles } from '../files/index.ts';
import { replaceSqlite } from '../files/sqlite.ts';
import { replaceFetch } from '../sockets/fetch.ts';
import { replaceHttp } from '../sockets/http.ts';
import { replaceNames } from '../sockets/names.ts';
import { replaceNet } from '../sockets/net.ts';
import { replaceClocks, replaceDateFormats, replaceEventTimes } from './clocks.ts';
import { watchForContinuations } from './continuations.ts';
import { replaceKeyGeneration } from './keys.ts';
import { replaceLifetimes } from './lifetimes.ts';
import { replaceListeners } from './listeners.ts';
import { replaceLocks } from './locks.ts';
import { showMainThread } from './main-thread.ts';
import { guardNativeWrites } from './native-writes.ts';
import { refuseInputAndOutput, watchForNativeWork } from './outside.ts';
import { replaceProcess } from './process.ts';
import { replaceRandomness } from './random.ts';
import { countReplacements } from './replace.ts';
import { replaceSubtle } from './subtle.ts';
import {
  replaceBlobStreams,
  replaceCompression,
  replaceCryptoJobs,
  replaceWebAssembly,
} from './thread-pool.ts';
import { replaceTimers } from './timers.ts';
import { replaceUserTiming } from './user-timing.ts';

/** Each simulation calls this again, because a test's fake timers or mocks may have put other functions in place. */
export function replaceGlobals(): void {
  const before = countReplacements();

  replaceClocks();
  replaceRandomness();
  replaceTimers();
  replaceProcess();
  replaceListeners();
  replaceFetch();
  if (before === 0) replaceOnce();

  if (countReplacements() > before) syncBuiltinESMExports();
}

function replaceOnce(): void {
  replaceNames();
  replaceNet();
  replaceHttp();
  replaceFiles();
  replaceSqlite();
  guardNativeWrites();

  replaceSubtle();
  replaceKeyGeneration();
  replaceCryptoJobs();
  replaceCompression();
  replaceWebAssembly();
  replaceBlobStreams();

  replaceDateFormats();
  replaceEventTimes();
  replaceUserTiming();
  replaceLifetimes();
  replaceLocks();
  showMainThread();
  refuseInputAndOutput();
}

/** Guards a simulation of a user's system. Returns a function that ends the part of the guard that costs time. */
export function guardSimulation(isAsynchronous: boolean): () => void {
  replaceGlobals();
  return isAsynchronous ? watchForNativeWork() : watchForContinuations();
}
