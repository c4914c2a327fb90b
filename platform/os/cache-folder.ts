import { homedir } from 'node:os';
import { join } from 'node:path';

/** The folder in which all programs of the user keep their caches. */
export const userCacheFolder = (): string => process.env['XDG_CACHE_HOME'] || join(homedir(), '.cache');
