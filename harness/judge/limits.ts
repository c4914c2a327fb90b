/** Default resource limits for checking. */

/** The time in ms after which the verdict is `unknown`. */
export const CHECK_TIMEOUT_MS = 120_000;
/** The bytes that the search of one key may use before its verdict is `unknown`. */
export const CHECK_MEMORY = 2 ** 30;
