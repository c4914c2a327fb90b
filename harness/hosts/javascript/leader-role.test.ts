/** Which role of a user's system leads, and whether the rules of consensus apply to it. */
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { temporaryFolder } from '../../../testing/temporary-folder.ts';
import { loadModuleSystem } from '../system.ts';

const project = temporaryFolder('roles');
mkdirSync(join(project, 'node_modules'));
symlinkSync(join(import.meta.dirname, '../../..'), join(project, 'node_modules/faultline'));
let count = 0;

const listing = (role: string): object => ({ operations: ['get'], roles: [role, 'follower'] });

/** The first column has the roles of n1, n2 and n3. Before an election, all have the fourth, or else that of n3. */
test.each<[string, object, string | undefined]>([
  ['Leader Follower Follower', {}, 'Leader'],
  ['leader follower follower no-leader', {}, 'leader'],
  ['shard-leader follower follower', {}, 'shard-leader'],
  ['follows-primary primaryWriter follows-primary', {}, 'primaryWriter'],
  ['leaderless peer peer', {}, undefined],
  ['no-leader no-leader peer no-leader', {}, undefined],
  ['leaderReady follower follower', { leaderRole: 'leaderReady' }, 'leaderReady'],
  ['master_node follower follower', listing('master_node'), 'master_node'],
  ['active active standby', { leaderRole: 'active' }, undefined],
  ['active standby standby', { leaderRole: 'active', consensus: {} }, 'active'],
])('the roles %s with %j', async (names, members, expected) => {
  const file = join(project, `system-${count++}.mjs`);
  writeFileSync(
    file,
    `import { defineSystem } from 'faultline';
    export default defineSystem({ ...${JSON.stringify(members)}, node({ id }) {
      const roles = ${JSON.stringify(names.split(' '))};
      let role = roles.at(-1);
      setTimeout(() => (role = roles[id[1] - 1]), 300);
      return { operations: { get: () => null }, status: () => ({ role, term: 1, commit: 1 }) };
    } });`,
  );

  const {
    leaderRole,
    invariants = [],
    lacksLeaderRole,
  } = await loadModuleSystem(file, { destination: 'simulation' });
  expect(invariants.length > 0 ? leaderRole : undefined).toBe(expected);
  // This causes the caveat that no rule was checked.
  if (expected === undefined) expect(lacksLeaderRole).toBe(true);
});
