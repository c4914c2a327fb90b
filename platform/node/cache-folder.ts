/** Locates Faultline's folder in the user's cache. */
import { join } from 'node:path';

/** Returns undefined if the user has no home folder. The folder may not exist yet. */
export function cacheFolder(name: string): string | undefined {
  const { XDG_CACHE_HOME, LOCALAPPDATA, HOME } = process.env;
  const base = XDG_CACHE_HOME || LOCALAPPDATA || (HOME && join(HOME, '.cache'));
  return base ? join(base, 'faultline', name) : undefined;
}
