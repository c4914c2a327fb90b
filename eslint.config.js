import tseslint from 'typescript-eslint';

const SYNTAX = [
  {
    selector: 'ExpressionStatement > CallExpression[callee.object.name="fc"][callee.property.name="assert"]',
    message: 'Await fc.assert, or its test cannot fail.',
  },
  {
    selector: ':matches(PropertyDefinition, MethodDefinition[kind!="constructor"])[accessibility="private"]',
    message: 'Private members are #name.',
  },
  {
    // A user's module may import another installation than the one that runs it.
    selector: 'ExportNamedDeclaration VariableDeclarator > CallExpression[callee.name="Symbol"]',
    message: 'An exported symbol must be the same in every copy of its module: use Symbol.for().',
  },
  {
    // The bundler of the package's declarations cannot read it.
    selector: 'ExportNamedDeclaration > VariableDeclaration > VariableDeclarator[id.type=/Pattern$/]',
    message: 'Export each constant in a declaration of its own.',
  },
  {
    // A reader would have to count positions to see which name gets which value.
    selector:
      ':matches(VariableDeclarator[id.type="ArrayPattern"] > .init, AssignmentExpression[left.type="ArrayPattern"] > .right)[type="ArrayExpression"]:not(:has(> SpreadElement))',
    message: 'Write one assignment on each line, not [a, b] = [x, y].',
  },
];

const host = (side) =>
  `:matches([${side}.name="host"], [${side}.property.name="host"], [${side}.expression.property.name="host"])`;
const HOST_NAMES = [
  `BinaryExpression[operator=/^[!=]==$/]${host('left')}[right.value=/^(?!localhost$)[a-z]+$/]`,
  `SwitchStatement${host('discriminant')}`,
].map((selector) => ({
  selector,
  message: "Do not compare a host's name: ask its definition (harness/hosts/registry.ts) what it can do.",
}));

const EXECUTION = {
  selector: `BinaryExpression[right.value=true] > ChainExpression > MemberExpression[property.name="lockstep"]`,
  message: 'Ask resolveExecutionMode (harness/hosts/execution.ts) how a plan runs.',
};

/** The functions of `node:fs` that put contents at a path. */
const WRITES = ['write', 'writev', 'writeFile', 'appendFile', 'copyFile', 'cp', 'rename', 'link'].flatMap(
  (name) => [name, `${name}Sync`],
);

/** Apart from the writer, only these may write files, because none of them stores something new for the user. */
const DIRECT_WRITERS = [
  // A node's own files, and records in a raw folder, which the writer filters as a whole. So do `tracer/` and `platform/`.
  'harness/hosts/**',
  'history/{history-file,read-once}.ts',
  'harness/run/{plan/recorders/line-file,command/compact-seed}.ts',
  'harness/store/portable-names.ts',
  // Scratch folders and the private cache.
  'harness/run/{doctor,runners/build}/**',
  'harness/run/{command/seed-files,crash/runner,go/go-package,go/exec/stage,go/wasm/overlay}.ts',
  'harness/{secrets/kept,plan/system/compose/env-file,store/files/recorded-files}.ts',
  // Core files cannot be filtered, so `debug` refuses to put them among the results.
  'harness/diagnose/debug/{core-files,gdb/process}.ts',
  // `init` writes the sources of a project.
  'harness/plan/starters/**',
  // These copy or rename results that the writer has stored, perhaps on another machine.
  'harness/{campaign/shards/merge-reports,campaign/workers/queue/packed-folder,store/run-folder}.ts',
];

export default tseslint.config(
  { ignores: ['**/dist/**', 'results/**', 'templates/service/**', 'node_modules/**'] },
  ...tseslint.configs.strict,
  {
    rules: {
      '@typescript-eslint/no-non-null-assertion': 'off',
      '@typescript-eslint/no-unused-vars': ['error', { argsIgnorePattern: '^_', varsIgnorePattern: '^_' }],
      'no-restricted-syntax': ['error', ...SYNTAX, ...HOST_NAMES, EXECUTION],
    },
  },
  {
    files: ['**/*.test.{ts,tsx}', '.ci/**', 'harness/hosts/execution.ts'],
    rules: { 'no-restricted-syntax': ['error', ...SYNTAX] },
  },
  {
    files: ['{harness,history,checkers,nemesis,workloads,systems}/**/*.{ts,tsx}'],
    ignores: ['**/*.test.{ts,tsx}', '**/{testing,fixtures}/**', 'harness/store/writer/**', ...DIRECT_WRITERS],
    rules: {
      '@typescript-eslint/no-restricted-imports': [
        'error',
        {
          patterns: [
            {
              regex: '^(node:)?fs(/promises)?$',
              importNames: [...WRITES, 'createWriteStream', 'open', 'promises', 'default'],
              message: 'Store files through harness/store/writer/, which hides secrets.',
            },
          ],
        },
      ],
    },
  },
  { files: ['**/*.cts'], rules: { '@typescript-eslint/no-require-imports': 'off' } },
  {
    // A node is a deterministic state machine (systems/contract.ts), so its code must not read a clock, use unseeded
    // randomness, wait or do I/O. The adapters of real programs and the interface for asynchronous systems are exempt.
    files: ['systems/**/*.ts'],
    ignores: [
      'systems/**/*.test.ts',
      'systems/**/testing/**',
      'systems/program.ts',
      'systems/{programs,define}/**',
    ],
    rules: {
      'no-restricted-globals': [
        'error',
        'process',
        'setTimeout',
        'setInterval',
        'setImmediate',
        'queueMicrotask',
        'performance',
        'Date',
        'Promise',
        'fetch',
      ],
      'no-restricted-properties': ['error', { object: 'Math', property: 'random' }],
      'no-restricted-imports': ['error', { patterns: ['node:*'] }],
    },
  },
  {
    // All CLI output must go through output.ts, which escapes untrusted text.
    files: ['harness/cli/**/*.ts'],
    ignores: ['harness/cli/output.ts', 'harness/cli/**/*.test.ts', 'harness/cli/testing/**'],
    rules: {
      'no-console': 'error',
      'no-restricted-properties': [
        'error',
        ...['stdout', 'stderr'].map((property) => ({
          object: 'process',
          property,
          message: 'Print through harness/cli/output.ts.',
        })),
      ],
      'no-restricted-imports': ['error', { paths: ['node:process', 'process', 'node:console', 'console'] }],
    },
  },
);
