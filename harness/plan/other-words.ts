/** The words of other tools that people write in a plan, such as those of Jepsen, compose files and Chaos Mesh. */
import { inBackticks, lookup, type Path } from './fields/diagnostic.ts';

const OUTAGE = 'to limit the time without service, write `require: { outage: 10s }`';
const HEAL =
  'a fault needs no entry that ends it: give the fault itself a `for`, after which the node or link returns';
const RESTART =
  'a node starts again after the `for` of a `crash` or a `shutdown`, as in `{ fault: crash, for: 1s }`';
const SEEDS = 'the number of runs is an option: `faultline explore --seeds N`';
const DATA = 'each node has a data folder, `{data}`; `files` adds files to it';
const LINKS =
  '`among` limits a fault of the network to some nodes; `schedule` can name its links, as in `links: [leader-followers]`';

/** By place, what a word means: our word for it, or else a sentence. The places `fault` and `checks` have values, the others fields. */
const OTHER_WORDS: { readonly [place: string]: { readonly [word: string]: string } } = {
  '': {
    faults: 'nemesis',
    chaos: 'nemesis',
    duration: 'time',
    'time-limit': 'time',
    timeout: 'the length of a run is `time`, and the limit for one operation is `workload.opTimeout`',
    concurrency: 'workload.clients',
    clients: 'workload.clients',
    generator: 'workload',
    client: 'system.client',
    rate: 'workload.rate',
    db: 'system',
    cluster: 'system',
    services: 'list the programs in `system.kinds`, or name a compose file in `system.compose`',
    nodes: 'system.nodes',
    bugs: 'system.bugs',
    checker: 'checks',
    checkers: 'checks',
    'nemesis-interval': 'give each entry of `nemesis` an `every`',
    'test-count': SEEDS,
    iterations: SEEDS,
    maxDowntime: OUTAGE,
    availability: OUTAGE,
  },
  system: {
    replicas: 'nodes',
    count: 'nodes',
    entrypoint: 'command',
    cmd: 'command',
    working_dir: 'cwd',
    environment: 'env',
    healthcheck: 'ready',
    readinessProbe: 'ready',
    depends_on: 'a kind in `system.kinds` waits for another with `after`',
    volumes: DATA,
    port: 'name the port where it is used, as in `ready: { port: 8080 }` and `client: { http: 8080 }`',
  },
  workload: {
    type: 'name',
    concurrency: 'clients',
    threads: 'clients',
    duration: 'the length of a run is `time`, beside `workload`',
    timeout: 'opTimeout',
  },
  nemesis: {
    type: 'fault',
    action: 'fault',
    duration: 'for',
    interval: 'every',
    latency: 'delay',
    at: 'the first start of a recurring fault is `after`; faults at fixed times are listed in `schedule`',
    groups: 'a `shape` draws the groups; to name them, list the `links` to cut in `schedule`',
    nodes: 'choose the nodes with `target` or `among`',
    selector: 'choose the nodes with `target` or `among`',
    target: LINKS,
  },
  schedule: {
    type: 'fault',
    action: 'fault',
    duration: 'for',
    time: 'at',
    after: 'at',
    latency: 'delay',
    every: 'a fault that recurs belongs in `nemesis`',
    groups: 'list the `links` between the groups, as in `links: [n1-n2, n1-n3]`',
    target: 'write a role in place of a node, as in `nodes: [leader]` or `links: [leader-followers]`',
  },
  fault: {
    kill: 'crash',
    'pod-kill': 'crash',
    stop: 'shutdown',
    freeze: 'pause',
    sigstop: 'pause',
    isolate: 'partition',
    latency: 'delay',
    drop: 'packet',
    loss: 'packet',
    skew: 'clock',
    member: 'rejoin',
    restart: RESTART,
    start: RESTART,
    heal: HEAL,
    resume: HEAL,
    recover: HEAL,
  },
  checks: { knossos: 'linearizable', elle: 'transactions', availability: OUTAGE, downtime: OUTAGE },
  expect: { maxDowntime: OUTAGE, downtime: OUTAGE, outage: OUTAGE, availability: OUTAGE },
};

/** Returns the hint for a word at a place, if another tool uses it. */
export function hintForOtherWord(place: string, word: unknown): string | undefined {
  const meant = lookup(lookup(OTHER_WORDS, place) ?? {}, word);
  return meant === undefined || meant.includes(' ') ? meant : `did you mean ${inBackticks(meant)}?`;
}

/** Returns the place of the fields of a mapping. A kind has the fields of a system. */
export const placeOf = (mapping: Path): string =>
  mapping
    .filter((step) => typeof step === 'string')
    .join('.')
    .replace(/^system\.kinds\.[^.]+$/, 'system');
