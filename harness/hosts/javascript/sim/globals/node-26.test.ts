/**
 * The parts of Node.js that have their own way to the clock, to chance or to files.
 *
 * @module-tag deep
 */
import { readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { ATOMIC, outputsOf, project, QUIET, storeWith } from '../testing/project.ts';

const IMPORTS = `const fs = require('node:fs'), crypto = require('node:crypto'), zlib = require('node:zlib'), hooks = require('node:perf_hooks');
const sleep = require('node:timers/promises').setTimeout;
const show = (...values) => console.log(JSON.stringify(values));`;

const isPrinted = (line: string): boolean => !line.startsWith('ExperimentalWarning');

test('they give the results of Node.js', async () => {
  const { simulated, real, leftFiles } = await outputsOf(`${IMPORTS}
    fs.writeFileSync('page', 'abc');
    const buffer = Buffer.alloc(5, '.');
    show(String(fs.readFileSync('page', { buffer })), String(buffer), String(await fs.promises.readFile('page', { buffer: (size) => new Uint8Array(size) })));
    try { fs.readFileSync('page', { buffer: Buffer.alloc(1) }) } catch (error) { show(error.name, error.code, error.message) }
    fs.utimesSync('page', 1, 2.5);
    show(fs.statSync('page').mtimeInstant, fs.statSync('page', { bigint: true }).atimeInstant, Object.keys(fs.statfsSync('.')).sort());
    show(await (await fs.openAsBlob('page', { type: 'text/plain' })).text(), fs.openAsBlobSync('page').size);

    let path;
    { using folder = fs.mkdtempDisposableSync('a-'); fs.writeFileSync((path = folder.path) + '/part', ''); }
    show(path.length, fs.existsSync(path));
    { await using folder = await fs.promises.mkdtempDisposable('b-'); fs.writeFileSync((path = folder.path) + '/part', ''); await folder.remove(); }
    show(path.length, fs.existsSync(path));
    const made = [fs.mkstempSync('c-'), await require('node:util').promisify(fs.mkstemp)('d-')];
    const { handle, path: third } = await fs.promises.mkstemp('e-');
    await handle.writeFile('x');
    await handle.close();
    show(made.map(({ path, fd }) => [fs.writeSync(fd, 'xy'), fs.statSync(path).mode]), fs.readFileSync(third, 'utf8'));

    const log = new fs.Utf8Stream({ dest: 'log', minLength: 4096, periodicFlush: 10 });
    log.write('line');
    while (!fs.existsSync('log') || fs.statSync('log').size === 0) await sleep(10);
    show(fs.readFileSync('log', 'utf8'), log.periodicFlush);
    log.end();

    const zip = await zlib.ZipFile.open((fs.writeFileSync('a.zip', Buffer.concat([...zlib.createZipArchiveSync([])])), 'a.zip'), { writable: true });
    await zip.add('inner', Buffer.from('text'));
    show(String(await (await zip.get('inner')).content()));
    await zip.close();

    const file = new File(['x'], 'upload', { type: 'text/plain' });
    const url = URL.createObjectURL(file);
    show(file.type, file.constructor === File, new File([], 'old', { lastModified: 7 }).lastModified, await (await fetch(url)).text());
    for (const create of [() => crypto.createECDH('secp521r1'), () => crypto.createDiffieHellman(crypto.getDiffieHellman('modp14').getPrime()), () => crypto.getDiffieHellman('modp14')]) {
      const [a, b] = [create(), create()];
      const keys = [a.generateKeys(), b.generateKeys()];
      show(a.computeSecret(keys[1]).equals(b.computeSecret(keys[0])), keys[0].equals(keys[1]), a.generateKeys().equals(keys[0]), a.getPublicKey().equals(keys[0]));
    }
    const prime = crypto.generatePrimeSync(65, { bigint: true });
    show(crypto.checkPrimeSync(prime), prime.toString(2).length, crypto.generatePrimeSync(64).byteLength);
    show([2, 3, 4, 5, 8].map((bits) => crypto.generatePrimeSync(bits, { bigint: true })).map((one) => [crypto.checkPrimeSync(one), one.toString(2).length]));
    const timed = hooks.timerify(function add(a, b) { return a + b });
    show(timed.name, timed.length, timed(1, 2));`);

  expect(simulated.filter(isPrinted)).toEqual(real);
  expect(leftFiles).toEqual([]);
});

async function outputOf(script: string, ...set: string[]) {
  const { run, folder } = project({
    'script.cjs': `module.exports = (async () => { ${IMPORTS} ${script} })();`,
    'server.mjs': `await (await import('./script.cjs')).default;\n${storeWith(ATOMIC)}`,
  });
  const result = await run('time=300ms', ...set);
  const lines = readFileSync(join(folder, 'results/latest/nodes/n1/output.log'), 'utf8')
    .trimEnd()
    .split('\n')
    .filter(isPrinted);
  return { result, lines, files: readdirSync(folder) };
}

test('they read the clock of the node', async () => {
  const { result, lines } = await outputOf(`
    const zip = new zlib.ZipBuffer(Buffer.concat([...zlib.createZipArchiveSync([])]));
    const times = [new File([], 'a').lastModified, zlib.ZipEntry.createSync('a', Buffer.of()).modified, zip.addSync('b', Buffer.of()).modified];
    fs.writeFileSync('a.zip', zip.toBufferSync());
    times.push(zlib.ZipFile.openSync('a.zip', { writable: true }).addSync('c', Buffer.of()).modified);
    show(times.map((time) => new Date(time).getUTCFullYear()));
    const [timed, delta] = [hooks.createHistogram(), hooks.createHistogram()];
    delta.recordDelta();
    await hooks.timerify(() => sleep(500), { histogram: timed })();
    delta.recordDelta();
    show([timed.max / 1e8, delta.max / 1e8, performance.nodeTiming.duration / 100].map(Math.round));`);

  expect(result).toEqual(QUIET);
  expect(lines).toEqual(['[[2030,2030,2030,2030]]', '[[5,5,5]]']);
});

test('they draw from the seed', async () => {
  const script = `
    show(crypto.createECDH('prime256v1').generateKeys('hex'));
    show(crypto.createDiffieHellman(crypto.getDiffieHellman('modp14').getPrime()).generateKeys('hex'));
    show(crypto.getDiffieHellman('modp14').generateKeys('hex'), String(crypto.generatePrimeSync(24, { bigint: true })));
    show(String(crypto.generatePrimeSync(128, { bigint: true })));
    for (const type of ['ml-kem-768', 'ml-dsa-44']) show(crypto.generateKeyPairSync(type).publicKey.export({ format: 'jwk' }).pub);
    show(crypto.pseudoRandomBytes(8));
    const { publicKey: key, privateKey } = crypto.generateKeyPairSync('rsa', { modulusLength: 1024 });
    for (const options of [{}, { padding: 1 }, { oaepHash: 'sha256', oaepLabel: 'ab', encoding: 'hex' }, { oaepHash: 'sha256', mgf1Hash: 'sha1' }]) {
      const sealed = crypto.publicEncrypt(options.padding || options.oaepHash ? { key, ...options } : key, Buffer.from('text'));
      const opened = crypto.privateDecrypt({ key: privateKey, ...options }, sealed);
      require('node:assert').equal(String(opened), 'text');
      show(sealed.toString('hex'));
    }
    show(URL.createObjectURL(new Blob([])));`;
  const first = await outputOf(script);
  const again = await outputOf(script);
  const other = await outputOf(script, 'seed=2');

  expect(first.result).toEqual(QUIET);
  expect(again.lines).toEqual(first.lines);
  expect(other.lines.filter((line) => first.lines.includes(line))).toEqual([]);
});
