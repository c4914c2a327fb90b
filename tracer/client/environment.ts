/**
 * The environment variables of traced programs. They are an input of a run even if no program reads them, because their
 * size moves the stack and the heap, and runtimes put their names into hash tables.
 */
import { userInfo } from 'node:os';
import { wildcardSource } from '../../history/wildcard.ts';

type Variables = Readonly<Record<string, string>>;

/** What a run folder keeps of the environment. */
export interface EnvironmentRecord {
  readonly lengths: Readonly<Record<string, number>>;
  /** The values of the `RESTORED_VARIABLES` variables. */
  readonly values: Readonly<Record<string, string>>;
}

export interface EnvironmentOptions {
  /** The environment of the run that this one replays. */
  readonly recordedEnvironment?: EnvironmentRecord | undefined;
  /** Gives programs this machine's values even where that changes the size of the environment, instead of stand-ins. */
  readonly usesOwnVariables?: boolean | undefined;
  /** A command keeps the user's locale and terminal, which the nodes and clients of a plan do not get. */
  readonly isCommand?: boolean;
}

/** Variables that only say that this is CI. They are the same in every job, and tests use them to decide whether to run. */
const CI_FLAG =
  /^(CI|CONTINUOUS_INTEGRATION|CI_SERVER|(GITHUB|GITEA|FORGEJO)_ACTIONS|(GITLAB|CIRRUS)_CI|CIRCLECI|TRAVIS|BUILDKITE|TF_BUILD|DRONE|APPVEYOR|SEMAPHORE|CODEBUILD_CI)$/;
/** Variables whose recorded values suit any machine. */
export const RESTORED_VARIABLES = new RegExp(
  `^(TZ|USER|LOGNAME|LANG|LANGUAGE|LC_[A-Z]+|TERM)$|${CI_FLAG.source}`,
);
/** The usual values of these variables, which are no secret. Any other value is recorded only by its length. */
const PUBLIC_VALUES: readonly (readonly [name: RegExp, value: RegExp])[] = [
  [CI_FLAG, /^(true|false|yes|no|[01]|woodpecker)$/i],
  [/^(LANG|LC_)/, /^((C|POSIX|[a-z]{2,3}(_[A-Z]{2})?)(\.(UTF-8|utf8|ISO-8859-\d+))?(@euro)?(:|$))*$|^UTF-8$/],
  [
    /^TZ$/,
    /^:?(\/etc\/localtime|[A-Z]{3,4}([+-]?\d\d?([A-Z]{3,4})?)?|(A[a-z]+[ac]|Europe|Indian|Pacific|Etc|US)(\/[A-Z][A-Za-z_-]+){1,2}([+-]\d\d?)?)$/,
  ],
  [
    /^TERM$/,
    /^(dumb|unknown|linux|vt\d{3}|xterm|screen|tmux|rxvt|alacritty|foot)([-.](\d*color|xterm|kitty|ghostty|unicode))*$/,
  ],
];

/** Variables that differ between two terminals or two CI jobs on one machine. */
const VOLATILE_VARIABLES =
  /^(_|PWD|OLDPWD|SHLVL|INIT_CWD|COLUMNS|LINES|WINDOWID|DISPLAY|STY|TMUX.*|COLORTERM|TERM_.*|LS_COLORS|(SSH|XDG_SESSION|DBUS|VSCODE|ITERM|KITTY|GNOME|npm|GITHUB|RUNNER|ACTIONS|VITEST)_.*|COLOR|NODE|EDITOR|INVOCATION_ID|JOURNAL_STREAM|NODE_CHANNEL_.*|FAULTLINE_(CALL_LOG|DATE))$/;
/** Those that GitLab and Woodpecker define. Other names that start with `CI_` are the user's own. */
const CI_JOB_VARIABLES =
  /^CI_(API|APPLICATION|BUILDS?|COMMIT|CONCURRENT|CONFIG|DEBUG|DEFAULT|DEPENDENCY|DEPLOY|DISPOSABLE|ENVIRONMENT|EXTERNAL|FORGE|GITLAB|HAS|JOB|KUBERNETES|MACHINE|MERGE|NODE|OPEN|PAGES|PIPELINE|PREV|PROJECT|REGISTRY|RELEASE|REPO|REPOSITORY|RUNNER|SERVER|SHARED|STEP|SYSTEM|TEMPLATE|TRIGGER|UPSTREAM|WORKFLOW|WORKSPACE)(_|$)/;
/** Hides RDRAND and RDSEED from OpenSSL, also on processors where the tracer cannot intercept `cpuid`. */
const OPENSSL_CAPABILITIES = '~0x4000000000000000:~0x40000';
const PREFERENCE_VARIABLE = /^(LANGUAGE|LC_\w+|TERM|PAGER|VISUAL|MAIL|HOSTNAME)$/;
const FIXED_VARIABLES = { LANG: 'C.UTF-8', SHELL: '/bin/sh' } as const;
/** A run that writes a cache differs from the next one, which finds it. */
const CACHE_DISABLING_VARIABLES = { PYTHONDONTWRITEBYTECODE: '1' } as const;
/** Variables that a replay gets even if the recording lacked them. The tracer gives `HOME` a fixed value. */
const MACHINE_SPECIFIC_VARIABLES = /^(HOME|LD_LIBRARY_PATH|FAULTLINE_\w+)$/;
/** Variables without which programs may not start. They are always inherited, and never replaced. */
const REQUIRED_VARIABLES = /^(PATH|HOME|LD_LIBRARY_PATH)$/;
/** `PATH` is padded to a multiple of `unit`, with at least `reserve` bytes for a longer one in a replay. */
const PATH_PADDING = { unit: 2048, reserve: 1024 } as const;

/** Returns the environment of any traced command. */
export function stableEnvironment(env: NodeJS.ProcessEnv): Record<string, string> {
  const keptVariables = Object.entries({ ...env, OPENSSL_ia32cap: OPENSSL_CAPABILITIES })
    .filter(([name]) => CI_FLAG.test(name) || !(VOLATILE_VARIABLES.test(name) || CI_JOB_VARIABLES.test(name)))
    .sort(([one], [other]) => (one < other ? -1 : 1));
  return Object.fromEntries(keptVariables);
}

/** Returns the variables whose names match one of the patterns, in which `*` is any text, and those that every run needs. */
export function variablesMatching(env: Variables, patterns: readonly string[]): Variables {
  const namePattern = new RegExp(`^(${patterns.map((pattern) => wildcardSource(pattern)).join('|')})$`);
  const isKept = (name: string): boolean =>
    [namePattern, REQUIRED_VARIABLES, MACHINE_SPECIFIC_VARIABLES, RESTORED_VARIABLES].some((pattern) =>
      pattern.test(name),
    );
  return Object.fromEntries(Object.entries(env).filter(([name]) => isKept(name)));
}

/**
 * Returns the environment of a run's programs, and its record. A replay has the recorded names and lengths: further
 * variables are left out, and a stand-in replaces a value that is missing or has another length. A program that does not
 * read the variable cannot tell the difference.
 */
export function tracedEnvironment(
  inheritedVariables: Variables,
  { recordedEnvironment, usesOwnVariables = false, isCommand = false }: EnvironmentOptions = {},
): { env: Variables; record: EnvironmentRecord } {
  const baseVariables = isCommand
    ? inheritedVariables
    : { TZ: 'UTC', ...inheritedVariables, ...FIXED_VARIABLES };
  const all = stableEnvironment({
    ...CACHE_DISABLING_VARIABLES,
    ...baseVariables,
    ...recordedEnvironment?.values,
  });
  const available = Object.entries(all).filter(([name]) => isCommand || !PREFERENCE_VARIABLE.test(name));
  const lengths = recordedEnvironment
    ? Object.entries(recordedEnvironment.lengths)
    : available.map(([name, value]) => [name, paddedLengthOf(name, value)] as const);
  const resized = lengths.map(([name, length]): readonly [string, string] => {
    const ownValue = Object.hasOwn(all, name) ? padPath(name, all[name]!, length) : undefined;
    if (
      ownValue !== undefined &&
      (usesOwnVariables || REQUIRED_VARIABLES.test(name) || Buffer.byteLength(ownValue) === length)
    )
      return [name, ownValue];
    return [usesOwnVariables ? placeholderName(name) : name, placeholderValue(name, length)];
  });
  const env = Object.fromEntries([
    ...available.filter(([name]) => MACHINE_SPECIFIC_VARIABLES.test(name)),
    ...resized,
  ]);
  const keptVariables = Object.entries(env).filter(([name]) => name !== 'HOME');
  const record = {
    lengths: Object.fromEntries(keptVariables.map(([name, value]) => [name, Buffer.byteLength(value)])),
    values: Object.fromEntries(
      keptVariables.filter(
        ([name, value]) => recordedEnvironment?.values[name] === value || isPublic(name, value),
      ),
    ),
  };
  return { env, record };
}

function isPublic(name: string, value: string): boolean {
  if (name === 'USER' || name === 'LOGNAME') return value === accountName();
  return (
    RESTORED_VARIABLES.test(name) &&
    PUBLIC_VALUES.some(([names, values]) => names.test(name) && values.test(value))
  );
}

function accountName(): string | undefined {
  try {
    return userInfo().username;
  } catch {
    // The user has no entry in /etc/passwd, as is common in containers.
    return undefined;
  }
}

/** Returns a name of the same length that no program reads. It usually sorts like `name`, too. */
export function placeholderName(name: string): string {
  return name.slice(0, -1) + (name.endsWith('z') ? 'y' : 'z');
}

/** Returns a value that does no harm if a program takes it for a path. */
function placeholderValue(name: string, length: number): string {
  const path = /^(TMPDIR|XDG_CACHE_HOME)$/.test(name) ? '/tmp' : '/dev/null';
  return length < path.length ? '_'.repeat(length) : path.padStart(length, '/');
}

function paddedLengthOf(name: string, value: string): number {
  const length = Buffer.byteLength(value);
  const { unit, reserve } = PATH_PADDING;
  return name === 'PATH' ? Math.ceil((length + reserve) / unit) * unit : length;
}

/** Lengthens a path with slashes, which do not change its meaning. `PATH` gets the root folder as its last entry. */
function padPath(name: string, value: string, length: number): string {
  const slashes = '/'.repeat(Math.max(0, length - Buffer.byteLength(value)));
  if (name === 'PATH') return slashes.length < 2 ? value : `${value}:${slashes.slice(1)}`;
  return /(_HOME|_DIR|_ROOT|PATH|_FILE|TMPDIR)$/.test(name) && value.startsWith('/')
    ? slashes + value
    : value;
}
