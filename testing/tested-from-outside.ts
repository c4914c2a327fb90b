/**
 * Folders of source, and the deep tests that run them through a command or a host. No import shows these dependencies.
 * Each entry is the start of a path.
 */
interface Row {
  readonly sources: readonly string[];
  readonly tests: readonly string[];
}

const inFolder = (folder: string, names: string): string[] =>
  names.split(' ').map((name) => `${folder}/${name}`);

const PROBE = 'harness/hosts/probe/';
const EXEC = 'harness/cli/search/exec/';
const PLANS_IN_LOCKSTEP = [
  ...inFolder('harness/cli', 'lockstep platforms large-server moments from-copy'),
  ...inFolder(
    'harness/cli',
    'run/run/refused-call search/explore/dense-faults diagnose/replay/moved-project',
  ),
  ...inFolder('harness/run/plan', 'half-open send-moments loss-modes branches recorders/'),
];
const LIFECYCLE_OF_PROGRAMS = [
  ...inFolder('harness/cli', 'program kinds user-mistakes search/explore/crashes'),
  ...inFolder('harness/run/plan', 'services harmless-additions convergence/'),
];
const SYSTEMS_IN_JAVASCRIPT = [
  ...inFolder('harness/cli', 'cli.test async-system own-system'),
  ...inFolder('harness/run/plan', 'repetition replayable run-in-memory divergence'),
  'systems/define/',
];

export const TESTED_FROM_OUTSIDE: readonly Row[] = [
  {
    sources: [
      'checkers/run/',
      ...inFolder('harness/run/plan', 'load/final-steps.ts load/final-phase.ts convergence/'),
    ],
    tests: ['harness/cli/passes/'],
  },
  {
    sources: [
      'harness/run/plan/source/',
      'harness/diagnose/debug/simulation.ts',
      'harness/campaign/workers/source-coverage.ts',
    ],
    tests: ['harness/cli/diagnose/debug/simulation'],
  },
  // The tracer
  {
    sources: ['tracer/', ...inFolder('harness/hosts/programs', 'lockstep/ netns/ nodes/')],
    tests: PLANS_IN_LOCKSTEP,
  },
  { sources: inFolder('tracer', 'calls/ client/ main/ world/'), tests: [PROBE] },
  {
    sources: inFolder('tracer', 'calls/ client/ main/ probes/ schedule/ tools/ view/ world/'),
    tests: [EXEC],
  },
  {
    sources: inFolder('tracer', 'probes/order/ probes/holds/ client/holds/'),
    tests: inFolder('harness', 'diagnose/cause/ cli/diagnose/shrink/late-events'),
  },
  {
    sources: inFolder('tracer', 'arch/ binaries/ tools/'),
    tests: inFolder('harness', 'diagnose/debug/ diagnose/recording/tools cli/search/explore/crashes'),
  },
  {
    sources: inFolder('tracer', 'arch/ binaries/ probes/coverage/ client/coverage/'),
    tests: inFolder('harness', 'store/coverage/ cli/search/explore/code'),
  },

  // Hosts and faults
  { sources: ['nemesis/', 'harness/hosts/', ...inFolder('platform', 'os/ sandbox/ disk/')], tests: [PROBE] },
  { sources: ['nemesis/moments/'], tests: inFolder('harness', 'cli/moments run/plan/send-moments') },
  {
    sources: [
      ...inFolder('harness/hosts/programs', 'lockstep/ netns/ nodes/ proxies/'),
      ...inFolder('harness', 'plan/system/ secrets/ judge/explain/service/'),
      ...inFolder('platform', 'os/ sandbox/'),
      'checkers/run/',
    ],
    tests: LIFECYCLE_OF_PROGRAMS,
  },
  { sources: ['harness/hosts/javascript/', 'systems/define/'], tests: SYSTEMS_IN_JAVASCRIPT },
  {
    sources: ['harness/hosts/stdio/', 'harness/plan/system/maelstrom/', 'workloads/maelstrom/'],
    tests: ['harness/cli/run/maelstrom/'],
  },
  { sources: ['platform/disk/'], tests: inFolder('harness/run', 'crash/ plan/loss-modes') },

  // Checkers and views
  { sources: ['checkers/', 'history/'], tests: ['harness/judge/'] },
  {
    sources: ['checkers/', 'harness/judge/', 'workloads/'],
    tests: ['harness/assert/', 'harness/cli/cli.test', ...inFolder('testing/installed', 'checks examples')],
  },
  {
    sources: ['harness/views/'],
    tests: inFolder('harness/cli', 'examine/ run/run/ cli.test scenes action search/explore/explore'),
  },

  // Commands
  {
    sources: ['harness/campaign/'],
    tests: inFolder('harness/cli/search', 'evidence lasting explore/ merge/'),
  },
  { sources: inFolder('harness', 'campaign/tests/ campaign/runs/ run/command/ run/runners/'), tests: [EXEC] },
  { sources: ['harness/run/go/'], tests: inFolder('harness/cli', 'search/go-test/ setup/init/go-lab') },
  {
    sources: ['harness/run/plan/'],
    tests: [
      ...inFolder('harness/cli', 'run/run/ guard scenes'),
      ...PLANS_IN_LOCKSTEP,
      ...LIFECYCLE_OF_PROGRAMS,
      ...SYSTEMS_IN_JAVASCRIPT,
    ],
  },
  {
    sources: inFolder('harness', 'diagnose/ store/'),
    tests: inFolder('harness', 'cli/diagnose/ cli/compressed-folder cli/foreign-folder diagnose/recording/'),
  },
  { sources: ['harness/plan/starters/', 'templates/'], tests: ['harness/cli/setup/init/'] },

  // What the package ships
  {
    sources: ['plans/'],
    tests: ['systems/', ...inFolder('harness', 'cli/scenes plan/catalogue/')],
  },
  { sources: ['action.yml'], tests: ['harness/cli/action'] },
  {
    sources: ['build/', 'package.json', 'package-lock.json', 'harness/assert/'],
    tests: ['testing/installed/'],
  },
];
