/** A node of the key-value store: serves client requests on top of Raft. */
import type { Json, RequestId } from '../contract.ts';
import type { Bugs } from './bugs.ts';
import { raftEntries } from './entry.ts';
import type { MarkingEnv } from './marks.ts';
import { RaftNode } from './node.ts';
import { parseRequest, type Request } from './requests.ts';
import type { Settings } from './settings.ts';
import { isState, StateMachine } from './state-machine.ts';

export class KvNode extends RaftNode<StateMachine> {
  constructor(env: MarkingEnv, settings: Settings, bugs: Bugs) {
    const machine = new StateMachine(settings.maxSessions, bugs, (mark) => env.reached(mark));
    super(env, settings, bugs, { machine, entries: raftEntries, isState });
  }

  onRequest(id: RequestId, body: Json): void {
    const request = parseRequest(body);
    if (typeof request === 'string') this.env.reply(id, { refused: 'bad-request', why: request });
    else this.#serveRequest(id, request);
  }

  #serveRequest(id: RequestId, request: Request): void {
    const { role, leader, bugs, machine } = this.member;
    const leads = role === 'leader';
    if (request.f === 'get' && (bugs.has('follower-read') || (leads && bugs.has('stale-read')))) {
      this.env.reply(id, { ok: machine.get(request.key) });
    } else if (!leads) this.env.reply(id, { refused: 'not-leader', leader });
    else if (request.f === 'get') {
      this.reads.add((refusal) => this.env.reply(id, refusal ?? { ok: machine.get(request.key) }));
    } else if (request.f === 'members') {
      this.changeMember(request.change, (answer) => this.env.reply(id, answer));
    } else this.proposals.add(request.command, (answer) => this.env.reply(id, answer));
  }
}
