package tester

import (
	"encoding/gob"
	"os"
	"sync"
)

// file is in the node's own folder, which outlives a crash.
const file = "persisted"

// Persister keeps what a server must not lose when it is killed.
type Persister struct {
	mu   sync.Mutex
	held struct{ State, Snapshot []byte }
}

// MakePersister has what an earlier life of this node saved.
func MakePersister() *Persister {
	ps := &Persister{}
	saved, err := os.Open(file)
	if err != nil {
		return ps
	}
	defer saved.Close()
	if err := gob.NewDecoder(saved).Decode(&ps.held); err != nil {
		panic(err)
	}
	return ps
}

// ReadRaftState and ReadSnapshot never return nil, like the course's persister.
func (ps *Persister) ReadRaftState() []byte {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	return append([]byte{}, ps.held.State...)
}

func (ps *Persister) ReadSnapshot() []byte {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	return append([]byte{}, ps.held.Snapshot...)
}

func (ps *Persister) RaftStateSize() int { return len(ps.ReadRaftState()) }
func (ps *Persister) SnapshotSize() int  { return len(ps.ReadSnapshot()) }

// Save keeps both or neither.
func (ps *Persister) Save(state []byte, snapshot []byte) {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	ps.held.State = append([]byte(nil), state...)
	ps.held.Snapshot = append([]byte(nil), snapshot...)
	draft, err := os.Create(file + ".draft")
	if err != nil {
		panic(err)
	}
	if err := gob.NewEncoder(draft).Encode(ps.held); err != nil {
		panic(err)
	}
	if err := draft.Close(); err != nil {
		panic(err)
	}
	if err := os.Rename(file+".draft", file); err != nil {
		panic(err)
	}
}

// SaveRaftState and SaveStateAndSnapshot are the names of earlier years.
func (ps *Persister) SaveRaftState(state []byte)                  { ps.Save(state, ps.ReadSnapshot()) }
func (ps *Persister) SaveStateAndSnapshot(state, snapshot []byte) { ps.Save(state, snapshot) }
