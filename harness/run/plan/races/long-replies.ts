/** Keeps a history small if a service returns megabytes, which hundreds of trials would each record. */
import { createHash } from 'node:crypto';
import { FRESH_NAME } from '../../../../checkers/races/names.ts';
import { segmentsOf } from '../../../../checkers/races/values.ts';
import { isList, isObject } from '../../../../history/json.ts';
import type { Json } from '../../../../history/op.ts';

const MAX_REPLY_LENGTH = 256 * 1024;
const MAX_PART_LENGTH = 16 * 1024;

/** In a long reply, one digest stands for the parts of each long list, map or text that have no trial's name. */
export function condenseReply(reply: Json): Json {
  return JSON.stringify(reply).length > MAX_REPLY_LENGTH ? condense(reply) : reply;
}

function condense(value: Json): Json {
  if (JSON.stringify(value).length <= MAX_PART_LENGTH) return value;

  if (typeof value === 'string') {
    const { named, digest } = split(segmentsOf(value));
    return [
      ...named.map((segment) =>
        segment.length > MAX_PART_LENGTH ? digestOf([segment.replace(FRESH_NAME, '')]) : segment,
      ),
      digest,
    ].join('\n');
  }
  if (isList(value)) {
    const { named, digest } = split(value);
    return [...named.map(condense), { '(unnamed items)': digest }];
  }

  const members = Object.entries(isObject(value) ? value : {}).map(
    ([name, item]) => [name, condense(item)] as const,
  );
  if (JSON.stringify(members).length <= MAX_REPLY_LENGTH) return Object.fromEntries(members);
  const { named, digest } = split(members);
  return { ...Object.fromEntries(named), '(unnamed members)': digest };
}

function split<Part extends Json>(
  parts: readonly Part[],
): { readonly named: readonly Part[]; readonly digest: string } {
  const texts = parts.map((part) => JSON.stringify(part));
  const isNamed = texts.map((text) => text.search(FRESH_NAME) >= 0);
  return {
    named: parts.filter((_, at) => isNamed[at]),
    digest: digestOf(texts.filter((_, at) => !isNamed[at])),
  };
}

const digestOf = (texts: readonly string[]): string =>
  `sha256:${createHash('sha256').update(texts.toSorted().join('\n')).digest('hex').slice(0, 10)}`;
