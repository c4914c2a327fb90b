/**
 * Replaces the functions of this thread through which code reaches time, chance and the outside. Outside a node's code, they
 * behave as before. They must be replaced before a user's module is imported, because libraries keep them in variables.
 */
import { syncBuiltinESMExports } from 'node:module';
import { adaptSharedPackages } from '../adapters/shared.ts';
import { replaceFiles } from '../files/index.ts';
import { replaceSqlite } from '../files/sqlite.ts';
import { replaceFetch } from '../sockets/fetch.ts';
import { replaceHttp } from '../sockets/http.ts';
import { replaceNames } from '../sockets/names.ts';
import { replaceNet } from '../sockets/net.ts';
import { guardBuiltIns } from './built-in-modules.ts';
import { replaceClocks, replaceDateFormats, replaceEventTimes } from './clocks.ts';
import { replaceContexts } from './contexts.ts';
import { watchForContinuations } from './continuations.ts';
import { replaceKeyEncryption } from './encrypted-keys.ts';
import { replaceFlagReaders } from './flags.ts';
import { replaceKeyGeneration } from './keys.ts';
import { replaceLifetimes } from './lifetimes.ts';
import { replaceListeners } from './listeners.ts';
import { replaceLocks } from './locks.ts';
import { showMainThread } from './main-thread.ts';
import { guardNativeWrites } from './native-writes.ts';
import { refuseInputAndOutput, watchForNativeWork } from './outside.ts';
import { watchForPatches } from './patches.ts';
import { replaceProcess } from './process.ts';
import { replaceRandomness } from './random.ts';
import { countReplacements } from './replace.ts';
import { replaceReports } from './reports.ts';
import { replaceRsaPadding } from './rsa-padding.ts';
import { replaceSigners } from './signatures.ts';
import { countWatched } from './slots.ts';
import { replaceStamps } from './stamps.ts';
import { replaceSubscriptions } from './subscriptions.ts';
import { replaceSubtle } from './subtle.ts';
import { replaceSurroundings } from './surroundings.ts';
import {
  replaceBlobStreams,
  replaceCompression,
  replaceCryptoJobs,
  replaceWebAssembly,
} from './thread-pool.ts';
import { replaceTimeZone } from './time-zone.ts';
import { replaceTimers } from './timers.ts';
import { replaceUserTiming } from './user-timing.ts';
import { replaceUsers } from './users.ts';
import { interceptDefinitions, watchBuiltIns } from './watched-objects.ts';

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
  adaptSharedPackages();
  guardNativeWrites();
  replaceReports();
  replaceUsers();

  replaceSubtle();
  replaceKeyGeneration();
  replaceKeyEncryption();
  replaceSigners();
  replaceRsaPadding();
  replaceCryptoJobs();
  replaceCompression();
  replaceWebAssembly();
  replaceBlobStreams();

  replaceTimeZone(globalThis);
  replaceDateFormats(globalThis);
  replaceContexts();
  replaceSurroundings();
  replaceFlagReaders();
  replaceSubscriptions();
  replaceEventTimes();
  replaceUserTiming();
  replaceStamps();
  replaceLifetimes();
  replaceLocks();
  showMainThread();
  refuseInputAndOutput();
  guardBuiltIns();
  interceptDefinitions();
}

/** Guards a simulation of a user's system. Returns a function that undoes its patches, and ends the part of the guard that costs time. */
export function guardSimulation(isAsynchronous: boolean): () => void {
  replaceGlobals();
  if (countWatched() === 0) watchBuiltIns();

  const stops = [watchForPatches(), isAsynchronous ? watchForNativeWork() : watchForContinuations()];
  return () => stops.forEach((stop) => stop());
}
