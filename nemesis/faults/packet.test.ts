import type { NemesisEntry } from './index.ts';
import { expect, test } from 'vitest';
import { clockTiming, NemesisFixture } from '../testing/scene.ts';

const packetLossEntry = (overrides: object = {}): NemesisEntry => ({
  fault: 'packet',
  links: 'nodes',
  loss: 0.05,
  duplicate: 0,
  reorder: 0.1,
  timing: clockTiming(9999, 1000, 1000),
  ...overrides,
});

test('a packet fault affects messages only while it is active', async () => {
  const fixture = new NemesisFixture(3000, 3);
  await fixture.run([packetLossEntry()]);
  expect(fixture.transcript().slice(0, 4)).toEqual([
    '1000 nemesis-0 invoke packet.start {"links":"nodes","loss":0.05,"duplicate":0,"reorder":0.1,"for":1000}',
    '1001 nemesis-0 ok packet.start {"about":"links of nodes: loss 5 %, reorder 10 %","targets":[]}',
    '2001 nemesis-0 invoke packet.stop',
    // Six links each carry one byte per ms.
    '2002 nemesis-0 ok packet.stop {"observed":true,"evidence":{"links":6,"offered":6000,"mangled":6000}}',
  ]);
  fixture.expectHealed();
});

test('packet delays and losses of several nemesis entries combine on the same links', async () => {
  const fixture = new NemesisFixture(4000, 2);
  await fixture.run([
    packetLossEntry({ loss: 0.5, reorder: 0, timing: clockTiming(9999, 2000, 1000) }),
    packetLossEntry({ loss: 0.5, reorder: 0, timing: clockTiming(9999, 2000, 1500) }),
    { fault: 'delay', links: 'nodes', delay: 7, jitter: 0, timing: clockTiming(9999, 1000, 1600) },
  ]);
  expect(fixture.host.log.filter((line) => line.includes('shape'))).toEqual([
    '1001 shape 2 {"delay":0,"jitter":0,"loss":0.5}',
    '1501 shape 2 {"delay":0,"jitter":0,"loss":0.75}',
    '1601 shape 2 {"delay":7,"jitter":0,"loss":0.75}',
    '2602 shape 2 {"delay":0,"jitter":0,"loss":0.75}',
    '3002 shape 2 {"delay":0,"jitter":0,"loss":0.5}',
    '3502 shape 2 null',
  ]);
  fixture.expectHealed();
});

test('a packet fault is reported as having no observed effect if it affected no message', async () => {
  const fixture = new NemesisFixture(3000);
  fixture.host.ignoresFaults = true;
  await fixture.run([packetLossEntry()]);
  expect(fixture.recordsOf('ok', 'packet.stop')[0]!.value).toMatchObject({
    observed: false,
    idle: true,
    evidence: { mangled: 0 },
  });
});

test('a packet fault is reported as having no observed effect if the host has no counters', async () => {
  const fixture = new NemesisFixture(3000);
  fixture.host.failingChanges.set('counters', 9);
  await fixture.run([packetLossEntry()]);
  expect(fixture.recordsOf('ok', 'packet.stop')[0]!.value).toEqual({
    observed: false,
    evidence: { error: 'counters refused' },
  });
  fixture.expectHealed();
});
