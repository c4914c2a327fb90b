import { execa } from 'execa';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { repositoryRoot } from './testing/install.ts';

const read = (file: string): string => readFileSync(join(repositoryRoot, file), 'utf8');

test('every library in the list of bundled ones has a whole license in the notices', () => {
  const { components } = JSON.parse(read('bom.cdx.json')) as {
    components: { name: string; version: string; purl: string }[];
  };
  const notices = read('THIRD-PARTY-NOTICES.txt').split('\n---\n\n').slice(1);
  expect(components.map(({ name }) => name)).toEqual(
    expect.arrayContaining(['execa', 'chalk', 'ink', 'yaml', 'uplot', 'yoga-layout']),
  );
  for (const { name, version, purl } of components) {
    expect(decodeURIComponent(purl)).toBe(`pkg:npm/${name}@${version}`);
    expect(
      notices.find((text) => text.startsWith(`${name} ${version}\n`)),
      name,
    ).toMatch(/copyright/i);
  }
});

test('a bundled library without a license text fails the build', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'faultline-notices-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(
    join(folder, 'package.json'),
    JSON.stringify({ name: 'bare', version: '1.0.0', license: 'MIT' }),
  );
  const script = "import('./build/notices.js').then(({ librariesIn }) => librariesIn([process.argv[1]]))";
  const { stderr } = await execa(process.execPath, ['-e', script, folder], {
    cwd: repositoryRoot,
    reject: false,
  });
  expect(stderr).toContain('bare 1.0.0 is bundled, but lacks the name or the text of its license');
});
