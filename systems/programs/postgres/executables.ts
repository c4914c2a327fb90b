/** Debian's binary directories for each version, newest first so that the newest installed version is used. */
export const BINARY_FOLDERS = [18, 17, 16, 15, 14, 13, 12, 11, 10, 9.6, 9.5].map(
  (version) => `/usr/lib/postgresql/${version}/bin`,
);
