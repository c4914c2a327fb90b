/** Default resource limits for checking. */

/** The time in ms after which the verdict is `unknown`. */
export const CHECK_TIMEOUT_MS = 120_000;
/** The memory limit in bytes for checking one key. If the limit is exceeded, the key's verdict is `unknown`. */
export const CHECK_MEMORY_BYTES = 2 ** 30;
