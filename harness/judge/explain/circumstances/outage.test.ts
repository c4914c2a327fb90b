import { expect, test } from 'vitest';
import { AvailabilityChecker } from '../../../../checkers/run/availability.ts';
import { FaultLog } from '../../../../checkers/run/faults.ts';
import { parseOps } from '../../../../checkers/testing/ops.ts';
import { outageCircumstances } from './outage.ts';

const put = (time: number, type: string): string => `
  ${time} 0 invoke put
  ${time + 10} 0 ${type} put`;

test('an outage involves the fault that came after the last successful write', () => {
  const history = parseOps(`${put(100, 'ok')}
  200 nemesis-0 invoke move.start
  200 nemesis-0 ok move.start {"targets":["n1"]}
  200 nemesis-0 invoke move.stop
  300 nemesis-1 invoke pause.start
  300 nemesis-1 ok pause.start {"targets":["n2"]}${put(400, 'fail')}
  1000 nemesis-0 ok move.stop${[1100, 4000, 7000, 9000].map((time) => put(time, 'fail')).join('')}`);
  const checker = new AvailabilityChecker({ cluster: { kinds: [['n1', 'n2', 'n3']] }, limit: 5000 });
  for (const op of history) checker.push(op);

  const collector = outageCircumstances(checker.finish())!;
  const log = new FaultLog();
  for (const op of history) log.push(op);
  collector.notice!({ op: 0, f: 'put', outcome: 'ok', completed: 110e6 } as never);
  const faults = collector.facts(log.faults).flatMap((fact) => (fact.kind === 'outage' ? fact.faults : []));
  const involved = faults.map(({ index }) => history[index]!.f);
  expect(new Set(involved)).toEqual(new Set(['pause.start', 'move.start']));
});
