/**
 * The environment variables of traced programs. They are an input of a run even if no program reads them, because their
 * size moves the stack and the heap.
 */
type Variables = Readonly<Record<string, string>>;

/** What a run folder keeps of the environment. */
export interface EnvironmentRecord {
  readonly lengths: Readonly<Record<string, number>>;
  /** The values of the `RESTORED` variables. */
  readonly values: Readonly<Record<string, string>>;
}

/** Variables that differ between two terminals or two CI jobs on one machine. */
const VOLATILE =
  /^(_|PWD|OLDPWD|SHLVL|INIT_CWD|COLUMNS|LINES|WINDOWID|DISPLAY|STY|TMUX.*|COLORTERM|TERM_.*|LS_COLORS|(SSH|XDG_SESSION|DBUS|VSCODE|ITERM|KITTY|GNOME|npm|GITHUB|RUNNER|ACTIONS|CI|VITEST)_.*|COLOR|NODE|EDITOR|INVOCATION_ID|JOURNAL_STREAM|NODE_CHANNEL_.*)$/;
/** Hides RDRAND and RDSEED from OpenSSL, also on processors where the tracer cannot intercept `cpuid`. */
const OPENSSL_CAPABILITIES = '~0x4000000000000000:~0x40000';
/** The user's preferences, which the nodes and clients of a plan do not get. */
const PREFERENCES = /^(LANGUAGE|LC_\w+|TERM|PAGER|VISUAL|MAIL|HOSTNAME)$/;
const FIXED = { LANG: 'C.UTF-8', SHELL: '/bin/sh' } as const;
/** Variables that hold no secret, and whose recorded values suit any machine. */
const RESTORED = /^(TZ|USER|LOGNAME)$/;
/** Variables that a replay gets even if the recording lacked them. The tracer gives `HOME` a fixed value. */
const OF_MACHINE = /^(HOME|LD_LIBRARY_PATH|FAULTLINE_\w+)$/;
/** `PATH` is padded to a multiple of `unit`, with at least `reserve` bytes for a longer one in a replay. */
const PATH_LENGTH = { unit: 2048, reserve: 1024 } as const;

/** Returns the environment of any traced command. */
export function stableEnvironment(env: NodeJS.ProcessEnv): Record<string, string> {
  const kept = Object.entries({ ...env, OPENSSL_ia32cap: OPENSSL_CAPABILITIES })
    .filter(([name]) => !VOLATILE.test(name))
    .sort(([one], [other]) => (one < other ? -1 : 1));
  return Object.fromEntries(kept);
}

/**
 * Returns the environment of a plan's nodes and clients, and its record. With `recorded`, each variable has its recorded
 * length where possible, further ones are left out, and fillers take the place of missing ones.
 */
export function planEnvironment(
  inherited: Variables,
  recorded?: EnvironmentRecord,
): { env: Variables; record: EnvironmentRecord } {
  const all = stableEnvironment({ TZ: 'UTC', ...inherited, ...FIXED, ...recorded?.values });
  const available = Object.entries(all).filter(([name]) => !PREFERENCES.test(name));
  const record = recorded ?? {
    lengths: Object.fromEntries(
      available.filter(([name]) => name !== 'HOME').map(([name, value]) => [name, lengthOf(name, value)]),
    ),
    values: Object.fromEntries(available.filter(([name]) => RESTORED.test(name))),
  };
  const resized = Object.entries(record.lengths).map(([name, length]) =>
    Object.hasOwn(all, name)
      ? [name, padded(name, all[name]!, length)]
      : [fillerFor(name), '_'.repeat(length)],
  );
  const env = Object.fromEntries([
    ...available.filter(([name]) => OF_MACHINE.test(name)),
    ...resized,
  ]) as Variables;
  return { env, record };
}

/** Returns a name of the same length that no program reads. It usually sorts like `name`, too. */
export function fillerFor(name: string): string {
  return name.slice(0, -1) + (name.endsWith('z') ? 'y' : 'z');
}

function lengthOf(name: string, value: string): number {
  const length = Buffer.byteLength(value);
  const { unit, reserve } = PATH_LENGTH;
  return name === 'PATH' ? Math.ceil((length + reserve) / unit) * unit : length;
}

/** Lengthens a path with slashes, which do not change its meaning. `PATH` gets the root folder as its last entry. */
function padded(name: string, value: string, length: number): string {
  const slashes = '/'.repeat(Math.max(0, length - Buffer.byteLength(value)));
  if (name === 'PATH') return slashes.length < 2 ? value : `${value}:${slashes.slice(1)}`;
  return /(_HOME|_DIR|_ROOT|PATH|_FILE|TMPDIR)$/.test(name) && value.startsWith('/')
    ? slashes + value
    : value;
}
