import { execa } from 'execa';
import { expect, test } from 'vitest';
import { compiledFile } from '../../platform/node/built.ts';

test.each(['x64', 'arm64'])(
  'on a Mac with %s, the schedules of holds load, and only system calls fail',
  async (arch) => {
    const script = `
    Object.defineProperties(process, { platform: { value: 'darwin' }, arch: { value: '${arch}' } });
    await import(process.argv[1]);
    const { sys } = await import(process.argv[2]);
    try { sys.close(-1); } catch ({ message }) { console.log(message); }`;
    const modules = ['../probes/holds/hold-bursts.js', 'libc.js'].map(
      (path) => compiledFile(import.meta.url, path).href,
    );
    const { stdout } = await execa(process.execPath, ['--input-type=module', '-e', script, ...modules]);
    expect(stdout).toBe(`@koromix/koffi-darwin-${arch} is not installed`);
  },
);
