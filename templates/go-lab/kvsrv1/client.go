package kvsrv

import (
	"6.5840/kvsrv1/rpc"
	tester "6.5840/tester1"
)

// Wrong enables the seeded bug: after a retry, the clerk reports ErrVersion although the first request may have succeeded.
var Wrong = false

type Clerk struct {
	clnt   *tester.Clnt
	server string
}

func MakeClerk(clnt *tester.Clnt, server string) *Clerk { return &Clerk{clnt, server} }

func (ck *Clerk) Get(key string) (string, rpc.Tversion, rpc.Err) {
	for {
		var reply rpc.GetReply
		if ck.clnt.Call(ck.server, "KVServer.Get", &rpc.GetArgs{Key: key}, &reply) {
			return reply.Value, reply.Version, reply.Err
		}
	}
}

func (ck *Clerk) Put(key, value string, version rpc.Tversion) rpc.Err {
	for isAgain := false; ; isAgain = true {
		var reply rpc.PutReply
		if !ck.clnt.Call(ck.server, "KVServer.Put", &rpc.PutArgs{Key: key, Value: value, Version: version}, &reply) {
			continue
		}
		if reply.Err == rpc.ErrVersion && isAgain && !Wrong {
			return rpc.ErrMaybe
		}
		return reply.Err
	}
}
