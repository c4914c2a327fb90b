/**
 * The environment variables of traced programs. They are an input of a run even if no program reads them, because their
 * size moves the stack and the heap.
 */
type Variables = Readonly<Record<string, string>>;

/** What a run folder keeps of the environment. */
export interface EnvironmentRecord {
  readonly lengths: Readonly<Record<string, number>>;
  readonly timeZone: string;
}

/** Variables that differ between two terminals or two CI jobs on one machine. */
const VOLATILE =
  /^(_|PWD|OLDPWD|SHLVL|INIT_CWD|COLUMNS|LINES|WINDOWID|DISPLAY|STY|TMUX.*|COLORTERM|TERM_.*|LS_COLORS|(SSH|XDG_SESSION|DBUS|VSCODE|ITERM|KITTY|GNOME|npm|GITHUB|RUNNER|ACTIONS|CI|VITEST)_.*|COLOR|NODE|EDITOR|INVOCATION_ID|JOURNAL_STREAM|NODE_CHANNEL_.*)$/;
/** Hides RDRAND and RDSEED from OpenSSL, also on processors where the tracer cannot intercept `cpuid`. */
const OPENSSL_CAPABILITIES = '~0x4000000000000000:~0x40000';
/** The user's preferences, which the nodes and clients of a plan do not get. */
const PREFERENCES = /^(LANGUAGE|LC_\w+|TERM|PAGER|VISUAL|MAIL|HOSTNAME)$/;
const FIXED = { LANG: 'C.UTF-8', SHELL: '/bin/sh' } as const;
/** Variables that a replay gets even if the recording lacked them, because the machine's programs may need them. */
const OF_MACHINE = /^(LD_LIBRARY_PATH|FAULTLINE_\w+)$/;
const PADDING = 'FAULTLINE_PADDING';
/** The size of the environment is a multiple of `unit`, with at least `reserve` bytes for longer values in a replay. */
const SIZE = { unit: 4096, reserve: 2048 } as const;

/** Returns whether a variable only takes up space. */
export function isFiller(name: string): boolean {
  return name === PADDING || /^_FL\d+$/.test(name);
}

/** Returns the environment of any traced command. */
export function stableEnvironment(env: NodeJS.ProcessEnv): Record<string, string> {
  const kept = Object.entries({ ...env, OPENSSL_ia32cap: OPENSSL_CAPABILITIES })
    .filter(([name]) => !VOLATILE.test(name))
    .sort(([one], [other]) => (one < other ? -1 : 1));
  return Object.fromEntries(kept);
}

/**
 * Returns the environment of a plan's nodes and clients, and its record. With `recorded`, the environment resembles that
 * of the recording: further variables are left out, and fillers take the space of missing ones.
 */
export function planEnvironment(
  inherited: Variables,
  recorded?: EnvironmentRecord,
): { env: Variables; record: EnvironmentRecord } {
  const timeZone = recorded?.timeZone ?? inherited['TZ'] ?? 'UTC';
  const available = Object.entries(stableEnvironment({ ...inherited, ...FIXED, TZ: timeZone })).filter(
    ([name]) => !PREFERENCES.test(name) && !isFiller(name),
  );
  const record = recorded ?? {
    lengths: Object.fromEntries(available.map(([name, value]) => [name, Buffer.byteLength(value)])),
    timeZone,
  };
  const kept = available.filter(([name]) => Object.hasOwn(record.lengths, name) || OF_MACHINE.test(name));
  const missing = Object.entries(record.lengths).filter(([name]) => !kept.some(([other]) => other === name));
  const fillers = missing.map(([name, length], index) => filler(`_FL${index}`, name.length + length));
  const wanted = Math.ceil((sizeOf(Object.entries(record.lengths)) + SIZE.reserve) / SIZE.unit) * SIZE.unit;
  const size = sizeOf([...kept, ...fillers].map(([name, value]) => [name, Buffer.byteLength(value)]));
  return { env: Object.fromEntries([...kept, ...fillers, filler(PADDING, wanted - size)]), record };
}

function filler(name: string, size: number): readonly [string, string] {
  return [name, '_'.repeat(Math.max(0, size - name.length))];
}

/** Each variable also takes an equals sign, a NUL and a pointer. */
function sizeOf(lengths: readonly (readonly [string, number])[]): number {
  return lengths.reduce((sum, [name, length]) => sum + name.length + length + 10, 0);
}
