import { existsSync, readdirSync } from 'node:fs';

const RELEASES_FOLDER = '/usr/lib/postgresql';

/** Debian's binary directories for each installed version, newest first so that the newest is used. */
export const BINARY_FOLDERS = (existsSync(RELEASES_FOLDER) ? readdirSync(RELEASES_FOLDER) : [])
  .filter((version) => /^\d+(\.\d+)?$/.test(version))
  .sort((a, b) => Number(b) - Number(a))
  .map((version) => `${RELEASES_FOLDER}/${version}/bin`);
