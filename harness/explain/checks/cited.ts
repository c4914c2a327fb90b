/** Explains a violation by the rule that it breaks and by the operations that the checker's result cites. */
import { checkersByName, type CheckerName } from '../../../checkers/catalogue.ts';
import type { CheckResult } from '../../../checkers/types.ts';
import { isList, isObject, memberOf } from '../../../history/json.ts';
import type { Json } from '../../../history/op.ts';
import { capital, outcomeSentence, type Topic } from './topic.ts';

const MAX_CITED = 6;

const PATTERNS: { readonly [checker: string]: string } = {
  linearizable: 'no order explains it',
  sequential: 'no order explains it',
  bank: 'total changed',
  counter: 'impossible count',
  'final-sum': 'wrong final sum',
  'unique-ids': 'duplicate id',
  ticks: 'time went back',
  echo: 'wrong echo',
  answers: 'malformed answer',
  draws: 'wrong token',
  logs: 'inconsistent log',
  'gfs-regions': 'impossible read',
  'record-append': 'misplaced record',
  'mapreduce-output': 'wrong output',
  invariants: 'broken invariant',
  'log-pattern': 'forbidden log line',
  recovery: 'stuck',
  goals: 'missed goal',
};

export function citedTopic(check: CheckResult): Topic {
  const { checker, summary } = check;
  const wanted = new Set([...indicesInText(summary), ...indicesInDetails(check)]);
  const rule = Object.hasOwn(checkersByName, checker)
    ? checkersByName[checker as CheckerName].summary
    : undefined;
  return {
    keep: (act, completion = -1) => (wanted.has(act.op) || wanted.has(completion) ? act : undefined),
    explain(acts) {
      const cited = acts.slice(-MAX_CITED);
      return {
        pattern: PATTERNS[checker] ?? `${checker} violation`,
        sentences: [
          ...(rule === undefined ? [] : [`The check ${checker} requires: ${rule}.`]),
          `${capital(`result: ${summary}`)}.`,
          ...cited.map(outcomeSentence),
        ],
        cited,
      };
    },
  };
}

/** Extracts op indices from phrases such as `op 3`, `ops 3, 7` and `ops 3 and 7`. */
function indicesInText(text: string): readonly number[] {
  return [...text.matchAll(/\bops? (\d+(?:(?:, | and )\d+(?=[,)]| and))*)/g)].flatMap(([, list]) =>
    list!.split(/\D+/).map(Number),
  );
}

function indicesInDetails({ checker, details }: CheckResult): readonly number[] {
  const list = (value: Json | undefined): readonly Json[] => (isList(value) ? value : []);
  const counterexample = memberOf(list(memberOf(details, 'keys'))[0], 'counterexample');
  const operations = [
    ...list(memberOf(details, 'conflict')),
    ...list(memberOf(counterexample, 'operations')),
  ];
  const nodes = memberOf(details, 'nodes');
  const finalReads =
    checker === 'final-sum' && isObject(nodes)
      ? list(memberOf(details, 'wrong')).map((node) => memberOf(nodes[String(node)], 'index'))
      : [];
  return [...operations.map((one) => memberOf(one, 'invoke')), ...finalReads].filter(
    (index) => typeof index === 'number',
  );
}
