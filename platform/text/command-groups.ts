/** The commands by task, each with the situation that it fits. `--help`, the index of the manual and the reference show this list. */

export interface CommandGroup {
  readonly task: string;
  readonly commands: Readonly<Record<string, string>>;
}

export const COMMAND_GROUPS: readonly CommandGroup[] = [
  {
    task: 'Set up',
    commands: {
      init: 'start a project, or write a plan for a compose file',
      doctor: 'see what works on this machine',
      validate: 'check a plan without running it',
    },
  },
  {
    task: 'Find a failure in a system',
    commands: {
      run: 'run a plan once, with the faults that it lists',
      explore: 'search many variations of a plan',
    },
  },
  {
    task: 'Find a failure in tests',
    commands: {
      exec: 'search the schedules of any command or test suite',
      'go-test': 'run each test of one Go package alone, in WebAssembly',
    },
  },
  { task: 'Check a history', commands: { check: 'check a history from Faultline, Jepsen or your own code' } },
  {
    task: 'Understand a failure',
    commands: {
      replay: 'run it again, or check a fix',
      shrink: 'reduce it to a minimal case',
      why: 'find when it became inevitable, and what it needs',
      trace: 'print its events as one timeline',
      debug: 'open gdb at any moment of it',
    },
  },
  {
    task: 'Read results',
    commands: {
      inspect: 'browse runs in the terminal',
      report: 'write a run or a campaign as one HTML page',
      serve: 'browse all results in a browser',
    },
  },
  {
    task: 'Use several machines',
    commands: {
      worker: 'run the seeds of campaigns from a queue',
      merge: 'combine the shards of a campaign',
    },
  },
  {
    task: 'Other',
    commands: {
      maelstrom: "test a node that speaks Maelstrom's protocol",
      isolation: 'show the anomalies that each SQL isolation level allows',
      script: 'play an SQL script with several sessions',
      repeat: 'test whether a plan runs deterministically',
      list: 'list the built-in systems, plans, faults and checks',
      schema: 'print the JSON Schema of plans or verdicts',
      complete: 'print a completion script for a shell',
    },
  },
];

export const COMMAND_NAMES: readonly string[] = COMMAND_GROUPS.flatMap(({ commands }) =>
  Object.keys(commands),
);
