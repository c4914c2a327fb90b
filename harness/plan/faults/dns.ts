import { plural } from '../../../platform/text/text.ts';
import { defineNodeFault } from './node-fault.ts';

export const dns = defineNodeFault('dns', {
  verb: 'fail the name lookups of',
  mayBeInstant: false,
  exploration: { mustBeNamed: true, minNodes: 2 },
  evidence: ({ failed }) =>
    typeof failed === 'number' && failed > 0 ? ` (${plural(failed, 'lookup')} failed)` : '',
});
