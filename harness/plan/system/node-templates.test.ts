import { expect, test } from 'vitest';
import type { Command, NodeProgram, ProgramNode } from '../../../systems/program.ts';
import { extendedNode } from './extended-node.ts';
import { expandWords } from './node-templates.ts';

const node = {
  id: 'n1',
  nodes: ['n1', 'n2', 'n3'],
  data: '/my data',
  at: (id: string, port: number) => `${id}:${port}`,
  addressOf: (id: string) => `10.0.0.${id.slice(1)}`,
} as unknown as ProgramNode;

test.each([
  ['{peers}', '--join {ip}', true, ['--join', '10.0.0.2', '--join', '10.0.0.3']],
  ['{peers}', '{data}/{node}', true, ['/my data/n2', '/my data/n3']],
  ['--peers={peers}', '{host}', true, ['--peers=n2 n3']],
  ['{peers}', '{host}', false, ['n2 n3']],
])('the argument %s, with a list of "%s" and split: %s, becomes %j', (word, each, split, expected) => {
  const lists = { peers: { of: 'others', each, join: ' ', split } };
  expect(expandWords(node, [word], { lists, folder: '/' })).toEqual(expected);
});

test('in a list, {data} is the folder of the listed node', () => {
  const lists = { drives: { of: 'all', each: '{data}', join: ',', split: false } };
  const words = expandWords({ ...node, dataOf: (id) => `/${id}` }, ['{drives}'], { lists, folder: '/' });
  expect(words).toEqual(['/n1,/n2,/n3']);
});

test('`setup` gets the files that it names, and no others', async () => {
  const files = { 'schema.sql': '{node}', 'a.sql': '', 'server.conf': '' };
  const fields = { folder: '/', files, setup: ['load', '--from={data}/schema.sql'] };
  const commands: Command[] = [];
  await extendedNode<NodeProgram>({}, fields, 'leader').setup!(node, async (command) =>
    String(commands.push(command)),
  );
  expect(commands.map((command) => command.files)).toEqual([{ 'schema.sql': 'n1' }]);
});
