// Package tester has the parts of the course's package of that name that lab code uses.
package tester

import (
	"fmt"

	"6.5840/labrpc"
)

// Tgid identifies a group of servers.
type Tgid int

// GRP0 is the only group.
const GRP0 = Tgid(0)

type IService interface{ Kill() }

// TesterClnt, MaxRaftState and UseRaftStateMachine appear in the labs since 2026.
type TesterClnt struct{}

var (
	MaxRaftState        = -1
	UseRaftStateMachine = false
)

func ServerName(gid Tgid, server int) string { return fmt.Sprintf("server-%d-%d", gid, server) }

// Clnt calls servers by name.
type Clnt struct {
	Servers []string
	ends    map[string]*labrpc.ClientEnd
}

func MakeClnt(ends []*labrpc.ClientEnd) *Clnt {
	clnt := &Clnt{ends: map[string]*labrpc.ClientEnd{}}
	for i, end := range ends {
		clnt.Servers = append(clnt.Servers, ServerName(GRP0, i))
		clnt.ends[ServerName(GRP0, i)] = end
	}
	return clnt
}

// Call returns false if the request or the reply was lost.
func (clnt *Clnt) Call(server, method string, args interface{}, reply interface{}) bool {
	end, found := clnt.ends[server]
	if !found {
		panic("there is no server " + server)
	}
	return end.Call(method, args, reply)
}
