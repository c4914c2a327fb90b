/** Starts the nodes of a program for the first time and runs its jobs, in the order that their dependencies require. */
import type { Program } from '../../../../systems/program.ts';
import type { WatchedNode } from './watched-node.ts';
import type { Readiness } from './readiness.ts';

/** Resolves when all nodes run and all jobs are complete. Waits for a node to be ready only if something depends on that. */
export async function startInOrder(
  { kinds = {}, jobs = {} }: Program,
  nodes: readonly WatchedNode[],
  readiness: Readiness,
  runJob: (name: string) => Promise<void>,
): Promise<void> {
  const started = new Map<string | undefined, Promise<void>>();
  const running = new Map<string, Promise<void>>();
  const jobFailure = Promise.withResolvers<never>();
  const nodesOf = (kind: string | undefined): readonly WatchedNode[] =>
    nodes.filter((node) => node.kind === kind);
  const setUpNodes = new Set<WatchedNode>();
  const setUpOnce = async (node: WatchedNode): Promise<void> => {
    if (setUpNodes.has(node)) return;
    setUpNodes.add(node);
    await node.setUp();
  };
  const start = async (node: WatchedNode): Promise<void> => {
    await setUpOnce(node);
    await node.start();
  };
  const migrators = Object.keys(kinds).filter((kind) => nodesOf(kind)[0]?.program.migrate !== undefined);
  const earlierOf = (name: string): readonly string[] => [...kindsBefore(name, { kinds, jobs })];
  /** A worker needs the tables too, so a kind waits for the migrations on its databases, unless one of them waits for it. */
  const migratorsFor = (kind = ''): readonly string[] => {
    if (migrators.some((other) => earlierOf(other).includes(kind))) return [];
    return migrators.filter((other) => earlierOf(other).some((name) => earlierOf(kind).includes(name)));
  };
  const migrations = new Map(migrators.map((kind) => [kind, Promise.withResolvers<undefined>()]));
  const migrationsOf = (names: readonly string[]): Promise<unknown> =>
    Promise.all(names.map((name) => migrations.get(name)!.promise));
  const completion = async (names: readonly string[]): Promise<void> => {
    const pending = names.flatMap((name) => running.get(name) ?? []);
    if (pending.length > 0) await readiness.awaitWhileAlive(Promise.all(pending), nodes);
  };
  /** `name` is a kind or a job. */
  const startNamed = async (name: string | undefined): Promise<void> => {
    const isJob = name !== undefined && Object.hasOwn(jobs, name);
    const { after = [], afterStart = [] } =
      (name === undefined ? undefined : (isJob ? jobs : kinds)[name]) ?? {};
    await Promise.all([...after, ...afterStart].map(startOnce));
    await completion(after);
    const earlier = after.flatMap(nodesOf);
    if (earlier.length > 0) await readiness.awaitAtStart(earlier, nodes);
    if (isJob) {
      running.set(name, runJob(name));
      running.get(name)!.catch(jobFailure.reject);
      return;
    }

    const related = migratorsFor(name);
    const nodesOfKind = nodesOf(name);
    const [first] = nodesOfKind;
    if (first?.program.migrate !== undefined) {
      // Migrations of one database run in the plan's order, because a later one may need the tables of an earlier one.
      await migrationsOf(related.slice(0, related.indexOf(name!)));
      await setUpOnce(first);
      await readiness.awaitWhileAlive(first.migrate(), nodes);
      migrations.get(name!)!.resolve(undefined);
    }
    if (related.length > 0) await migrationsOf(related);

    if (nodesOfKind[0]?.program.inTurn !== true) return void (await Promise.all(nodesOfKind.map(start)));
    for (const [index, node] of nodesOfKind.entries()) {
      await start(node);
      await readiness.awaitAtStart(nodesOfKind.slice(0, index + 1), nodes);
    }
  };
  const startOnce = (name: string | undefined): Promise<void> => {
    return started.getOrInsertComputed(name, () => startNamed(name));
  };
  const all = Promise.all([...nodes.map(({ kind }) => kind), ...Object.keys(jobs)].map(startOnce));
  await Promise.race([all.then(() => completion(Object.keys(jobs))), jobFailure.promise]);
}

/** Returns the kinds and jobs that `name` waits for, directly or not. */
export function kindsBefore(
  name: string,
  { kinds = {}, jobs = {} }: Pick<Program, 'kinds' | 'jobs'>,
): ReadonlySet<string> {
  const names = new Set([name]);
  for (const one of names) {
    const { after = [], afterStart = [] } = kinds[one] ?? jobs[one] ?? {};
    for (const earlier of [...after, ...afterStart]) names.add(earlier);
  }
  names.delete(name);
  return names;
}
