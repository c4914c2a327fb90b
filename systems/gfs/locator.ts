/** Finds the chunks of a file for a client, from the cache or from the master. */
import { isLocation, type Location } from './requests.ts';
import { Locations } from './locations.ts';
import type { Operation } from './operation.ts';
import { MASTER } from './roles.ts';
import type { Settings } from './settings.ts';

/** Identifies the chunk to look up and the purpose of the lookup. */
export interface LookupRequest {
  readonly path: string;
  /** The chunk index, or -1 for the last chunk. */
  readonly index: number;
  readonly isForWriting: boolean;
  /** Whether to create the file if it does not exist. */
  readonly create: boolean;
}

export class Locator {
  readonly #locations: Locations;

  constructor(settings: Settings, now: () => number) {
    this.#locations = new Locations(settings.cacheFor, now);
  }

  /**
   * Calls `callback` with the location. If the file does not exist, calls `missing`, which by default fails the operation.
   */
  locate(
    operation: Operation,
    lookup: LookupRequest,
    callback: (location: Location) => void,
    missing = (): void => operation.refuse('no-such-file', MASTER),
  ): void {
    const { path, index, isForWriting, create } = lookup;
    const cached = index < 0 ? undefined : this.#locations.get(path, index, isForWriting);
    if (cached !== undefined) return callback(cached);
    const retry = (): void => operation.retry(() => this.locate(operation, lookup, callback, missing));
    const body = { f: 'locate', path, index, for: isForWriting ? 'mutate' : 'read', create };
    operation.request(MASTER, body, { matters: !isForWriting || create }, (response) => {
      if (response !== undefined && 'refused' in response && response.refused === 'no-such-file')
        return missing();
      if (response !== undefined && 'refused' in response && response.refused === 'bad-request')
        return operation.refuse('bad-request', MASTER);
      if (response === undefined || !('ok' in response) || !isLocation(response.ok)) return retry();
      const { handle } = response.ok;
      if (handle !== null) this.#locations.put(path, { ...response.ok, handle }, isForWriting);
      callback(response.ok);
    });
  }

  /** Drops a cached location that turned out to be wrong. */
  forget(path: string, index: number): void {
    this.#locations.forget(path, index);
  }
}
