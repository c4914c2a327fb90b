/** The import rules of ARCHITECTURE.md. They apply to type imports as well. */

/** Every folder may import `history/`, which imports no other folder. */
const HISTORY = '^history/';
const tests = '\\.test\\.tsx?$';
/** Test helpers of systems, which may use the simulated host. */
const testingSystems = ['^systems/testing/', '^systems/[^/]+/testing/'];
const testingWorkloads = '^workloads/testing/';

/** `folder` may import itself, the listed places, and packages; nothing else of this repository. */
const only = (folder, ...allowed) => ({
  name: `arrows-of-${folder}`,
  severity: 'error',
  from: { path: `^${folder}/`, pathNot: [tests, testingWorkloads, ...testingSystems] },
  to: {
    path: '^(history|platform|tracer|harness|systems|checkers|nemesis|workloads|bench|plans|results)/',
    pathNot: [`^${folder}/`, ...allowed],
  },
});

/** The layers, lowest first. Each imports only the layers before it, and the folders that know nothing of the harness. */
const LAYERS = [
  'platform',
  'tracer',
  ...'secrets hosts store plan judge run diagnose campaign views assert cli'
    .split(' ')
    .map((name) => `harness/${name}`),
];
/** It serves several layers, so it is none itself. */
const MIGRATIONS = '^harness/migrations/';
const testSupport = [tests, '/(testing|fixtures)/'];

const layerRules = LAYERS.map((layer, at) => ({
  name: `layer-${layer.replace('harness/', '')}`,
  severity: 'error',
  comment: 'import only from lower layers',
  from: { path: `^${layer}/`, pathNot: testSupport },
  to: {
    path: '^(platform|tracer|harness|bench)/',
    pathNot: [
      `^(${LAYERS.slice(0, at + 1).join('|')})/`,
      ...(at >= LAYERS.indexOf('harness/store') ? [MIGRATIONS] : []),
    ],
  },
}));

module.exports = {
  forbidden: [
    only('history'),
    only('systems', HISTORY),
    {
      ...only('systems', HISTORY, '^harness/hosts/javascript/sim/', '^nemesis/host\\.ts$'),
      name: 'arrows-of-testing-systems',
      from: { path: testingSystems, pathNot: tests },
    },
    {
      name: 'testing-is-for-tests',
      severity: 'error',
      from: { path: '^systems/', pathNot: [tests, ...testingSystems] },
      to: { path: testingSystems },
    },
    only('checkers', HISTORY, '^systems/(contract|kit/first-reports)\\.ts$'),
    only('nemesis', HISTORY, '^systems/contract\\.ts$'),
    only('workloads', HISTORY, '^checkers/', '^systems/contract\\.ts$'),
    {
      name: 'nodes-touch-only-their-env',
      severity: 'error',
      comment: 'node code may not import node:* or packages; clients of real programs may',
      from: { path: '^systems/', pathNot: [tests, ...testingSystems, '^systems/programs/'] },
      to: { dependencyTypes: ['core', 'npm'] },
    },
    {
      name: 'porcupine-stands-alone',
      severity: 'error',
      from: { path: '^checkers/porcupine/', pathNot: [tests, '/testing/'] },
      to: { pathNot: '^checkers/porcupine/' },
    },
    {
      name: 'explainers-only-word',
      severity: 'error',
      comment: 'the check finds a violation and its reason',
      from: { path: '^harness/judge/(explain|story)/', pathNot: testSupport },
      to: {
        path: '^checkers/linearizable/(linearizable|later-violations|long/|reasons/(?!reason|versions))',
      },
    },
    ...layerRules,
    {
      name: 'tracer-has-one-entry',
      severity: 'error',
      from: { pathNot: ['^tracer/', ...testSupport] },
      to: { path: '^tracer/', pathNot: '^tracer/index\\.ts$' },
    },
    {
      name: 'architectures-have-one-interface',
      severity: 'error',
      from: { pathNot: ['^tracer/arch/', ...testSupport] },
      to: { path: '^tracer/arch/[^/]+/' },
    },
    {
      name: 'harness-has-only-layers',
      severity: 'error',
      comment: 'a module of harness/ belongs to one of LAYERS',
      from: {},
      to: { path: '^harness/', pathNot: [`^(${LAYERS.join('|')})/`, MIGRATIONS] },
    },
    {
      name: 'migrations-only-convert',
      severity: 'error',
      from: { path: MIGRATIONS, pathNot: testSupport },
      to: { path: '^harness/(diagnose|views|assert|cli)/' },
    },
    { name: 'no-circles', severity: 'error', from: {}, to: { circular: true } },
    { name: 'nothing-imports-results', severity: 'error', from: {}, to: { path: '^results/' } },
  ],
  options: {
    tsConfig: { fileName: 'tsconfig.json' },
    tsPreCompilationDeps: true,
    doNotFollow: { path: 'node_modules' },
    exclude: { path: '(^|/)dist/' },
  },
};
