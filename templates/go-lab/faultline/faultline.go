// Package faultline runs lab code as one process of a Faultline run: either a server, or the process with all clerks.
package faultline

import (
	"sync/atomic"

	"6.5840/labrpc"
)

// Lab connects the code under test.
type Lab struct {
	// Persister is the *Persister that Server uses. Its content survives a crash. It may be nil.
	Persister interface{}
	// Server returns the RPC service, or a slice of them.
	Server func(ends []*labrpc.ClientEnd, me int) interface{}
	// Clerk returns a clerk with Get, Put and Append (up to 2024), or with versioned Get and Put (since 2025).
	Clerk func(ends []*labrpc.ClientEnd) interface{}
}

type handler func(src string, request labrpc.Body) labrpc.Body

// Serve runs until Faultline ends the process.
func Serve(lab Lab) {
	var started atomic.Value
	labrpc.Listen(func(src string, request labrpc.Body) labrpc.Body {
		if request.Type == "init" {
			started.Store(start(lab, request.NodeID, request.NodeIDs))
			return labrpc.Body{Type: "init_ok"}
		}
		if handle, ok := started.Load().(handler); ok {
			return handle(src, request)
		}
		return labrpc.Body{Type: "error"}
	})
}

func start(lab Lab, self string, servers []string) handler {
	for me, server := range servers {
		if server == self {
			return startServer(lab, servers, me)
		}
	}
	return startClerks(lab, servers)
}
