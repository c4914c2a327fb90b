/** Generates the `main.go` that starts a lab's servers and clerks, with the signatures of the lab's year. */
import type { Layout, LabService } from './layout.ts';

interface LabWiring {
  /** Import specs, with paths relative to the labs' root. */
  readonly imports: readonly string[];
  /** An expression for the persister, if the server has one. */
  readonly persister?: string;
  /** The bodies of the two functions of `faultline.Lab`. */
  readonly server: readonly string[];
  readonly clerk: readonly string[];
}

const TESTER_IMPORT = 'tester "tester1"';
/** The threshold for snapshots in the course's tests, in bytes. */
const MAX_RAFT_STATE = 1000;

/** Returns Go code that runs the template's key-value service on the lab's Raft. `applyPackage` declares `ApplyMsg`. */
const raftServiceWiring = (applyPackage: string): Pick<LabWiring, 'server' | 'clerk'> => ({
  server: [
    `applyCh := make(chan ${applyPackage}.ApplyMsg)`,
    'rf := lab.Make(ends, me, persister, applyCh)',
    'kv := raftkv.MakeServer(rf)',
    'go func() {',
    '\tfor m := range applyCh {',
    '\t\tif m.CommandValid {',
    '\t\t\tkv.Apply(m.Command)',
    '\t\t}',
    '\t}',
    '}()',
    'return kv',
  ],
  clerk: ['return raftkv.MakeClerk(ends)'],
});

const wiringByService = ({ hasTesterClient }: Layout): { readonly [service in LabService]: LabWiring } => ({
  kvraft1: {
    imports: [TESTER_IMPORT],
    persister: 'tester.MakePersister()',
    server: [
      `tester.MaxRaftState = ${MAX_RAFT_STATE}`,
      'return lab.StartKVServer(ends, tester.GRP0, me, persister, tester.MaxRaftState)',
    ],
    clerk: ['clnt := tester.MakeClnt(ends)', 'return lab.MakeClerk(clnt, clnt.Servers)'],
  },
  kvraft: {
    imports: ['"raft"'],
    persister: 'raft.MakePersister()',
    server: [`return lab.StartKVServer(ends, me, persister, ${MAX_RAFT_STATE})`],
    clerk: ['return lab.MakeClerk(faultline.Shuffled(ends))'],
  },
  raft1: {
    imports: ['"raftapi"', '"raftkv"', TESTER_IMPORT],
    persister: 'tester.MakePersister()',
    ...raftServiceWiring('raftapi'),
  },
  raft: { imports: ['"raftkv"'], persister: 'lab.MakePersister()', ...raftServiceWiring('lab') },
  kvsrv1: {
    imports: [TESTER_IMPORT],
    persister: 'tester.MakePersister()',
    server: [`return lab.StartKVServer(${hasTesterClient ? 'nil, ' : ''}ends, tester.GRP0, me, persister)`],
    clerk: ['clnt := tester.MakeClnt(ends)', 'return lab.MakeClerk(clnt, clnt.Servers[0])'],
  },
  kvsrv: { imports: [], server: ['return lab.StartKVServer()'], clerk: ['return lab.MakeClerk(ends[0])'] },
});

export function mainFile(layout: Layout): string {
  const { imports, persister, server, clerk } = wiringByService(layout)[layout.service];
  const specs = ['"faultline"', `lab "${layout.service}"`, '"labrpc"', ...imports];
  const indented = (depth: number, lines: readonly string[]): string =>
    lines.map((line) => `${'\t'.repeat(depth)}${line}\n`).join('');
  return `// Faultline starts this program once for each server, and once more for all clerks.
package main

import (
${indented(
  1,
  specs.map((spec) => spec.replace('"', `"${layout.prefix}/`)),
)})

func main() {
${indented(1, persister === undefined ? [] : [`persister := ${persister}`])}\tfaultline.Serve(faultline.Lab{
${indented(2, persister === undefined ? [] : ['Persister: persister,'])}\t\tServer: func(ends []*labrpc.ClientEnd, me int) interface{} {
${indented(3, server)}\t\t},
\t\tClerk: func(ends []*labrpc.ClientEnd) interface{} {
${indented(3, clerk)}\t\t},
\t})
}
`;
}
