/** @module-tag deep */
import { expect, test } from 'vitest';
import { outputsOf } from '../testing/project.ts';

// As root the changes succeed, and for any other user they fail.
test.runIf(process.platform === 'linux')('a node changes its user and groups as in Node.js', async () => {
  const { simulated, real } = await outputsOf(`const fs = require('node:fs'), os = require('node:os');
    const attempt = (call) => {
      try { console.log(JSON.stringify(call())); } catch ({ name, code, errno, syscall, message }) {
        console.log([name, code, /^E[A-Z]+$/.test(code) && [errno, syscall], (/CRED/.test(code) || /^set/.test(syscall)) && message].join());
      }
    };
    const ids = () => [process.getuid(), process.geteuid(), process.getgid(), process.getegid(), process.getgroups()];
    const ownerOf = (path) => [fs.statSync(path).uid, fs.statSync(path).gid];
    fs.chmodSync('.', 0o755);
    fs.mkdirSync('given');
    fs.writeFileSync('private', '', { mode: 0o640 });
    fs.mkdirSync('closed/open', { recursive: true });
    fs.writeFileSync('closed/open/file', 'text');
    fs.symlinkSync('closed/open/file', 'link');
    fs.chmodSync('closed', 0o700);
    for (const call of [
      ids,
      () => process.setuid('no such user'), () => process.setgid({}), () => process.setgid(-1), () => process.setgroups(['no such group']),
      () => fs.chownSync('given', 4242, -1), () => ownerOf('given'),
      () => process.initgroups('nobody', 7), ids,
      () => process.setgroups([9, 'daemon']), () => process.setgid(4343), ids,
      () => process.seteuid('nobody'), ids, () => os.userInfo(), () => process.setgid(1), () => process.setuid(process.getuid()), ids,
      () => process.setuid(4242), ids, () => os.userInfo().uid, () => process.seteuid(0), () => process.setgroups([]),
      () => fs.readFileSync('private', 'utf8'), () => fs.writeFileSync('new', ''), () => fs.chmodSync('private', 0o644), () => fs.unlinkSync('private'),
      () => fs.writeFileSync('given/new', ''), () => ownerOf('given/new'), () => fs.chownSync('given/new', -1, 9), () => fs.chownSync('given/new', 0, 9),
      () => fs.readFileSync('closed/open/file', 'utf8'), () => fs.readFileSync('link', 'utf8'), () => fs.statSync('closed/absent'), () => fs.statSync('closed').mode,
      () => fs.existsSync('closed/open'), () => fs.readdirSync('closed'), () => process.chdir('closed'),
    ]) attempt(call);
    // The server that follows needs a folder in which it may write.
    process.chdir('given');`);

  expect(simulated).toEqual(real);
});
