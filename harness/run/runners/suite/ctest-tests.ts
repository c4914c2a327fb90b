/** Selects the tests of CTest, which adds the fixtures that they require. */
import { exactPattern, isAtMost, takeOption, type TestSelector } from './test-selector.ts';

/** With these, `-R` selects other tests or none, or CTest does more than run tests. */
const OTHER_SELECTION =
  /^(?:-[IUSDTMN]|--(?:union|tests-information|rerun-failed|script|dashboard|test-action|build-and-test|show-only))/;

export const CTEST_TESTS: TestSelector = {
  async list(args, run) {
    if (args.some((arg) => OTHER_SELECTION.test(arg))) return [];
    const { hasPassed, lines, activity } = await run([...args, '-N']);
    const isQuiet = isAtMost({ ...activity, processes: activity.processes + 1 });
    const names = lines.flatMap((line) => /^ +Test +#\d+: (.+)(?<! \(Disabled\))$/.exec(line)?.[1] ?? []);
    return hasPassed ? names.map((name) => ({ name, isQuiet })) : [];
  },
  only: (args, name) => [...takeOption(args, /^(?:-R|--tests-regex)$/).rest, '-R', exactPattern([name])],
  except(args, names) {
    const { value, rest } = takeOption(args, /^(?:-E|--exclude-regex)$/);
    return [...rest, '-E', `${exactPattern(names)}${value ? `|${value}` : ''}`];
  },
};
