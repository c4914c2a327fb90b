/** Reads a node's status from a line of its output, as a plan's `status.log` describes. */
import { parseExactJson } from '../../../checkers/invariants/status/exact-numbers.ts';
import type { Json } from '../../../systems/contract.ts';
import type { PrintedStatus } from '../../../systems/program.ts';
import type { StatusFields } from './fields/probe-fields.ts';
import { statusFromJson, type StatusContext } from './status.ts';

/** Returns a function that gives the status in a line, or undefined for any other line. */
export function createStatusLineParser(
  fields: StatusFields,
): (line: string, context: () => StatusContext) => PrintedStatus | undefined {
  const patterns = [fields.log ?? []].flat().map((pattern) => new RegExp(pattern));
  return (line, context) => {
    for (const pattern of patterns) {
      const found = pattern.exec(line);
      if (found === null) continue;
      const json = found.groups ? matchedGroups(found.groups) : findJsonObject(line, found.index);
      if (json !== undefined) return statusFromJson(json, fields, context(), found.groups !== undefined);
    }
    return undefined;
  };
}

function matchedGroups(groups: { readonly [name: string]: string | undefined }): Json {
  return Object.fromEntries(Object.entries(groups).filter(([, value]) => value !== undefined)) as Json;
}

/** Returns the object that ends the line and starts after `from`, or else the object that contains `from`. */
function findJsonObject(line: string, from: number): Json | undefined {
  const starts = [line.indexOf('{', from), line.indexOf('{')].filter((start) => start >= 0);
  return starts.reduce<Json | undefined>(
    (json, start) => json ?? parseExactJson(line.slice(start)),
    undefined,
  );
}
