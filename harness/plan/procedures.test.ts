import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { Effect } from '../../nemesis/faults/index.ts';
import { temporaryFolder } from '../../testing/temporary-folder.ts';
import { faultsOfProcedures } from './procedures.ts';

const folder = temporaryFolder('procedures');

test.for([
  ['netns', "inject({ fault: 'disk' })", ['disk']],
  ['ssh', "act('disk', 'n1')", []],
  ['ssh', "inject({ fault: 'partition' })", ['partition']],
] as const)('host %s prepares only for the faults that it has, and that %s names', ([host, call, faults]) => {
  const module = join(folder, `${crypto.randomUUID()}.mjs`);
  writeFileSync(module, `export default ({ inject, act }) => ${call};`);

  const possible = faultsOfProcedures([{ fault: 'procedure', module } as Effect], host);

  expect(possible.map(({ fault }) => fault)).toEqual(faults);
});
