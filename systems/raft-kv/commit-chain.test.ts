import { expect, test } from 'vitest';
import { CommitChain } from './commit-chain.ts';
import type { Entry } from './replicated.ts';

const entry = (index: number, term = 1): Entry => [term, ['put', 1, index, 'k', String(index)]];

function chainOf(upTo: number, change: (index: number) => Entry = entry): CommitChain {
  const chain = new CommitChain();
  for (let index = 1; index <= upTo; index++) chain.extend(index, change(index));
  return chain;
}

test('equal Raft logs have equal hashes, and one different entry changes all later hashes', () => {
  const one = chainOf(40);
  const identicalChain = chainOf(40);
  expect(identicalChain.prefixSummaries).toEqual(one.prefixSummaries);
  for (const other of [7, 16, 17]) {
    const divergentChain = chainOf(40, (index) => (index === other ? entry(index, 2) : entry(index)));
    expect(divergentChain.hash, `entry ${other}`).not.toBe(one.hash);
    const differ = divergentChain.prefixSummaries.filter(([index, , hash]) =>
      one.prefixSummaries.every((claim) => claim[0] !== index || claim[2] !== hash),
    );
    expect(differ.map(([index]) => index)).toEqual([16, 32, 40].filter((index) => index >= other));
  }
});

test('the hash of one Raft log entry differs from that of two entries or none', () => {
  const noOp: Entry = [1, null];
  const hashes = [[noOp], [noOp, noOp], [noOp, entry(2)], [entry(2), noOp]].map((entries) => {
    const chain = new CommitChain();
    for (const [at, entry] of entries.entries()) chain.extend(at + 1, entry);
    return chain.hash;
  });
  expect(new Set(hashes).size).toBe(hashes.length);
});

test("a Raft node's hash chain of committed entries reports its position, a few recent hashes and a few older ones", () => {
  const indices = chainOf(2000).prefixSummaries.map(([index]) => index);
  expect(indices).toEqual([
    1888, 1904, 1920, 1936, 1952, 1968, 1984, 2000, 256, 512, 768, 1024, 1280, 1536, 1792, 2000,
  ]);
  expect(new CommitChain().prefixSummaries).toEqual([]);
});

test("continuing the Raft log's hash chain from a snapshot gives the same hashes as the full log", () => {
  const fullChain = chainOf(100);
  const resumedChain = new CommitChain();
  const half = chainOf(50);
  resumedChain.resume({ index: 50, term: 1 }, half.hash);
  for (let index = 51; index <= 100; index++) resumedChain.extend(index, entry(index));
  expect(resumedChain.hash).toBe(fullChain.hash);
  expect(fullChain.prefixSummaries).toEqual(expect.arrayContaining([...resumedChain.prefixSummaries]));
});
