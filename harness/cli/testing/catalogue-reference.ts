/** Generates the manual's catalogue from the tables that the code has. */
import { CONSENSUS_RULES } from '../../../checkers/invariants/consensus/rules.ts';
import { faults } from '../../../nemesis/index.ts';
import { workloads } from '../../../workloads/index.ts';
import { HOST_NAMES, hosts, isSimulator } from '../../hosts/registry.ts';
import { listItems, type ListItem } from '../../plan/catalogue/listed-items.ts';

const code = (...names: readonly string[]): string => names.map((name) => `\`${name}\``).join(', ');

function section(
  title: string,
  introduction: string,
  header: readonly string[],
  rows: readonly (readonly string[])[],
): string {
  const lines = [header, header.map(() => '---'), ...rows].map(
    (cells) => `| ${cells.map((cell) => cell.replaceAll('|', '\\|')).join(' | ')} |`,
  );
  return [`## ${title}`, introduction, lines.join('\n')].join('\n\n');
}

const described = (items: readonly ListItem[]): string[][] =>
  items.map(({ name, about }) => [code(name), about]);

/** The faults that `hostsFor` adds to `sim`, with the systems that get them. */
const SIMULATED_FOR: Readonly<Record<string, string>> = { 'power-loss': 'with files', shutdown: 'programs' };

function faultsByHost(): string[][] {
  return faults.map(({ name }) => [
    code(name),
    ...HOST_NAMES.map((host) => {
      if (!hosts[host].faults.includes(name))
        return (isSimulator(host) ? SIMULATED_FOR[name] : undefined) ?? '–';
      return name === 'partition' ? hosts[host].cutModes.join(', ') : 'yes';
    }),
  ]);
}

export async function catalogueReference(): Promise<string> {
  const items = await listItems(undefined);

  return `${[
    '# Catalogue',
    'This page is generated from the code. `faultline list` prints the same names, and also the systems, plans, bugs and marks.',
    section(
      'Workloads',
      'A [workload](plan.md#operations-workload) generates operations, and selects the checks of their results.',
      ['workload', 'what it does', 'operations', 'checks'],
      Object.values(workloads).map(({ name, about, functions, checks }) => [
        code(name),
        about,
        code(...Object.keys(functions)),
        code(...checks),
      ]),
    ),
    section(
      'Checks',
      '[Checks](checks.md) has their rules.',
      ['check', 'what must hold'],
      described(items.checks),
    ),
    section(
      'Rules of consensus',
      'A rule applies if the status has a role, a `term`, and the fields in its row.',
      ['rule', 'what must hold', 'fields'],
      Object.entries(CONSENSUS_RULES).map(([name, { create, needs }]) => [
        code(name),
        create('leader').about,
        needs
          .map((fields) =>
            [fields]
              .flat()
              .map((field) => code(field))
              .join(' or '),
          )
          .join('; '),
      ]),
    ),
    section(
      'Models',
      'The [models](../../checkers/porcupine/MODELS.md) of the check `linearizable`.',
      ['model', 'object and functions'],
      described(items.models),
    ),
    section(
      'Faults',
      '[Faults](faults.md) has their rules.',
      ['fault', 'what it does'],
      described(items.faults),
    ),
    section(
      'Faults by host',
      'The row `partition` lists its [modes](plan-fields.md#fault-partition). On `attached`, [your commands](machines.md#faults-by-command) inject partitions, pauses and crashes.',
      ['fault', ...HOST_NAMES.map((host) => code(host))],
      faultsByHost(),
    ),
    section('Shapes', 'The `shape` of a partition.', ['shape', 'what it cuts'], described(items.shapes)),
    section('Targets', 'The `target` of a fault.', ['target', 'the nodes'], described(items.targets)),
  ].join('\n\n')}\n`;
}
