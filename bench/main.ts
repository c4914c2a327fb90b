/** `npm run bench -- NAME [ARGUMENTS]`: runs one benchmark in a process of its own. Each file's first comment has its options. */
import { execa } from 'execa';
import { fileURLToPath } from 'node:url';

interface Benchmark {
  readonly measures: string;
  /** The arguments of Node.js, which end with the script. Defaults to the script with the benchmark's name. */
  readonly node?: readonly string[];
}

const built = (path: string): string => fileURLToPath(new URL(path, import.meta.url));

const BENCHMARKS: Readonly<Record<string, Benchmark>> = {
  check: { measures: 'checking linearizability' },
  hard: { measures: 'checking hard histories, beside Porcupine' },
  twins: { measures: 'what a violation adds to each check', node: [built('twins/main.js')] },
  logs: { measures: 'checking the histories in a checkout of Porcupine' },
  guarantees: { measures: 'checking causal consistency' },
  transactions: {
    measures: 'checking transactions',
    node: ['--max-old-space-size=8000', built('transactions.js')],
  },
  run: { measures: 'the harness alone' },
  real: { measures: "the harness's overhead on etcd" },
  stdio: { measures: 'routing the messages of Maelstrom nodes' },
  sim: { measures: 'simulations', node: ['--expose-gc', built('../bundled/bench/sim.js')] },
  servers: { measures: 'a deterministic seed of seven servers', node: [built('servers/main.js')] },
  'lockstep-campaign': { measures: 'whether a seed is the same in a campaign and alone' },
  'lockstep-memory': { measures: 'the memory of a long deterministic campaign' },
  'go-test': { measures: 'Go tests in virtual time' },
  explore: { measures: 'the threads of a campaign' },
  search: { measures: 'the work until plain plans find the seeded bugs', node: [built('search/main.js')] },
  workers: { measures: 'workers on a rare bug' },
  queue: { measures: 'the cores that one queue keeps busy' },
  shrink: { measures: 'how far seeded bugs shrink' },
  why: { measures: 'how often `why` finds a known cause' },
  dashboard: { measures: 'the dashboard' },
  cluster: { measures: 'the cluster view of 300,000 messages' },
  inspect: { measures: 'the inspector on a long run' },
  report: { measures: 'the page of a long run' },
  gfs: { measures: 'the throughput of GFS' },
  mapreduce: { measures: 'a word count by MapReduce' },
  mutations: {
    measures: 'the share of wrong conditions that the quick tests catch',
    node: [built('mutations/main.js')],
  },
};

const [name = '', ...args] = process.argv.slice(2);
if (Object.hasOwn(BENCHMARKS, name)) {
  const { node = [built(`${name}.js`)] } = BENCHMARKS[name]!;
  // Unlike `spawnSync`, execa terminates its child when this process gets a signal, so no benchmark is orphaned.
  const { exitCode = 1 } = await execa(process.execPath, [...node, ...args], {
    stdio: 'inherit',
    reject: false,
  });
  process.exitCode = exitCode;
} else {
  const isHelp = ['', '--help', '-h'].includes(name);
  const rows = Object.entries(BENCHMARKS).map(([other, { measures }]) => `  ${other.padEnd(19)}${measures}`);
  const lines = [
    ...(isHelp ? [] : [`There is no benchmark ${name}.`]),
    'Usage: npm run bench -- NAME [ARGUMENTS]',
    '',
    ...rows,
  ];
  console[isHelp ? 'log' : 'error'](lines.join('\n'));
  process.exitCode = isHelp ? 0 : 2;
}
