/** Connects a standby to the primary, and promotes a standby. */
import type { NodeId } from '../../contract.ts';
import type { ProgramEnv, RunOn } from '../../program.ts';
import { isAtLeast } from '../kit/version.ts';
import { queryOnNewConnection } from '../sql/database.ts';
import type { Row } from '../sql/dialect.ts';
import { mysql, PROBE_LOGIN } from '../sql/mysql/index.ts';
import { isMariaDb, ROLE_FILE, SOURCE_FILE } from './server.ts';

/** Timeout of a probe, and of a change of replication, ms. */
const PROBE_TIMEOUT_MS = 3000;
const CHANGE_TIMEOUT_MS = 60_000;

export async function queryRows(
  env: ProgramEnv,
  node: NodeId,
  text: string,
  timeout = PROBE_TIMEOUT_MS,
): Promise<readonly Row[]> {
  return (await queryOnNewConnection(mysql, env, node, PROBE_LOGIN, [text], timeout)).rows ?? [];
}

/** MySQL 8.0.23 renamed the replication statements, and 8.4 removed the old names. */
function replicationKeywords(version: string | undefined) {
  return !isMariaDb(version) && isAtLeast(version, '8.0.23')
    ? { change: 'change replication source to', source: 'source', replica: 'replica' }
    : { change: 'change master to', source: 'master', replica: 'slave' };
}

export async function followPrimary(env: ProgramEnv, node: NodeId, runOn: RunOn): Promise<void> {
  const version = env.versionOf?.(node);
  const { change, source, replica } = replicationKeywords(version);
  const [host, port] = (await runOn(node, { argv: ['cat', SOURCE_FILE] })).trim().split(':');
  const position = isMariaDb(version) ? 'use_gtid = slave_pos' : 'auto_position = 1';
  const settings = [
    `host = '${host}'`,
    `port = ${port}`,
    `user = 'root'`,
    'ssl = 0',
    'connect_retry = 1',
    position,
  ];
  const statements = [
    `${change} ${settings.map((one) => `${source}_${one}`).join(', ')}`,
    `start ${replica}`,
  ];
  await queryOnNewConnection(mysql, env, node, mysql.login, statements, CHANGE_TIMEOUT_MS);
}

export async function promote(env: ProgramEnv, node: NodeId, runOn: RunOn): Promise<string> {
  const version = env.versionOf?.(node);
  const { replica } = replicationKeywords(version);
  const send = (text: string): Promise<readonly Row[]> => queryRows(env, node, text, CHANGE_TIMEOUT_MS);
  await send(`stop ${replica} io_thread`);
  const [status] = await send(`show ${replica} status`);
  if (status === undefined) throw new Error(`${node} is not a standby`);
  const wait = isMariaDb(version)
    ? `master_gtid_wait('${String(status['Gtid_IO_Pos'])}', 30)`
    : `wait_for_executed_gtid_set('${String(status['Retrieved_Gtid_Set'])}', 30)`;
  const [waited] = await send(`select ${wait} as late`);
  if (Number(waited?.['late']) !== 0) throw new Error(`${node} did not apply its relay log in time`);
  await send(`stop ${replica}`);
  await send(`reset ${replica} all`);
  await runOn(node, { argv: ['sh', '-c', `echo '[mysqld]' >${ROLE_FILE}; sync ${ROLE_FILE}`] });
  await send('set global read_only = 0');
  return 'promoted';
}
