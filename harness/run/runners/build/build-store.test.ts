import { expect, test } from 'vitest';
import { buildOf } from './build-store.ts';

const BUILD = '/results/build/0123456789abcdef';

test.each<[command: string, build: string | undefined]>([
  [`sh ${BUILD}/run.sh`, BUILD],
  [`bash ${BUILD}/run.sh`, undefined],
  [`sh ${BUILD}/test.sh`, undefined],
  ['sh /project/scripts/run.sh', undefined],
  ['sh', undefined],
])("only the script of a stored build is taken for one, not a user's: %s", (command, build) => {
  expect(buildOf(command.split(' '))).toBe(build);
});
