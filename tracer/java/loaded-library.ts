/** A jar or a folder of classes in one JVM. */
import { packCodeMap } from '../client/coverage/code-map.ts';
import type { NamedFunction } from '../client/coverage/named-functions.ts';
import { LoadedFile } from '../probes/breakpoints/loaded-file.ts';
import type { ClassSource } from './class-sources.ts';
import type { JavaLibrary } from './classes/library.ts';

export class LoadedLibrary extends LoadedFile {
  declare readonly binary: JavaLibrary;
  readonly #isOwn: (method: string) => boolean;

  /** The methods whose names start with `ownPrefix` are the program's own. The others belong to its dependencies. */
  constructor({ library, path }: ClassSource, base: number, ownPrefix: string) {
    super({ binary: library, path, source: path, base });
    this.#isOwn = (method) => method.startsWith(ownPrefix);
  }

  namedFunctions(): NamedFunction[] {
    return this.binary.methods.map(({ name, start, end }) => ({
      name,
      start,
      end,
      origin: this.#isOwn(name) ? 'own' : 'dependency',
    }));
  }

  packedMap(): string {
    return packCodeMap(this.binary.codeMap(this.#isOwn)).toString('base64');
  }
}
