import type { z } from 'zod';
import { faults } from '../../nemesis/faults.ts';
import { fields } from '../fields/fields.ts';
import { BY_HAND, forTargets } from './by-hand.ts';
import type { FaultDefinition } from './definition.ts';
import { faultField, nodes, target, timing, when, WHO } from './fields.ts';
import { drawStruck, struck } from './struck.ts';
import { targetWords } from './words.ts';

const written = fields({
  fault: faultField('pause'),
  target: target.prefault(faults.pause.defaults.target).describe(WHO),
  ...timing('pause'),
});

const scheduled = fields({ ...when('pause'), nodes });

export const pause: FaultDefinition<'pause', z.output<typeof written>, z.output<typeof scheduled>> = {
  ...struck,
  written,
  toWritten: ({ timing: _, ...entry }) => entry,

  scheduled,

  describe: ({ target }) => `pause ${targetWords(target)}`,
  evidence: () => '',

  exploration: {
    isAtOnce: true,
    draw: drawStruck,
  },
  byHand: (offer) => [
    {
      label: 'pause: stop processes',
      choices: forTargets(offer, (target) => ({ fault: 'pause', target, timing: BY_HAND })),
    },
  ],
};
