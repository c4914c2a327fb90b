/**
 * The script that notes the origins of requests in Node.js. It consists of the source text of the functions below, so they may use
 * only their parameters and globals.
 */
import type * as AsyncHooks from 'node:async_hooks';
import type * as Fs from 'node:fs';
import type * as Inspector from 'node:inspector';
import type * as Module from 'node:module';
import type * as Url from 'node:url';
import type * as WorkerThreads from 'node:worker_threads';
import type { Origin } from '../../client/holds/hold.ts';
import { NOTE_PREFIX, type Note } from './note.ts';

interface Builtins {
  readonly async_hooks: typeof AsyncHooks;
  readonly fs: typeof Fs;
  readonly inspector: typeof Inspector;
  readonly module: typeof Module;
  readonly url: typeof Url;
  readonly worker_threads: typeof WorkerThreads;
}

type Load = <Name extends keyof Builtins>(name: Name) => Builtins[Name];
type Locate = (site: NodeJS.CallSite) => Origin | undefined;
type Method = (this: unknown, ...args: unknown[]) => unknown;
type Methods = Record<string, unknown>;

/** The inspector also knows the source maps of code that a loader or a test runner has compiled in memory. */
function createLocator(load: Load): Locate {
  const { readFileSync: readFile } = load('fs');
  const urls = load('url');
  const urlOf = (name: string): string => (name.startsWith('/') ? urls.pathToFileURL(name).href : name);
  const pathOf = (url: URL): string => decodeURIComponent(url.pathname);
  const maps = new Map<string, ReturnType<typeof readMap>>();

  function readMap(url: string): { readonly entries: Module.SourceMap; readonly base: URL } | undefined {
    const session = new (load('inspector').Session)();
    const links: (string | undefined)[] = [];
    session.connect();
    session.on('Debugger.scriptParsed', ({ params }) => {
      if (urlOf(params.url) === url) links.push(params.sourceMapURL);
    });
    session.post('Debugger.enable');
    session.disconnect();
    const link = links.findLast(Boolean);
    if (link === undefined) return undefined;
    const isInline = link.startsWith('data:');
    const base = new URL(isInline ? url : link, url);
    if (!isInline && !load('fs').existsSync(base)) return undefined;
    const text = isInline ? Buffer.from(link.slice(link.indexOf(',') + 1), 'base64') : readFile(base);
    return {
      entries: new (load('module').SourceMap)(JSON.parse(text.toString()) as Module.SourceMapPayload),
      base,
    };
  }

  return (site) => {
    const url = urlOf(site.getFileName()!);
    if (!maps.has(url)) maps.set(url, readMap(url));
    const map = maps.get(url);
    const line = site.getLineNumber()!;
    const name = site.getFunctionName() ?? undefined;
    if (map === undefined) return { function: name, file: pathOf(new URL(url)), line };
    const entry = map.entries.findEntry(line - 1, site.getColumnNumber()! - 1);
    // A compiler's helper has no entry, and would get that of the code before it.
    if (!('originalSource' in entry) || entry.generatedLine !== line - 1) return undefined;
    return {
      function: name,
      file: pathOf(new URL(entry.originalSource, map.base)),
      line: entry.originalLine + 1,
    };
  };
}

/** Returns a function that finds the origin of the code that calls it. */
function followOrigins(
  load: Load,
  locate: Locate,
  script: string,
  notesAll: boolean,
): () => Origin | undefined {
  const hooks = load('async_hooks');
  const creators = new WeakMap<object, readonly NodeJS.CallSite[]>();
  const isOwn = (file: string): boolean =>
    /^(?:file:|\/)/.test(file) && (notesAll || !file.includes('/node_modules/')) && file !== script;
  const inheritedSites = (): readonly NodeJS.CallSite[] => creators.get(hooks.executionAsyncResource()) ?? [];
  const firstOwn = (sites: readonly NodeJS.CallSite[]): Origin | undefined =>
    sites.map(locate).find((origin) => origin !== undefined && isOwn(origin.file));

  function ownSites(): readonly NodeJS.CallSite[] {
    const saved = {
      stackTraceLimit: Error.stackTraceLimit,
      prepareStackTrace: Reflect.get(Error, 'prepareStackTrace'),
    };
    Object.assign(Error, { stackTraceLimit: 50, prepareStackTrace: (_: Error, sites: unknown) => sites });
    const sites: unknown = new Error('origin').stack;
    Object.assign(Error, saved);
    // An asynchronous frame is where a result is awaited, which may be far from the request.
    return Array.isArray(sites)
      ? (sites as NodeJS.CallSite[]).filter((site) => !site.isAsync() && isOwn(site.getFileName() ?? ''))
      : [];
  }

  hooks
    .createHook({
      init(_id, _type, _trigger, resource) {
        const sites = ownSites();
        creators.set(resource, sites.length > 0 ? sites : inheritedSites());
      },
    })
    .enable();
  return () => {
    try {
      const inherited = firstOwn(inheritedSites());
      return firstOwn(ownSites()) ?? (inherited && { ...inherited, isInherited: true });
    } catch {
      // A source map is malformed, or this build has no inspector.
      return undefined;
    }
  };
}

/** Wraps the native functions behind `fs`, `net` and `tls`, which every higher interface ends in. */
function noteRequests(
  load: Load,
  currentOrigin: () => Origin | undefined,
  prefix: string,
  notesAll: boolean,
): void {
  const { existsSync: probe } = load('fs');
  const { isMainThread: isFirstThread } = load('worker_threads');
  const binding = (name: string): Methods =>
    (process as unknown as { binding(name: string): Methods }).binding(name);
  let count = 0;
  let isNoting = false;

  function send(note: () => Note): void {
    isNoting = true;
    probe(prefix + JSON.stringify(note()));
    isNoting = false;
  }

  /** Returns a function that ends the request. */
  function begin(target?: string): () => void {
    const id = count++;
    send(() => ({ begins: id, origin: currentOrigin(), target }));
    return () => send(() => ({ ends: id }));
  }

  function inThisThread(call: () => unknown): unknown {
    const end = begin();
    try {
      return call();
    } finally {
      end();
    }
  }

  function wrap(
    methods: Methods,
    names: RegExp,
    around: (call: () => unknown, args: unknown[], receiver: Methods) => unknown,
  ): void {
    for (const name in methods) {
      const method = names.test(name) ? methods[name] : undefined;
      if (typeof method !== 'function') continue;
      methods[name] = function (this: Methods, ...args: unknown[]): unknown {
        const call = (): unknown => (method as Method).apply(this, args);
        return isNoting ? call() : around(call, args, this);
      };
    }
  }

  const files = binding('fs');
  const CallbackRequest = files['FSReqCallback'] as new () => { oncomplete: Method };
  wrap(files, /^[a-z]/, (call, args) => {
    const request = args.find((arg) => arg instanceof CallbackRequest);
    if (request === undefined && !args.includes(files['kUsePromises']))
      return isFirstThread && !notesAll ? call() : inThisThread(call);
    const end = begin(String(args[0]));
    const result = call();
    if (request === undefined) void Promise.resolve(result).then(end, end);
    else {
      const { oncomplete } = request;
      request.oncomplete = (...results) => {
        end();
        return oncomplete.apply(request, results);
      };
    }
    return result;
  });
  // In Node.js 26, one job opens, reads or writes, and closes a whole file. Not every release gives the path to `run`.
  const jobs = Object.keys(files).filter((key) => key.endsWith('FileJob'));
  let latestPath: unknown;
  for (const api of jobs.length > 0 ? [load('fs'), load('fs').promises] : [])
    wrap(api as unknown as Methods, /^(?:read|write|append)File$/, (call, [path]) => {
      latestPath = path;
      return call();
    });
  for (const name of jobs)
    wrap((files[name] as { prototype: Methods }).prototype, /^run$/, (call, [path = latestPath], job) => {
      const end = begin(path instanceof URL ? decodeURIComponent(path.pathname) : String(path));
      const ondone = job['ondone'] as Method;
      job['ondone'] = (...results: unknown[]): unknown => {
        end();
        return ondone.apply(job, results);
      };
      return call();
    });
  for (const stream of [binding('tcp_wrap')['TCP'], binding('tls_wrap')['TLSWrap']])
    wrap((stream as { prototype: Methods }).prototype, /^write(?:v|Buffer|\w+String)$/, inThisThread);
}

/** With `notesAll`, the synchronous calls of the main thread get origins too, and installed packages count as the program. */
export const nodeScript = (notesAll: boolean): string => `
const locate = (${String(createLocator)})(require);
const currentOrigin = (${String(followOrigins)})(require, locate, __filename, ${notesAll});
(${String(noteRequests)})(require, currentOrigin, '${NOTE_PREFIX}', ${notesAll});
`;
