/** Checks that all pages, also those for contributors, name only files and identifiers that exist. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';

const root = fileURLToPath(new URL('../', import.meta.url));
const FOLDERS =
  '.ci bench build checkers docs harness history nemesis platform systems templates testing tracer workloads'.split(
    ' ',
  );
/** Names from Linux and from other projects. */
const OUTSIDE_NAMES =
  /^(FALLOC_|TCP_|PTRACE_|hostPath$|parseJepsenLog$|etcdModel$|kvModel$|process(Command|InternalRaft))/;
const files = FOLDERS.flatMap((folder) =>
  readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' }).map((path) => `${folder}/${path}`),
).filter((path) => !/\/(dist|node_modules|releases)\//.test(path));
const read = (path: string): string => readFileSync(join(root, path), 'utf8');
const pages = files
  .filter((path) => path.endsWith('.md'))
  .concat('README.md', 'CONTRIBUTING.md', 'ARCHITECTURE.md');
const codeSpansOf = (page: string): string[] =>
  [
    ...read(page)
      .replaceAll(/^```.*?^```/gms, '')
      .matchAll(/`([^`\n]+)`/g),
  ].map(([, code]) => code!);

test('each source file, source folder and linked file that a page names exists', () => {
  const isSource = (code: string): boolean =>
    /^[\w./-]+$/.test(code) &&
    (/\w\.tsx?$/.test(code) || FOLDERS.some((folder) => code.startsWith(`${folder}/`)));
  const listing = [...files, ...FOLDERS].map((file) => `/${file}\n`).join('');
  const exists = (path: string): boolean =>
    listing.includes(`/${path.replace(/\/$/, '')}\n`) || existsSync(join(root, path));
  const missing = pages.flatMap((page) => {
    const links = [...read(page).matchAll(/\]\((?!https?:)([^)\s#]+)/g)].map(([, path]) => path!);
    return [
      ...codeSpansOf(page).filter((code) => isSource(code) && !exists(code)),
      ...links.filter((path) => !existsSync(join(root, dirname(page), path))),
    ].map((path) => `${page}: ${path}`);
  });
  expect(missing).toEqual([]);
});

test('each identifier that a page names occurs in the code', () => {
  const words = new Set(
    files
      .filter((path) => /\.(tsx?|m?js|sh|c)$/.test(path))
      .flatMap((path) => read(path).match(/\b(?:[a-z]+[A-Z]|[A-Z]+_)\w+/g) ?? []),
  );
  // The track record quotes the code of other projects.
  const missing = pages
    .filter((page) => !/track-record|evidence/.test(page))
    .flatMap((page) =>
      codeSpansOf(page)
        .filter(
          (code) =>
            /^([a-z]+[A-Z]\w+|[A-Z]+_[A-Z_]+)$/.test(code) && !words.has(code) && !OUTSIDE_NAMES.test(code),
        )
        .map((code) => `${page}: ${code}`),
    );
  expect(missing).toEqual([]);
});
