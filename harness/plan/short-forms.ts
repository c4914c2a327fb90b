/** Expands `system: NAME` and `workload: NAME`, before bases and overrides add fields to them. */
import { isMap, isScalar, type Document } from 'yaml';

export function expandShortForms(doc: Document): void {
  if (!isMap(doc.contents)) return;
  for (const field of ['system', 'workload']) {
    const name: unknown = doc.get(field, true);
    // The original node keeps its position, for error messages.
    if (isScalar(name) && typeof name.value === 'string')
      doc.set(field, Object.assign(doc.createNode({ name }), { range: name.range }));
  }
}
