/** `faultline isolation DATABASE` and `faultline script DATABASE FILE`: multi-session SQL scripts. */
import { Command } from 'commander';
import { binOption, setOption } from '../../options/overrides.ts';
import { verboseOption } from '../../options/verbose-option.ts';
import type { SqlCliOptions } from './database.ts';

const DATABASE_HELP =
  'postgres, mysql, galera, or a plan or run folder whose plan has the field "client.sql"';

function addDatabaseArguments(command: Command): Command {
  return command.argument('<database>', DATABASE_HELP).addOption(binOption()).addOption(setOption());
}

export function isolationCommand(): Command {
  return addDatabaseArguments(new Command('isolation'))
    .description('show which anomalies each isolation level of an SQL database allows')
    .addOption(verboseOption('the script of each anomaly that occurred'))
    .option('--json', 'print the table and all scripts as JSON')
    .addHelpText(
      'after',
      `
Starts the database and plays one script for each anomaly and level. A script shows that an anomaly
can occur; it cannot show that the anomaly never occurs.

Examples:
  faultline isolation postgres
  faultline isolation mysql --bin /opt/mysql-8.0 --verbose`,
    )
    .action(async (database: string, options: SqlCliOptions) => {
      const { isolation } = await import('./isolation.ts');
      process.exitCode = await isolation(database, options);
    });
}

export function scriptCommand(): Command {
  return addDatabaseArguments(new Command('script'))
    .description('play an SQL script with several sessions on a new database')
    .argument('<file>', 'the script')
    .option('--json', 'print the steps and their results as JSON')
    .addHelpText(
      'after',
      `
A comment at the end of a line names its session, and may add the expected result:
  create table t (id int primary key);
  begin; insert into t values (1); -- T1
  select * from t; -- T2 → no rows

Exit codes: 0 every result is as expected, 1 a result differs, 254 invalid arguments.

Examples:
  faultline script postgres results/latest/reproducer.sql --bin /opt/postgresql-13`,
    )
    .action(async (database: string, file: string, options: SqlCliOptions) => {
      const { script } = await import('./script.ts');
      process.exitCode = await script(database, file, options);
    });
}
