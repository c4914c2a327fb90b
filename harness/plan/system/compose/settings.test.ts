import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { temporaryFolder } from '../../../../testing/temporary-folder.ts';
import { projectFromConfig } from './project.ts';
import { findSetting } from './settings.ts';

const folder = temporaryFolder('settings');
writeFileSync(join(folder, 'a.conf'), '# port 1\r\nport 7001\r\nrequirepass "two words"\r\n');
writeFileSync(join(folder, 'b.cnf'), '[mysqld]\nport = 7002\nread-only\n');
writeFileSync(join(folder, 'key'), 'from-file\n');
writeFileSync(join(folder, 'c.yml'), 'net:\n  port: 7003\n');
const volumes = [{ type: 'bind', source: folder, target: '/conf' }];

test.each([
  [{ command: ['server', '--port', '1', '--port=2'] }, 'port', '2'],
  [{ command: ['--port 3'] }, 'port', '3'],
  [{ command: ['postgres', '-c', 'port=4'] }, 'port', '4'],
  [{ command: ['--read_only', '--port=1'] }, 'read-only', ''],
  [{ command: ['--requirepass', 'a $b "c"'] }, 'requirepass', 'a $b "c"'],
  [{ command: ['sh', '-c', 'x --pass "$P" && y'], environment: { P: 'a b' } }, 'pass', 'a b'],
  [{ command: ['sh', '-c', "x --pass '$P';y"], environment: { P: 'a' } }, 'pass', '$P'],
  [{ command: ['sh', '-c', 'x --pass "$(cat /conf/key)"'], volumes }, 'pass', 'from-file'],
  [{ environment: { REDIS_ARGS: '--requirepass five' } }, 'requirepass', 'five'],
  [{ command: ['server', '/conf/a.conf'], volumes }, 'port', '7001'],
  [{ command: ['server', '/conf/a.conf'], volumes }, 'requirepass', 'two words'],
  [{ command: ['server', '/conf/a.conf', '--port', '6'], volumes }, 'port', '6'],
  [{ command: ['--defaults-file=/conf/b.cnf'], volumes }, 'port', '7002'],
  [{ command: ['--defaults-file=/conf/b.cnf'], volumes }, 'read_only', ''],
  [{ command: ['--config', '/conf/c.yml'], volumes }, 'net.port', '7003'],
  [{ environment: { PASSWORD_FILE: '/conf/key' }, volumes }, 'PASSWORD', 'from-file'],
  [{ command: ['--port-range', '7'] }, 'port', undefined],
])(
  'the setting of a compose service is read from its command or environment: in %j, %s is %j',
  (service, name, value) => {
    const { services } = projectFromConfig({ name: 'shop', services: { db: service } });
    expect(findSetting(services[0]!, name)).toBe(value);
  },
);
