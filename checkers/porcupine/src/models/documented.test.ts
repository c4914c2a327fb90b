import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { models } from './models.ts';

const modelsMarkdown = readFileSync(new URL('../../MODELS.md', import.meta.url), 'utf8');

test.each(Object.values(models))(
  '$name: MODELS.md documents every function of the model',
  ({ name, functions }) => {
    const section = modelsMarkdown
      .split(/^### /m)
      .find((part) => part.split('\n')[0]!.includes(`\`${name}\``));
    expect(section).toBeDefined();
    for (const f of Object.keys(functions)) expect(section).toMatch(new RegExp(`\\b${f}\\b`));
  },
);
