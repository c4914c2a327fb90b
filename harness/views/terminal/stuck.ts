/** Formats a recovery failure: the unanswered keys and the last status of each node. */
import type { RecoveryDetails } from '../../../checkers/run/recovery.ts';
import { jsonText } from '../../../history/numbers.ts';
import type { Json } from '../../../history/op.ts';
import { printableLine } from '../../../platform/text/printable.ts';

export function stuckSystemLines({ stuck, unanswered }: RecoveryDetails): readonly string[] {
  if (stuck === null) return [];
  const keys = unanswered.slice(0, 10).map((key) => JSON.stringify(key));
  const moreSuffix = unanswered.length > keys.length ? ` and ${unanswered.length - keys.length} more` : '';
  return [
    printableLine(
      `${keys.length === 0 ? '' : `never answered: ${keys.join(', ')}${moreSuffix}; `}last status of the nodes:`,
    ),
    ...Object.entries(stuck.nodes).map(([node, status]) => printableLine(`  ${node}  ${statusText(status)}`)),
  ];
}

function statusText(status: unknown): string {
  if (typeof status !== 'object' || status === null) return String(status);
  // A detail replaces the field of its name, and hides it if it is null. The facts are too long to print.
  const {
    details,
    facts: _,
    lines: __,
    ...fields
  } = status as { details?: object; facts?: unknown; lines?: unknown };
  return Object.entries({ ...fields, ...details })
    .filter(([name, value]) => value !== null || !Object.hasOwn(details ?? {}, name))
    .map(([name, value]) =>
      name === 'state'
        ? String(value)
        : `${name} ${typeof value === 'string' ? value : jsonText(value as Json)}`,
    )
    .join(' · ');
}
