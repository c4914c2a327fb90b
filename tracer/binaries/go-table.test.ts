import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execaSync } from 'execa';
import { expect, test } from 'vitest';
import { temporaryFolder } from '../../testing/temporary-folder.ts';
import { takeMissingDetails } from '../client/details.ts';
import { isInstalled } from '../client/holds/testing/compile.ts';
import { ElfFile } from './elf.ts';
import { GoTable } from './go-table.ts';

test.runIf(process.platform === 'linux' && isInstalled('go'))(
  'inlined calls are found if their field has moved, and reported as missing if it is gone',
  { tags: ['deep'] },
  () => {
    const cwd = temporaryFolder('go-table');
    const path = join(cwd, 'a');
    writeFileSync(`${path}.go`, 'package main\nfunc inner() { println() }\nfunc main() { inner() }\n');
    execaSync('go', ['build', 'a.go'], { cwd });
    const bytes = readFileSync(path);
    const address = parseInt(
      /(\w+) \w runtime\.firstmoduledata/.exec(execaSync('go', ['tool', 'nm', path]).stdout)![1]!,
      16,
    );
    const segment = ElfFile.read(path, (file) => file.segmentAt(address))!;
    const fields = bytes.subarray(address - segment.start + segment.offset).subarray(288, 480);
    const read = () => {
      writeFileSync(path, bytes);
      takeMissingDetails();
      const names = ElfFile.read(path, (file) => {
        const table = GoTable.fromElf(file)!;
        const main = table.functions.find(({ name }) => name === 'main.main')!;
        const row = table.lineRows(main).find(({ line }) => line === 2)!;
        return table.positionsAt(main, row.address).map((position) => position.function);
      });
      return [names, takeMissingDetails()];
    };
    fields.copyWithin(16, 0);
    expect(read()).toEqual([['main.inner', 'main.main'], undefined]);
    fields.fill(0);
    expect(read()).toEqual([['main.main'], [expect.stringContaining('the inlined calls of a Go program')]]);
  },
);
