import { expect, test } from 'vitest';
import { ignoresFailure } from './ignored-steps.ts';

test.each([
  ['./bin/tool lint || true', true],
  ['echo running tool\ntool \\\n  lint || : # optional', true],
  ['out="$(tool lint || echo "no luck" >&2)"; tool build', true],
  ['while tool lint; do sleep 1; done', true],
  ['tool lint || status=1', false],
  ['tool lint || echo failed && exit 1', false],
  ['tool lint || echo lint >>failures', false],
  ['tool build || true; tool lint', false],
  ['tool lint || true; tool "$step"', false],
  ['$TOOL lint # tool lint || true', false],
])('the script %j ignores a failure of `tool lint`: %s', (script, expected) => {
  expect(ignoresFailure(script, 'tool', ['lint'])).toBe(expected);
});
