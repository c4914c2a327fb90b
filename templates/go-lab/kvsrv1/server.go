// Package kvsrv is an example in the shape of the course's lab: a key-value store on one server, and its clerk.
package kvsrv

import (
	"bytes"
	"sync"

	"6.5840/kvsrv1/rpc"
	"6.5840/labgob"
	"6.5840/labrpc"
	tester "6.5840/tester1"
)

type entry struct {
	Value   string
	Version rpc.Tversion
}

type KVServer struct {
	mu        sync.Mutex
	entries   map[string]entry
	persister *tester.Persister
}

func StartKVServer(_ []*labrpc.ClientEnd, _ tester.Tgid, _ int, persister *tester.Persister) []tester.IService {
	kv := &KVServer{entries: map[string]entry{}, persister: persister}
	if saved := persister.ReadRaftState(); len(saved) > 0 {
		if err := labgob.NewDecoder(bytes.NewReader(saved)).Decode(&kv.entries); err != nil {
			panic(err)
		}
	}
	return []tester.IService{kv}
}

func (kv *KVServer) Get(args *rpc.GetArgs, reply *rpc.GetReply) {
	kv.mu.Lock()
	defer kv.mu.Unlock()
	found, ok := kv.entries[args.Key]
	reply.Value, reply.Version, reply.Err = found.Value, found.Version, rpc.OK
	if !ok {
		reply.Err = rpc.ErrNoKey
	}
}

// Put succeeds if the key has this version; a new key has version 0.
func (kv *KVServer) Put(args *rpc.PutArgs, reply *rpc.PutReply) {
	kv.mu.Lock()
	defer kv.mu.Unlock()
	if kv.entries[args.Key].Version != args.Version {
		reply.Err = rpc.ErrVersion
		return
	}
	kv.entries[args.Key] = entry{args.Value, args.Version + 1}
	var data bytes.Buffer
	if err := labgob.NewEncoder(&data).Encode(kv.entries); err != nil {
		panic(err)
	}
	kv.persister.Save(data.Bytes(), nil)
	reply.Err = rpc.OK
}

func (kv *KVServer) Kill() {}
