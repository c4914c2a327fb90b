// Package raftkv is a minimal key-value service, for testing a Raft that has no service of its own yet.
package raftkv

import (
	"encoding/gob"
	"sync"
	"sync/atomic"
	"time"

	"6.5840/labrpc"
)

const (
	commitTimeout = 500 * time.Millisecond
	retryInterval = 20 * time.Millisecond
)

type Raft interface {
	Start(command interface{}) (index int, term int, isLeader bool)
}

type Op struct {
	Kind, Key, Value string
	Clerk, Sequence  int64
}

type Reply struct {
	Done  bool
	Value string
}

func init() { gob.Register(Op{}) }

type KVServer struct {
	rf       Raft
	mu       sync.Mutex
	values   map[string]string
	sequence map[int64]int64
	waiting  map[Op]chan string
}

func MakeServer(rf Raft) *KVServer {
	return &KVServer{rf: rf, values: map[string]string{}, sequence: map[int64]int64{}, waiting: map[Op]chan string{}}
}

// Apply must be called with every committed command, in order.
func (kv *KVServer) Apply(command interface{}) {
	op, isOp := command.(Op)
	if !isOp {
		return // a no-op that Raft added
	}
	kv.mu.Lock()
	defer kv.mu.Unlock()
	if op.Sequence > kv.sequence[op.Clerk] {
		kv.sequence[op.Clerk] = op.Sequence
		if op.Kind == "Put" {
			kv.values[op.Key] = op.Value
		} else {
			kv.values[op.Key] += op.Value
		}
	}
	if result, found := kv.waiting[op]; found {
		delete(kv.waiting, op)
		result <- kv.values[op.Key]
	}
}

func (kv *KVServer) Do(op *Op, reply *Reply) {
	result := make(chan string, 1)
	kv.mu.Lock()
	kv.waiting[*op] = result
	kv.mu.Unlock()
	if _, _, isLeader := kv.rf.Start(*op); isLeader {
		select {
		case reply.Value = <-result:
			reply.Done = true
		case <-time.After(commitTimeout):
		}
	}
	kv.mu.Lock()
	defer kv.mu.Unlock()
	if kv.waiting[*op] == result {
		delete(kv.waiting, *op)
	}
}

var clerks int64

type Clerk struct {
	servers      []*labrpc.ClientEnd
	leader       int
	id, sequence int64
}

func MakeClerk(servers []*labrpc.ClientEnd) *Clerk {
	return &Clerk{servers: servers, id: atomic.AddInt64(&clerks, 1)}
}

func (ck *Clerk) Get(key string) string    { return ck.do("Get", key, "") }
func (ck *Clerk) Put(key, value string)    { ck.do("Put", key, value) }
func (ck *Clerk) Append(key, value string) { ck.do("Append", key, value) }

func (ck *Clerk) do(kind, key, value string) string {
	ck.sequence++
	op := Op{kind, key, value, ck.id, ck.sequence}
	for ; ; time.Sleep(retryInterval) {
		var reply Reply
		if ck.servers[ck.leader].Call("KVServer.Do", &op, &reply) && reply.Done {
			return reply.Value
		}
		ck.leader = (ck.leader + 1) % len(ck.servers)
	}
}
