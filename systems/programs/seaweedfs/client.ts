/** The adapter for the HTTP API of a SeaweedFS filer. A key is a file, and a set is a directory of files. */
import type { Invocation } from '../../contract.ts';
import type { ProgramEnv } from '../../program.ts';
import type { Attempt } from '../kit/attempt.ts';
import type { Adapter } from '../kit/client.ts';
import {
  HttpSender,
  statusText,
  type HttpRequest,
  type HttpResponse,
  type RequestSender,
} from '../kit/http.ts';
import type { Outcome } from '../kit/outcome.ts';
import { decodeElement, decodeValue, newClientName, parseStoreOperation } from '../kit/store.ts';

export const FILER_PORT = 8888;
/** Entries per page of a directory listing. */
const ENTRIES_PER_PAGE = 1000;
/** The number of files that a final read requests at a time. */
const READ_BATCH_SIZE = 8;

interface DirectoryListing {
  readonly Entries: readonly { readonly FullPath: string }[] | null;
  readonly LastFileName: string;
  readonly ShouldDisplayLoadMore: boolean;
}

/** Encodes any text as a file name. */
const encodeFileName = (text: string): string => `x${Buffer.from(text).toString('hex')}`;
const decodeFileName = (path: string): string =>
  Buffer.from(path.slice(path.lastIndexOf('/x') + 2), 'hex').toString();

/**
 * The content of each file that a final read has fetched, by path. Fetching all files can take longer than one
 * operation may, so the next attempt, by any client, continues from here. Every run has its own process.
 */
const fetchedContents = new Map<string, string>();

export class FilerAdapter implements Adapter {
  readonly routing = 'any-node';
  readonly #env: ProgramEnv;
  readonly #query: string;
  readonly #name = newClientName();
  readonly #http: RequestSender;

  constructor(
    env: ProgramEnv,
    { fsync }: { readonly fsync: boolean },
    http: RequestSender = new HttpSender(),
  ) {
    this.#http = http;
    this.#env = env;
    this.#query = fsync ? '?fsync=true' : '';
  }

  async invoke(invocation: Invocation, attempt: Attempt): Promise<Outcome> {
    const operation = parseStoreOperation(invocation, this.#name);
    const path = `/faultline/${encodeFileName(operation.key)}`;
    const write = async (request: HttpRequest, expected: readonly number[]): Promise<Outcome> => {
      await this.#send(request, expected, attempt);
      return { kind: 'ok' };
    };
    switch (operation.name) {
      case 'get': {
        const { status, body } = await this.#send({ method: 'GET', path }, [200, 404], attempt);
        return { kind: 'ok', value: status === 404 ? operation.absent : decodeValue(body) };
      }
      case 'put':
        return write({ method: 'PUT', path: path + this.#query, body: operation.text }, [201]);
      case 'delete':
        return write({ method: 'DELETE', path }, [204]);
      case 'set-add':
        return write(
          {
            method: 'PUT',
            path: `${path}/${encodeFileName(operation.text)}${this.#query}`,
            body: operation.text,
          },
          [201],
        );
      case 'set-read': {
        const names = await this.#listDirectory(path, attempt);
        const texts = invocation.final ? await this.#fetchContents(path, names, attempt) : names;
        return { kind: 'ok', value: texts.map(decodeElement) };
      }
      default:
        throw new Error(`SeaweedFS has no operation ${operation.name}`);
    }
  }

  close(): void {
    this.#http.close();
  }

  async #listDirectory(directory: string, attempt: Attempt): Promise<readonly string[]> {
    const elements: string[] = [];
    for (let last = ''; ;) {
      const path = `${directory}/?limit=${ENTRIES_PER_PAGE}&lastFileName=${last}`;
      const response = await this.#send(
        { method: 'GET', path, headers: { accept: 'application/json' } },
        [200, 404],
        attempt,
      );
      if (response.status === 404) {
        // The filer answers 404 for any error of a listing, not only for a directory that does not exist.
        if (last === '' && !(await this.#exists(directory, attempt))) return [];
        throw new Error('the listing of an existing directory failed with status 404');
      }
      const { Entries, LastFileName, ShouldDisplayLoadMore } = JSON.parse(response.body) as DirectoryListing;
      elements.push(...(Entries ?? []).map(({ FullPath }) => decodeFileName(FullPath)));
      if (!ShouldDisplayLoadMore || !Entries?.length) return elements;
      last = LastFileName;
    }
  }

  async #exists(path: string, attempt: Attempt): Promise<boolean> {
    const { status } = await this.#send(
      { method: 'GET', path: `${path}?metadata=true` },
      [200, 404],
      attempt,
    );
    return status === 200;
  }

  /** A listing shows only the filer's metadata, so it cannot show that a volume server has lost a file. */
  async #fetchContents(
    directory: string,
    names: readonly string[],
    attempt: Attempt,
  ): Promise<readonly string[]> {
    const paths = names.map((name) => `${directory}/${encodeFileName(name)}`);
    const missing = paths.filter((path) => !fetchedContents.has(path));
    const address = this.#env.reach(attempt.node!, FILER_PORT);
    for (let at = 0; at < missing.length; at += READ_BATCH_SIZE) {
      // An attempt can abort only one request, so the batch collects the aborts of its own.
      const aborts: (() => void)[] = [];
      attempt.onAbort(() => aborts.forEach((abort) => abort()));
      const progress = {
        onAbort: (abort: () => void) => void aborts.push(abort),
        markConnected() {},
        markSending() {},
      };
      const fetchFile = async (path: string): Promise<void> => {
        const response = await this.#http.send(address, { method: 'GET', path }, progress);
        if (response.status !== 200)
          throw new Error(`the file of ${decodeFileName(path)}: ${statusText(response)}`);
        fetchedContents.set(path, response.body);
      };
      await Promise.all(missing.slice(at, at + READ_BATCH_SIZE).map(fetchFile));
    }
    return paths.map((path) => fetchedContents.get(path)!);
  }

  /** Rejects if the status is not expected. The filer documents no error that rules out an effect. */
  async #send(request: HttpRequest, expected: readonly number[], attempt: Attempt): Promise<HttpResponse> {
    const response = await this.#http.send(this.#env.reach(attempt.node!, FILER_PORT), request, attempt);
    if (expected.includes(response.status)) return response;
    throw new Error(statusText(response));
  }
}
