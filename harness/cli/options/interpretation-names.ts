/** The valid values of `--model`, `--workload`, `--checker` and `--level`. */
import { CHECKER_NAMES } from '../../../checkers/catalogue.ts';
import { REQUESTABLE_LEVELS } from '../../../checkers/transactions/levels.ts';
import { workloads } from '../../../workloads/index.ts';
import { MODELS } from '../../judge/interpret/models.ts';
import type { InterpretationNames } from './interpretation-options.ts';

export const interpretationNames: InterpretationNames = {
  models: Object.keys(MODELS),
  workloads: Object.keys(workloads),
  checkers: CHECKER_NAMES,
  levels: REQUESTABLE_LEVELS,
};
