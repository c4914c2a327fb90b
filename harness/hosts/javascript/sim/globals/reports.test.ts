/** @module-tag deep */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { ATOMIC, ended, outputsOf, project, QUIET, storeWith } from '../testing/project.ts';

test('a report describes the node and goes to its files, as in Node.js', async () => {
  const script = `const fs = require('node:fs'), { report } = process;
    const show = (...values) => console.log('=', JSON.stringify(values));
    const all = report.getReport(Object.assign(new TypeError('no'), { code: 7 })), { header } = all;
    for (const part of [all, header, all.javascriptHeap, all.resourceUsage, header.cpus[0]]) show(Object.keys(part).sort());
    show(header.glibcVersionRuntime, header.processId === process.pid, header.cwd === process.cwd(), Math.abs(header.dumpEventTimeStamp - Date.now()) < 60000);
    show(all.javascriptStack.message, all.javascriptStack.errorProperties, all.environmentVariables.OWN, all.sharedObjects.length > 0);

    fs.mkdirSync('reports');
    Object.assign(report, { directory: 'reports', compact: true, excludeEnv: true, reportOnSignal: true });
    show(report.writeReport('a.json'), report.writeReport('missing/a.json'), report.writeReport().replaceAll(/\\d{2,}(?=\\.\\d)/g, 'N'));
    process.kill(process.pid, 'SIGUSR2');
    while (fs.readdirSync('reports').length < 3) await require('node:timers/promises').setTimeout(10);
    for (const name of fs.readdirSync('reports')) {
      const text = fs.readFileSync('reports/' + name, 'utf8'), { header, environmentVariables } = JSON.parse(text);
      show(header.event, header.trigger, header.filename === name, environmentVariables, text.trim().split('\\n').length);
    }`;
  const { simulated, real, leftFiles } = await outputsOf(script, { OWN: 'value' });

  expect(simulated.filter((line) => line.startsWith('='))).toEqual(real);
  expect(leftFiles).toEqual([]);
});

test('a report repeats, and an uncaught exception writes one on request', async () => {
  const { run, folder } = project({
    'server.mjs': storeWith(
      ATOMIC,
      'console.log(JSON.stringify({ ...process.report.getReport(), environmentVariables: 0 }));',
    ),
    'failing.mjs':
      "Object.assign(process.report, { reportOnUncaughtException: true, filename: 'stderr' }); throw new Error('no');",
  });
  const output = (): string => readFileSync(join(folder, 'results/latest/nodes/n1/output.log'), 'utf8');

  expect(await run('time=300ms')).toEqual(QUIET);
  const first = output();
  await run('time=300ms');
  expect(output()).toBe(first);

  expect(await run('system.command=node failing.mjs')).toEqual(ended(254, /Error: no/));
  expect(output()).toContain('"trigger": "Exception"');
});
