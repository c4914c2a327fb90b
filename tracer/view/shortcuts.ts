/** Symbolic links that give real files short paths, for the places where a path's length is limited. */
import { mkdirSync, symlinkSync } from 'node:fs';
import { bytesOf, type BytePath } from '../client/files/protocol.ts';

/** The longest path that the tracer passes to a system call. A folder can be nested far deeper than PATH_MAX. */
const MAX_REAL_PATH = 1200;
const MAX_LINK_TARGET = 4000;

export class Shortcuts {
  readonly #folder: BytePath;
  readonly #links = new Map<string, BytePath>();

  constructor(folder: BytePath) {
    this.#folder = folder;
  }

  /** Returns a link to `target`, whose last part is `name` if that is given. */
  linkTo(target: BytePath, name?: BytePath): BytePath {
    const key = `${target}\0${name ?? ''}`;
    let link = this.#links.get(key);
    if (link !== undefined) return link;
    link = `${this.#folder}/link-${this.#links.size}`;
    if (name !== undefined) mkdirSync(bytesOf(link));
    link += name === undefined ? '' : `/${name}`;
    symlinkSync(bytesOf(target), bytesOf(link));
    this.#links.set(key, link);
    return link;
  }

  /** Returns a path of at most `MAX_REAL_PATH` bytes that has the same meaning and the same last part. */
  shorten(path: BytePath): BytePath {
    while (path.length > MAX_REAL_PATH) {
      const cut = path.lastIndexOf('/', MAX_LINK_TARGET);
      path = this.linkTo(path.slice(0, cut)) + path.slice(cut);
    }
    return path;
  }
}
