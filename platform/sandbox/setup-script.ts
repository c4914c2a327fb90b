/** The setup that every network namespace of a sandbox gets. */

/** How a host configures TCP in every namespace. */
export interface TcpTuning {
  /** Values by their path below `/proc/sys/net`. A setting that the kernel lacks is skipped. */
  readonly settings: Readonly<Record<string, string>>;
  /** Added to each `ip route` command. */
  readonly routeOptions: string;
}

/** Returns a shell script that applies `tuning` to the current namespace, starts its loopback device and runs `ip`. */
export function setupScript(
  { settings, routeOptions }: TcpTuning,
  ipCommands: readonly string[] = [],
): string {
  const writes = Object.entries(settings).map(
    ([name, value]) => `echo '${value}' 2>/dev/null >/proc/sys/net/${name}`,
  );
  const loopback = ['127.0.0.1', '127.0.0.0/8'].map(
    (prefix) => `route replace local ${prefix} dev lo table local src 127.0.0.1 ${routeOptions}`,
  );
  const batch = ['link set lo up', ...(routeOptions === '' ? [] : loopback), ...ipCommands];
  return [...writes, `ip -batch - <<END || exit 1\n${batch.join('\n')}\nEND\n`].join('\n');
}
