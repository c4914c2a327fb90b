/** A folder with a one-node store and a plan for it, for tests that run a real program through the built command. */
import { execa } from 'execa';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { onTestFinished } from 'vitest';

const CLI_PATH = fileURLToPath(new URL('../../../dist/harness/cli/main.js', import.meta.url));

/**
 * A server that replaces its data file on each add. In mode `careless`, it removes the old file before renaming the new
 * one, so a crash can lose all data.
 */
const SERVER_SOURCE = `
import fs from 'node:fs';
import { createServer } from 'node:http';
const [ip, mode] = process.argv.slice(2);
const elements = fs.existsSync('set') ? JSON.parse(fs.readFileSync('set', 'utf8')) : [];
createServer((request, response) => {
  if (request.method === 'POST') {
    elements.push(Number(request.url.slice(1)));
    const file = fs.openSync('set.tmp', 'w');
    fs.writeSync(file, JSON.stringify(elements));
    fs.fsyncSync(file);
    fs.closeSync(file);
    if (mode === 'careless') fs.rmSync('set', { force: true });
    fs.renameSync('set.tmp', 'set');
  }
  response.end(JSON.stringify(elements));
}).listen(8080, ip);`;

interface StoreOptions {
  readonly isBuggy?: boolean;
  /** Fields that replace those of the plan and of its system. */
  readonly plan?: object;
  readonly system?: object;
  readonly files?: { readonly [name: string]: string };
}

/** Returns a function that runs `faultline` in the folder, which has `plan.yaml`. */
export function smallStore({ isBuggy = false, plan, system, files }: StoreOptions = {}) {
  const folder = mkdtempSync(join(tmpdir(), 'faultline-store-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const fullPlan = {
    system: {
      nodes: 1,
      command: [process.execPath, join(folder, 'server.mjs'), '{ip}', isBuggy ? 'careless' : 'careful'],
      ready: { http: 'GET :8080/' },
      client: {
        http: 8080,
        add: { do: 'POST /{value}', ok: 200 },
        read: { do: 'GET /', ok: { 200: 'json' } },
      },
      ...system,
    },
    host: 'netns',
    workload: { name: 'set', clients: 2, keys: 1, rate: '30/s', opTimeout: '10s', ops: { add: 1 } },
    time: '3s',
    // The final reads wait this long for the lost elements.
    ...(isBuggy && { settle: '4s' }),
    ...plan,
  };
  const all = { 'server.mjs': SERVER_SOURCE, 'plan.yaml': JSON.stringify(fullPlan), ...files };
  for (const [name, text] of Object.entries(all)) writeFileSync(join(folder, name), text);
  return (...args: string[]) =>
    execa(process.execPath, [CLI_PATH, ...args], {
      cwd: folder,
      reject: false,
      all: true,
      env: { NO_COLOR: '1' },
    });
}
