/** Accounts for the libraries in the bundle, which an installation does not show: their licenses, and a CycloneDX list. */
import { existsSync, readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from './paths.js';

const IN_PACKAGE = /^.*[\\/]node_modules[\\/](?:@[^\\/]+[\\/])?[^\\/]+/;
/** `page.js` bundles the chart library by itself. */
const PAGE_LIBRARY = join(ROOT, 'node_modules/uplot');
/** Has `NAME.txt` for each package that ships without its license. */
const MISSING_TEXTS = join(import.meta.dirname, 'licenses');

const manifestOf = (folder) => JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'));

export const notices = {
  name: 'notices',
  generateBundle() {
    const folders = [...this.getModuleIds()].flatMap((id) => IN_PACKAGE.exec(id) ?? []);
    const libraries = librariesIn([...folders, PAGE_LIBRARY]);
    const texts = libraries.map(({ name, version, text }) => `${name} ${version}\n\n${text}\n`);
    writeFileSync(
      join(ROOT, 'THIRD-PARTY-NOTICES.txt'),
      ['Faultline bundles these libraries.\n', ...texts].join('\n---\n\n'),
    );
    writeFileSync(join(ROOT, 'bom.cdx.json'), `${JSON.stringify(billOfMaterials(libraries), null, 2)}\n`);
  },
};

/** Returns each version of a library once, by name. Throws if one has no license text. */
export function librariesIn(folders) {
  const libraries = [...new Set(folders)].map((folder) => {
    const { name, version, license } = manifestOf(folder);
    const own = readdirSync(folder).filter((entry) => /^(?:licen[cs]e|copying|notice)/i.test(entry));
    const files =
      own.length > 0
        ? own.map((file) => join(folder, file))
        : [join(MISSING_TEXTS, `${name.replace('/', '+')}.txt`)];
    if (!existsSync(files[0]) || typeof license !== 'string')
      throw new Error(
        `${name} ${version} is bundled, but lacks the name or the text of its license; add the text as ${files[0]}`,
      );
    return {
      name,
      version,
      license,
      text: files.map((file) => readFileSync(file, 'utf8').trim()).join('\n\n'),
    };
  });
  const byUrl = new Map(libraries.map((library) => [packageUrl(library), library]));
  return [...byUrl.keys()].sort().map((url) => byUrl.get(url));
}

const packageUrl = ({ name, version }) => `pkg:npm/${name.replace('@', '%40')}@${version}`;

/** Has no time or serial number, so that a build repeats. */
function billOfMaterials(libraries) {
  const component = (type, { name, version, license }) => {
    const purl = packageUrl({ name, version });
    return { type, 'bom-ref': purl, name, version, purl, licenses: [{ expression: license }] };
  };
  return {
    bomFormat: 'CycloneDX',
    specVersion: '1.6',
    version: 1,
    metadata: { component: component('application', manifestOf(ROOT)) },
    components: libraries.map((library) => component('library', library)),
  };
}
