// Faultline starts this program once for each server, and once more for all clerks.
package main

import (
	"os"

	"6.5840/faultline"
	kvsrv "6.5840/kvsrv1"
	"6.5840/labrpc"
	tester "6.5840/tester1"
)

func main() {
	kvsrv.Wrong = len(os.Args) > 1
	persister := tester.MakePersister()
	faultline.Serve(faultline.Lab{
		Persister: persister,
		Server: func(ends []*labrpc.ClientEnd, me int) interface{} {
			return kvsrv.StartKVServer(ends, tester.GRP0, me, persister)
		},
		Clerk: func(ends []*labrpc.ClientEnd) interface{} {
			return kvsrv.MakeClerk(tester.MakeClnt(ends), tester.ServerName(tester.GRP0, 0))
		},
	})
}
