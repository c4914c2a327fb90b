package tester

import "sync"

// Persister holds what a server must not lose in a crash. Package faultline keeps its content on disk.
type Persister struct {
	mu                  sync.Mutex
	raftstate, snapshot []byte
}

func MakePersister() *Persister { return &Persister{} }

// clone never returns nil, and some solutions rely on that.
func clone(data []byte) []byte { return append([]byte{}, data...) }

func (ps *Persister) Copy() *Persister {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	return &Persister{raftstate: ps.raftstate, snapshot: ps.snapshot}
}

func (ps *Persister) Save(raftstate []byte, snapshot []byte) {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	ps.raftstate, ps.snapshot = clone(raftstate), clone(snapshot)
}

func (ps *Persister) ReadRaftState() []byte { return clone(ps.Copy().raftstate) }
func (ps *Persister) ReadSnapshot() []byte  { return clone(ps.Copy().snapshot) }
func (ps *Persister) RaftStateSize() int    { return len(ps.Copy().raftstate) }
func (ps *Persister) SnapshotSize() int     { return len(ps.Copy().snapshot) }
