/** Runs the `go` command. */

/** A problem with the package or the Go installation. The message tells the user what to change. */
export class GoTestError extends Error {
  override readonly name = 'GoTestError';
}

export interface GoContext {
  readonly cwd: string;
  readonly env?: { readonly [name: string]: string };
  /** The `go` executable. Defaults to the one on the PATH. */
  readonly executable?: string;
  readonly signal?: AbortSignal;
}

/** Returns the command's stdout. */
export async function runGo(args: readonly string[], context: GoContext): Promise<string> {
  const { cwd, env = {}, executable = 'go', signal } = context;
  const { execa } = await import('execa');
  const result = await execa(executable, args, {
    cwd,
    env,
    reject: false,
    stdin: 'ignore',
    ...(signal && { cancelSignal: signal }),
  });
  signal?.throwIfAborted();
  if (result.code === 'ENOENT') {
    throw new GoTestError('go is not on the PATH; install Go 1.22 or later from https://go.dev/dl');
  }
  if (result.failed) {
    throw new GoTestError(
      `"go ${args[0]}" failed in ${cwd}:\n${result.stderr || result.stdout || result.shortMessage}`,
    );
  }
  return result.stdout;
}

export interface Toolchain {
  /** The Go version, such as `go1.26.3`. */
  readonly version: string;
  readonly root: string;
  readonly moduleCache: string;
  /** The path of `go.work`, or an empty string. */
  readonly workspace: string;
}

const MIN_GO_MINOR_VERSION = 22;

/** Returns the toolchain that `go` selects in `context.cwd`. */
export async function toolchainOf(context: GoContext): Promise<Toolchain> {
  const printed = await runGo(['env', 'GOVERSION', 'GOROOT', 'GOMODCACHE', 'GOWORK'], context);
  const [version = '', root = '', moduleCache = '', workspace = ''] = printed.split(/\r?\n/);
  if (Number(/go1\.(\d+)/.exec(version)?.[1] ?? 0) < MIN_GO_MINOR_VERSION) {
    throw new GoTestError(
      `Go 1.${MIN_GO_MINOR_VERSION} or later is required, but found ${version || 'an older version'}; see https://go.dev/dl`,
    );
  }
  return { version, root, moduleCache, workspace: workspace === 'off' ? '' : workspace };
}
