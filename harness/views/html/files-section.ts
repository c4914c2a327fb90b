/** Lists the files of a run or campaign. */
import { join } from 'node:path';
import { listFiles, type FolderFile } from '../../store/folder-files.ts';
import { code, fileSize, link, note } from './components.ts';
import type { Section } from './document.ts';
import { REPORT_FILE, type Links } from './links.ts';
import { markup, type Content } from './markup.ts';

const MAX_FILES = 60;
/** Deep enough for `nodes/n1/node.log`, but not for the nodes' data. */
const MAX_DEPTH = 2;

export function filesSection(folder: string, links: Links): Section {
  const found = listFiles(folder, MAX_DEPTH).filter(({ name }) => name !== REPORT_FILE);
  return {
    id: 'files',
    title: 'Files',
    body: [
      fileList(folder, found.slice(0, MAX_FILES), links),
      note(link(links.folder(folder), found.length > MAX_FILES ? 'All other files' : 'Browse the folder')),
    ],
  };
}

export function fileList(folder: string, files: readonly FolderFile[], links: Links): Content {
  const items = files.map(({ name, size }) =>
    size === undefined
      ? markup`<li>${link(links.folder(join(folder, name)), code(`${name}/`))}</li>`
      : markup`<li>${link(links.file(join(folder, name)), code(name))} <span class="soft">${fileSize(size)}</span></li>`,
  );
  return markup`<ul class="files">${items}</ul>`;
}
