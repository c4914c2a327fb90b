/** Finds the jar or folder that a class comes from, so that its other classes have sites before they are loaded. */
import { createHash } from 'node:crypto';
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { unescape } from 'node:querystring';
import { fileStatFingerprint } from '../binaries/binary.ts';
import { fromBytePath, toBytePath } from '../client/files/protocol.ts';
import { realName } from '../kernel/file-names.ts';
import type { FileView } from '../view/file-view.ts';
import { namesIn } from '../view/listing.ts';
import type { Mounts } from '../world/mounts.ts';
import { ClassFile, unlessMalformed } from './classes/class-file.ts';
import { classesInJar } from './classes/jar.ts';
import { JavaLibrary } from './classes/library.ts';
import { rewriteClass, type RewrittenClass } from './classes/rewrite.ts';

/** Captures the outermost file, also of `jar:file:/app.jar!/lib/a.jar!/` and `jar:nested:/app.jar/!lib/a.jar!/`. */
const SOURCE_URL = /^(?:jar:)?(?:file|nested):\/*(\/.*?)(?:!\/.*|\/!.*)?$/;
/** Ends the walk of a folder whose links form a cycle. */
const MAX_FOLDER_ENTRIES = 100_000;

export interface ProgramFiles {
  readonly view: FileView | undefined;
  readonly mounts: Mounts;
}

export interface ClassSource {
  readonly library: JavaLibrary;
  readonly path: string;
}

/** Returns a cache for all runs of a tracer. It starts anew when it has `limit` values. */
function boundedCache<Value>(limit: number): (key: string, create: () => Value) => Value {
  const values = new Map<string, Value>();
  return (key, create) => {
    if (!values.has(key)) {
      if (values.size === limit) values.clear();
      values.set(key, create());
    }
    return values.get(key)!;
  };
}

const libraries = boundedCache<JavaLibrary>(512);
const rewrittenClasses = boundedCache<RewrittenClass | undefined>(20_000);

/** Returns undefined if the class cannot be rewritten. */
export function rewriteOnce(key: string, bytes: Buffer): RewrittenClass | undefined {
  return rewrittenClasses(key, () => unlessMalformed(() => rewriteClass(new ClassFile(bytes))));
}

/** Returns the file in the URL of a code source. That of a folder ends with a slash. */
export function pathOfSource(url: string): string | undefined {
  const path = SOURCE_URL.exec(url)?.[1];
  return path && unescape(path);
}

/** For a class that is in no file. Returns undefined if it has no source either, as generated proxies do not. */
export function standaloneSource(bytes: Buffer): ClassSource | undefined {
  const { name, sourceFile = '' } = new ClassFile(bytes);
  return sourceFile.includes('.')
    ? { library: JavaLibrary.ofClass(idOf([bytes]), bytes), path: `${name}.class` }
    : undefined;
}

/** The sources of one process. */
export class ClassSources {
  readonly #pid: number;
  readonly #files: ProgramFiles;
  readonly #sources = new Map<string, ClassSource | undefined>();

  constructor(pid: number, files: ProgramFiles) {
    this.#pid = pid;
    this.#files = files;
  }

  find(path: string, className: string): ClassSource | undefined {
    const isFolder = path.endsWith('/');
    // A folder on the class path may be a whole project, so only the class's outermost package is read.
    const root = isFolder ? path + className.slice(0, className.indexOf('/') + 1) : path;
    if (!this.#sources.has(root)) {
      const library = isFolder ? this.#readFolder(root, root !== path) : this.#readJar(path);
      this.#sources.set(root, library && { library, path: path.replace(/(?<=.)\/$/, '') });
    }
    return this.#sources.get(root);
  }

  #readJar(path: string): JavaLibrary | undefined {
    const version = fileStatFingerprint(this.#realPath(path));
    if (version === undefined) return undefined;
    return libraries(version, () => {
      const jar = this.#read(path);
      return JavaLibrary.cached(idOf([jar]), classesInJar(jar));
    });
  }

  #readFolder(root: string, isRecursive: boolean): JavaLibrary {
    const classes: Buffer[] = [];
    const folders = [root];
    for (const folder of folders)
      for (const name of this.#list(folder).sort()) {
        if (name.endsWith('.class')) classes.push(this.#read(join(folder, name)));
        else if (isRecursive && !name.includes('.') && folders.length + classes.length < MAX_FOLDER_ENTRIES)
          folders.push(join(folder, name));
      }
    const id = idOf(classes);
    return libraries(id, () => JavaLibrary.cached(id, classes));
  }

  #realPath(path: string): string {
    const { view, mounts } = this.#files;
    return view === undefined ? `/proc/${this.#pid}/root${mounts.realPath(path)}` : realName(path);
  }

  /** What cannot be read counts as empty, here and in `#list`. Its classes then stand alone. */
  #read(path: string): Buffer {
    try {
      const real = this.#realPath(path);
      return statSync(real).isFile() ? readFileSync(real) : Buffer.alloc(0);
    } catch {
      return Buffer.alloc(0);
    }
  }

  #list(path: string): string[] {
    const { view } = this.#files;
    try {
      if (view === undefined) return readdirSync(this.#realPath(path));
      const folder = view.find(toBytePath(path))?.subfolder;
      return folder === undefined ? [] : namesIn(view.tree, folder).map(fromBytePath);
    } catch {
      return [];
    }
  }
}

function idOf(contents: readonly Buffer[]): string {
  return contents
    .reduce((hash, bytes) => hash.update(bytes), createHash('sha1'))
    .digest('hex')
    .slice(0, 16);
}
