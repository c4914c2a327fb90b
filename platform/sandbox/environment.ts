/** Environment variables of the user's shell that would point nodes or clients somewhere other than the run's nodes. */

/** Proxy settings, with which nodes would connect to each other through a proxy that the sandbox cannot reach. */
const PROXY_VARIABLE_PATTERN = /^((https?|all|ftp|grpc|socks|no)_proxy|NODE_USE_ENV_PROXY|NOTIFY_SOCKET)$/i;

/** Addresses, folders and credentials that the shipped systems and their client libraries read. */
const VENDOR_VARIABLES = [
  /^ETCD_(\w+_URLS|\w+_DIR|\w*CERT\w*|\w*KEY_FILE|CONFIG_FILE|DISCOVERY\w*|INITIAL_\w+|NAME|PROXY\w*)$/,
  /^PG[A-Z_]+$/,
  /^(MYSQL|MARIADB)_(HOME|HOST|PWD|TCP_PORT|UNIX_PORT)$/,
  /^(REDISCLI|RABBITMQ|ERL_EPMD)_/,
];

/**
 * Returns `env` without the `PROXY_VARIABLE_PATTERN` variables, and for a built-in system also without the `VENDOR_VARIABLES` variables. A user's
 * own program may rely on the latter.
 */
export function withoutRedirectingVariables(
  env: Readonly<Record<string, string>>,
  { isShipped }: { readonly isShipped: boolean },
): Record<string, string> {
  const patterns = isShipped ? [PROXY_VARIABLE_PATTERN, ...VENDOR_VARIABLES] : [PROXY_VARIABLE_PATTERN];
  return Object.fromEntries(
    Object.entries(env).filter(([name]) => !patterns.some((pattern) => pattern.test(name))),
  );
}
