/** The built-in programs give each release only the settings that it has. */
import { expect, test } from 'vitest';
import type { OptionValues } from '../contract.ts';
import type { ProgramNode, ProgramSystem } from '../program.ts';
import { system as etcd } from './etcd/index.ts';
import { system as mongodb } from './mongodb/index.ts';
import { system as rabbitmq } from './rabbitmq/index.ts';
import { envWithPorts } from './testing/mock.ts';

function nodeOf(
  system: ProgramSystem,
  version: string | undefined,
  givenValues: OptionValues = {},
): ProgramNode {
  const defaults = Object.entries(system.options).map(([name, option]) => [name, option.default]);
  return {
    id: 'n1',
    nodes: ['n1'],
    at: (node, port) => `${node}:${port}`,
    address: '127.0.0.1',
    addressOf: () => '127.0.0.1',
    pathOf: (name) => name,
    data: '/data',
    options: { ...Object.fromEntries(defaults), ...givenValues },
    restarted: false,
    version,
  };
}

test.each([
  ['3.5.16', '--experimental-'],
  ['3.6.0', '--'],
  [undefined, '--'],
])('etcd %s gets the tuning flags with the prefix %s', (version, prefix) => {
  const { argv } = etcd.program.command!(
    nodeOf(etcd, version, { compactionBatch: 1, progressInterval: 200 }),
  );
  expect(argv.slice(-2)).toEqual([
    `${prefix}compaction-batch-limit=1`,
    `${prefix}watch-progress-notify-interval=200ms`,
  ]);
});

test.each(['4.4.29', '5.0.26', '6.0.16'])('MongoDB %s gets no flag for free monitoring', (version) => {
  expect(mongodb.program.command!(nodeOf(mongodb, version)).argv.join(' ')).not.toMatch(/FreeMonitoring/);
});

test('RabbitMQ is started without the startup delay that keeps 4.0 from booting', () => {
  expect(rabbitmq.program.files!(nodeOf(rabbitmq, undefined))['rabbitmq.conf']).not.toMatch(/startup_delay/);
});

test.each([
  ['3.13.7', { queues: 'mirrored' }, /^accepted$/],
  ['4.0.5', { queues: 'mirrored' }, /4\.0\.5 has no mirrored queues/],
  ['4.2.5', { partitions: 'autoheal' }, /^accepted$/],
  ['4.3.0', { partitions: 'autoheal' }, /4\.3\.0 ignores `partitions`/],
])(
  'RabbitMQ %s accepts the options %j only if that version can apply them',
  async (version, givenOptions, expected) => {
    const { options } = nodeOf(rabbitmq, undefined, givenOptions);
    const settled = rabbitmq.program.settle!(
      envWithPorts(1),
      async (_, { argv }) =>
        argv.join(' ').includes('rabbit_misc version') ? `"${version}"` : '[rabbit@n1]',
      options,
    );
    expect(await settled.then(() => 'accepted', String)).toMatch(expected);
  },
);
