import { expect, test } from 'vitest';
import { componentCatalogue } from '../../harness/plan/testing/catalogue.ts';
import { parseMatrixArguments, BadArguments } from './arguments.ts';

const parseArguments = (text: string) =>
  parseMatrixArguments(
    text.split(' ').filter((word) => word !== ''),
    componentCatalogue,
  );

test('by default, `faultline matrix` runs every bug search, but does not test the correct systems', () => {
  const { sections, seeds, tries, duration, isSelected, systems, json } = parseArguments('');
  expect({ sections, seeds, tries, duration, json }).toEqual({
    sections: ['plan', 'processes', 'swarm'],
    seeds: 20_000,
    tries: 5,
    duration: 20 * 60_000,
    json: false,
  });
  expect(systems).toEqual(['raft-kv', 'log']);
  expect(isSelected({ system: 'raft-kv', bug: 'stale-read' })).toBe(true);
});

test('the options of `faultline matrix` select only the requested systems, bugs and methods', () => {
  const { isSelected, systems, sections, seed, duration, correct } = parseArguments(
    '--system raft-kv --bug stale-read --only swarm --only plan --seed 0 --for 4m',
  );
  expect({ systems, sections, seed, duration, correct }).toEqual({
    systems: ['raft-kv'],
    sections: ['plan', 'swarm'],
    seed: 0,
    duration: 240_000,
    correct: 2000,
  });
  expect(isSelected({ system: 'raft-kv', bug: 'stale-read' })).toBe(true);
  expect(isSelected({ system: 'raft-kv', bug: 'vote-not-persisted' })).toBe(false);
  expect(isSelected({ system: 'log', bug: 'stale-read' })).toBe(false);
  expect(parseArguments('--correct 50')).toMatchObject({
    correct: 50,
    sections: ['plan', 'processes', 'swarm', 'correct'],
  });
  expect(parseArguments('--only correct')).toMatchObject({ correct: 2000, sections: ['correct'] });
});

test.each([
  ['--bug stale-raed', '--bug: unknown bug stale-raed; did you mean stale-read?'],
  ['--system zookeeper', '--system: unknown system zookeeper; expected one of raft-kv, log'],
  ['--only swarms', 'did you mean swarm?'],
  ['--seeds 0', '--seeds: expected an integer from 1 on, found 0'],
  ['--jobs x', '--jobs: expected an integer from 1 on, found x'],
  ['--for long', '--for: '],
  ['--frobnicate', '--frobnicate'],
  ['plan.yaml', 'plan.yaml'],
])('`faultline matrix` rejects the arguments %s', (text, problem) => {
  expect(() => parseArguments(text)).toThrow(BadArguments);
  expect(() => parseArguments(text)).toThrow(problem);
});
