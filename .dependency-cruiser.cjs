/** The import rules of docs/reference/architecture.md. They apply to type imports as well. */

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
    path: '^(history|harness|systems|checkers|nemesis|workloads|bench|plans|results)/',
    pathNot: [`^${folder}/`, ...allowed],
  },
});

/** The folders of `harness/`, lowest first. A folder may import only the folders before it, so they form no cycle. */
const LAYERS = `
  words findings fields hosts store coverage compose programs faults plan messages interpret explain judge sql runner report
  trial explore shrink campaigns campaign-page queue seeds debug why go-test tui doctor assert cli matrix installed
`
  .trim()
  .split(/\s+/);
const testSupport = [tests, '/(testing|fixtures)/'];

/** The files directly in `harness/` are below every folder. */
const layerRules = [
  { name: 'harness-layers', from: '^harness/[^/]+$', allowed: [] },
  ...LAYERS.map((folder, at) => ({
    name: `harness-layers-${folder}`,
    from: `^harness/${folder}/`,
    allowed: LAYERS.slice(0, at + 1),
  })),
].map(({ name, from, allowed }) => ({
  name,
  severity: 'error',
  comment: 'import only from lower layers; add a new folder of harness/ to LAYERS',
  from: { path: from, pathNot: testSupport },
  to: { path: '^harness/[^/]+/', pathNot: `^harness/(${allowed.join('|')})/` },
}));

/**
 * The parts of `harness/hosts/`, lowest first: what hosts share, their interface, the hosts, and their registry. The other
 * files directly in `hosts/` are below all of them.
 */
const HOST_LAYERS = `
  settings/ os/ sandbox/ containers/ proxy/ program/ definition.ts
  sim/ process/ netns/ proxies/ lockstep/ stdio/ attached/ ssh/ registry.ts execution.ts probe/
`
  .trim()
  .split(/\s+/);
const inHosts = (parts) => `^harness/hosts/(${parts.join('|')})`;
const LOWEST_IN_HOSTS = `(?!${HOST_LAYERS.join('|')})[^/]+$`;
const hostLayerRules = [LOWEST_IN_HOSTS, ...HOST_LAYERS].map((part, at, parts) => ({
  name: `host-layers-${at === 0 ? 'files' : part.replace(/\W.*/, '')}`,
  severity: 'error',
  comment: 'import only from lower layers; add a new folder of harness/hosts/ to HOST_LAYERS',
  from: { path: inHosts([part]), pathNot: testSupport },
  to: { path: '^harness/hosts/', pathNot: inHosts(parts.slice(0, at + 1)) },
}));

module.exports = {
  forbidden: [
    only('history'),
    only('systems', HISTORY),
    {
      ...only('systems', HISTORY, '^harness/hosts/sim/', '^nemesis/host\\.ts$'),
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
    ...layerRules,
    ...hostLayerRules,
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
