/** Writes a forwarding page at each path in `docs/` that an earlier release's messages, schema or action named. */
import { writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { ROOT } from './paths.js';

/** The present path of each page, and the section that its readers were sent to. */
const MOVED_PAGES = {
  'guides/ci.md': {},
  'guides/clients.md': {},
  'guides/compose.md': {},
  'guides/labs.md': {},
  'reference/machines.md': { 'machines-over-ssh': 'Machines over SSH' },
  'guides/sql.md': {},
  'reference/faults.md': {
    clocks: 'The limits of clock faults, such as waits with `pthread_cond_timedwait`',
  },
  'reference/plan.md': { 'long-runs': 'The memory and disk space that a soak test needs' },
};

export function writeForwardingPages() {
  for (const [path, sections] of Object.entries(MOVED_PAGES)) {
    const links = Object.entries(sections).map(([anchor, topic]) => `\n- [${topic}](${path}#${anchor})\n`);
    writeFileSync(
      join(ROOT, 'docs', basename(path)),
      `This page has moved to [${path}](${path}).\n${links.join('')}`,
    );
  }
}
