import { mkdirSync, mkdtempSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { temporaryFolder } from '../../../../../testing/temporary-folder.ts';
import { parseCommand } from './command.ts';

const parent = temporaryFolder('sim-commands');

/** Parses the command in a folder below a project whose script `start` is `start`. */
function parse(command: string, start?: string, scripts = {}) {
  const root = mkdtempSync(join(parent, 'project-'));
  const files = {
    'package.json': JSON.stringify({ version: '1.2.3', scripts: { start, ...scripts } }),
    'node_modules/@acme/store/package.json': '{ "version": "2.1.0", "bin": { "stored": "cli.js" } }',
    'node_modules/@acme/store/cli.js': '#!/usr/bin/env -S node --no-warnings\n',
    'node_modules/.bin/shimmed': '#!/bin/sh\nelse\n  exec node  "$basedir/../@acme/store/cli.js" "$@"\nfi\n',
    'node_modules/.bin/other': '#!/usr/bin/env python3\n',
    'src/empty': '',
  };
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(root, name)), { recursive: true });
    writeFileSync(join(root, name), text);
  }
  symlinkSync('../@acme/store/cli.js', join(root, 'node_modules/.bin/stored'));

  const parsed = parseCommand(command.split(' '), join(root, 'src'));
  const text = 'problem' in parsed ? parsed.problem : [parsed.entry, ...parsed.args].join('|');
  return { root, parsed, text: text.replace(`${root}/node_modules/`, '') };
}

test.each([
  ['npm start', undefined, 'server.js'],
  ['npm start -- --port 1', `node a.js 'x && y' "*" \\;`, 'a.js|x && y|*|;|--port|1'],
  ['npm run -s start', 'npm run serve -- b', 'a.ts|b'],
  ['npm start', 'exec stored x', '.bin/stored|x'],
  ['npm start', 'cross-env A=1 node --import=tsx/esm a.ts', 'a.ts'],
  ['npx --yes stored x', undefined, '.bin/stored|x'],
  ['npx @acme/store@2', undefined, '@acme/store/cli.js'],
  ['npx tsx a.ts', undefined, 'a.ts'],
  ['shimmed', undefined, '@acme/store/cli.js'],
  ['../node_modules/.bin/stored', undefined, '.bin/stored'],
])('`%s` with the script %j runs %s', (command, start, expected) => {
  expect(parse(command, start, { serve: 'tsx a.ts' }).text).toBe(expected);
});

test.each([
  ['npm start', 'tsc && node a.js', /"&&" in `tsc && node a.js` needs a shell/],
  ['npm start', 'node a.js "--port=$PORT"', /"\$PORT" in .* needs a shell/],
  ['npm start', 'node a.js 2> log', /"2>" in .* needs a shell/],
  ['npm start', 'node *.js', /"\*" in .* needs a shell/],
  ['npm start', 'other', /`other`, which is no installed Node.js script, in the script `start`/],
  ['npm start', 'npm start', /without end/],
  ['npm start', 'tsx watch a.ts', /`tsx watch`/],
  ['npm run missing', undefined, /`missing`, which package.json lacks/],
  ['npm install', undefined, /`npm install`/],
  ['npx absent-package', undefined, /nothing is downloaded/],
  ['npx @acme/store@3', undefined, /nothing is downloaded/],
  ['node --inspect a.js', undefined, /`--inspect`/],
])('`%s` with the script %j is refused', (command, start, expected) => {
  expect(parse(command, start).text).toMatch(expected);
});

test('a script that npm would run first is not skipped silently', () => {
  expect(parse('npm start', 'node a.js', { prestart: 'tsc' }).text).toContain('`prestart`');
  expect(parse('npm start --ignore-scripts', 'node a.js', { prestart: 'tsc' }).text).toBe('a.js');
});

test("a script runs in its package's folder, with its variables and those of npm", () => {
  const { root, parsed } = parse('npm start', 'MODE="a b" node -r dotenv/config a.js');

  expect(parsed).toMatchObject({
    packageFolder: root,
    preloads: [{ specifier: 'dotenv/config', isRequired: true }],
    variables: { MODE: 'a b', npm_package_version: '1.2.3', npm_lifecycle_event: 'start' },
  });
});
