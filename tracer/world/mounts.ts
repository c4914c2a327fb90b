/**
 * The mounts of a run. Where the machine allows none, and for those that only one node sees, the tracer redirects the
 * paths in system calls instead (`calls/translation/paths.ts`).
 */
import { chmodSync, mkdirSync } from 'node:fs';
import { join, normalize } from 'node:path';
import { sys, throwIfError } from '../kernel/libc.ts';

const RECURSIVE_BIND = 0x1000 | 0x4000;

interface Redirection {
  readonly shown: string;
  readonly real: string;
  /** The only group that sees it. */
  readonly group?: string;
  /** The entries of `shown` that stay visible. */
  readonly kept?: ReadonlySet<string>;
}

export class Mounts {
  /** The folders that `mountEmpty` has really covered. */
  readonly emptied: string[] = [];
  readonly #areReal: boolean;
  readonly #folder: string;
  /** Latest first. */
  readonly #redirections: Redirection[] = [];

  /** `folder` is the run's private folder. */
  constructor(areReal: boolean, folder: string) {
    this.#areReal = areReal;
    this.#folder = folder;
  }

  /** Earliest first. */
  get redirections(): readonly Redirection[] {
    return this.#redirections.toReversed();
  }

  get hasRedirections(): boolean {
    return this.#redirections.length > 0;
  }

  /** Covers `path` with an empty folder, and returns the path through which the tracer reaches that. */
  mountEmpty(path: string, mode: number, options = ''): string {
    if (!this.#areReal) return this.redirectToEmpty(path, mode);
    throwIfError(
      `mounting ${path}`,
      sys.mount('faultline', path, 'tmpfs', 0, `mode=${mode.toString(8)}${options}`),
    );
    this.emptied.push(path);
    return path;
  }

  /** Shows the file or folder `source` at `target`. Both are paths that programs see. */
  bind(source: string, target: string): void {
    if (this.#areReal)
      throwIfError(`mounting ${target}`, sys.mount(source, target, null, RECURSIVE_BIND, null));
    else this.redirect(target, this.realPath(source));
  }

  redirect(shown: string, real: string, group?: string): void {
    this.#redirections.unshift({ shown, real, ...(group !== undefined && { group }) });
  }

  redirectToEmpty(path: string, mode: number, group?: string): string {
    const real = join(this.#folder, `m${this.#redirections.length}`);
    mkdirSync(real);
    chmodSync(real, mode);
    this.redirect(path, real, group);
    return real;
  }

  /** Where nothing can be mounted: sends new entries of `path` to an empty folder, and leaves the `kept` ones in place. */
  redirectNewEntries(path: string, mode: number, kept: ReadonlySet<string>): void {
    this.redirectToEmpty(path, mode);
    this.#redirections[0] = { ...this.#redirections[0]!, kept };
  }

  /** Returns the path of the file that programs of `group` know as `path`. */
  realPath(path: string, group?: string): string {
    // A path that is real already, such as one from `/proc/self/maps`, may lie in a covered folder.
    if (!this.#areReal && isBelow(path, this.#folder)) return path;
    return this.#replacePrefix(path, 'shown', 'real', group);
  }

  shownPath(path: string, group: string): string {
    return this.#replacePrefix(path, 'real', 'shown', group);
  }

  #replacePrefix(path: string, from: 'shown' | 'real', to: 'shown' | 'real', group?: string): string {
    const plain = /\/(\/|\.\.?\/)/.test(path) ? normalize(path) : path;
    let best: Redirection | undefined;
    for (const one of this.#redirections)
      if (
        isBelow(plain, one[from]) &&
        (one.group ?? group) === group &&
        one[from].length > (best?.[from].length ?? 0)
      )
        best = one;
    if (best === undefined) return path;
    const rest = plain.slice(best[from].length);
    return best.kept?.has(rest.split('/')[1] ?? '') === true ? path : best[to] + rest;
  }
}

const isBelow = (path: string, folder: string): boolean =>
  path.startsWith(folder) && (path.length === folder.length || path[folder.length] === '/');
