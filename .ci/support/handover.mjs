// A procedure for etcd that uses every tool, for ssh.sh and attached.sh. A failed assertion makes the run unknown.
import assert from 'node:assert/strict';

export default async function handover({ nodes, status, inject, act, sleep }) {
  const others = (node) => nodes.filter((other) => other !== node);
  const leaderAmong = async (candidates) => {
    for (; ; await sleep('100ms'))
      for (const node of candidates) if ((await status(node))?.role === 'leader') return node;
  };

  const old = await leaderAmong(nodes);
  const restart = await inject({ fault: 'crash', target: old });
  assert.equal(await status(old), undefined);
  const next = await leaderAmong(others(old));
  assert.match(await act('greet', next, { name: old }), new RegExp(`${next} greets ${old}`));
  await assert.rejects(act('version', old));
  await restart();
  while ((await status(old)) === undefined) await sleep('100ms');
  assert.match(await act('version', old), /etcdserver/);

  // Faultline must end these two faults.
  const last = await leaderAmong(nodes);
  await inject({ fault: 'partition', shape: 'one', target: last });
  await leaderAmong(others(last));
  await inject({ fault: 'pause', target: last });
  assert.equal(await status(last), undefined);
}
