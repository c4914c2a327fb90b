/** Tests when the explanation of a lost element advises a longer wait. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { createSetFullChecker } from '../../../checkers/objects/set-full.ts';
import type { Op } from '../../../history/op.ts';
import { temporaryFolder } from '../../../testing/temporary-folder.ts';
import { explainFile } from './index.ts';
import { historyOf } from './testing/explained.ts';

const folder = temporaryFolder('settle-advice');

/** The add lasts from 10 to 20 ms. Returns the topics of the last sentences. */
async function endingOf({
  wasRead = false,
  powerLossMs = Infinity,
  idle = 30_000,
  isInProgress = false,
  undoesData = true,
  isKilledInCall = false,
  lastRead = '[]',
  adds = ['0 add 7', '0 ok'],
}): Promise<string> {
  const reads = ['0 read', wasRead ? '0 ok [7]' : '0 ok []', '0 read', `0 ok ${lastRead}`];
  const ops = historyOf([...adds, ...reads]).map((op) => ({
    ...op,
    time: op.time + 1e7,
  }));
  const value = { total: 30_000, idle, isVirtual: true };
  const waited: Op = {
    index: ops.length + 2,
    time: ops.at(-1)!.time + 1e7,
    process: 'runner',
    type: 'info',
    f: 'waited',
    value,
  };
  const fault = { time: powerLossMs * 1e6, process: 'nemesis-0' };
  const lost = { n1: { loses: 'unsynced', files: undoesData ? [{ file: 'log', bytes: 9 }] : [] } };
  const loss = [
    { ...fault, f: 'power-loss.start', type: 'invoke' },
    { ...fault, f: 'power-loss.start', type: 'ok', value: { targets: ['n1'], evidence: { lost } } },
    { ...fault, f: 'power-loss.stop', type: 'invoke' },
    { ...fault, f: 'power-loss.stop', type: 'ok' },
  ].slice(0, powerLossMs === Infinity ? 0 : isInProgress ? 2 : 4);
  const all = [...ops, ...loss, waited]
    .sort((a, b) => a.time - b.time)
    .map((op, index) => ({ ...op, index }) as Op);
  const file = join(folder, 'history.jsonl');
  writeFileSync(file, all.map((op) => `${JSON.stringify(op)}\n`).join(''));

  const checker = createSetFullChecker();
  for (const op of all) checker.push(op);
  const kill = {
    kind: 'kill',
    node: 'n1',
    time: fault.time,
    point: 'before a write',
    place: 'a.js:1',
  } as const;
  const run = { facts: isKilledInCall ? [kill] : [], logEpoch: 0 };
  const { sentences } = (await explainFile(file, [await checker.finish()], {}, { run }))!;
  return sentences
    .flatMap((sentence) => sentence.match(/undid|settle(?==)|kill came|overwrites/g) ?? [])
    .join(', ');
}

const OVERLAPPING = { adds: ['0 add 7', '1 add 8', '0 ok', '1 ok'], lastRead: '[8]' };

test.each([
  ['is replaced if an add that was kept overlapped the lost one', OVERLAPPING, 'overwrites'],
  ['is given if both were lost', { ...OVERLAPPING, lastRead: '[]' }, 'settle'],
  [
    'is given if they did not overlap',
    { adds: ['0 add 7', '0 ok', '1 add 8', '1 ok'], lastRead: '[8]' },
    'settle',
  ],
  [
    'is given despite an overlap if a fault was injected',
    { ...OVERLAPPING, powerLossMs: 5, undoesData: false },
    'settle',
  ],
  ['is given despite an overlap if the system was catching up', { ...OVERLAPPING, idle: 0 }, 'settle'],
  ['is given if nothing else explains the loss', {}, 'settle'],
  ['is omitted if a power loss undid data', { powerLossMs: 25, isKilledInCall: true }, 'kill came, undid'],
  ['is omitted if the node had returned the element', { wasRead: true }, ''],
  ['is given if a power loss was over before the add', { powerLossMs: 5 }, 'undid, settle'],
  ['is omitted if that was still in progress', { powerLossMs: 5, isInProgress: true }, 'undid'],
  ['follows a power loss if the system was still catching up', { powerLossMs: 25, idle: 0 }, 'undid, settle'],
])('the advice to raise `settle` %s', async (_, run, topics) => {
  expect(await endingOf(run)).toBe(topics);
});
