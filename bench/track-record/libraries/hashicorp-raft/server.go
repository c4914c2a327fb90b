// A key-value store on hashicorp/raft. Every operation, also a read, goes through the log.
//
// Usage: hashicorp-kv IP IP,IP,... FOLDER
package main

import (
	"encoding/json"
	"io"
	"log"
	"net/http"
	"os"
	"strings"
	"time"

	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb"
)

const raftPort = ":7000"

type operation struct{ F, Key, Old, New string }

type store struct{ values map[string]interface{} }

func (s *store) Apply(entry *raft.Log) interface{} {
	var op operation
	check(json.Unmarshal(entry.Data, &op))
	if op.F == "get" {
		return s.values[op.Key]
	}
	if op.F == "cas" && s.values[op.Key] != op.Old {
		return false
	}
	s.values[op.Key] = op.New
	return true
}

func (s *store) Snapshot() (raft.FSMSnapshot, error) {
	data, err := json.Marshal(s.values)
	return snapshot(data), err
}

func (s *store) Restore(source io.ReadCloser) error {
	s.values = nil
	return json.NewDecoder(source).Decode(&s.values)
}

type snapshot []byte

func (s snapshot) Persist(sink raft.SnapshotSink) error {
	if _, err := sink.Write(s); err != nil {
		sink.Cancel()
		return err
	}
	return sink.Close()
}

func (snapshot) Release() {}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func start(ip string, members []string, folder string) *raft.Raft {
	config := raft.DefaultConfig()
	config.LocalID = raft.ServerID(ip)
	config.LogLevel = "INFO"
	config.HeartbeatTimeout = 500 * time.Millisecond
	config.ElectionTimeout = 500 * time.Millisecond
	config.SnapshotInterval = time.Second
	config.SnapshotThreshold = 20
	config.TrailingLogs = 10
	logs, err := raftboltdb.NewBoltStore(folder + "/raft.db")
	check(err)
	snapshots, err := raft.NewFileSnapshotStore(folder, 2, os.Stderr)
	check(err)
	transport, err := raft.NewTCPTransport(ip+raftPort, nil, 3, time.Second, os.Stderr)
	check(err)
	var cluster raft.Configuration
	for _, member := range members {
		server := raft.Server{ID: raft.ServerID(member), Address: raft.ServerAddress(member + raftPort)}
		cluster.Servers = append(cluster.Servers, server)
	}
	if err := raft.BootstrapCluster(config, logs, logs, snapshots, transport, cluster); err != raft.ErrCantBootstrap {
		check(err)
	}
	node, err := raft.NewRaft(config, &store{map[string]interface{}{}}, logs, logs, snapshots, transport)
	check(err)
	return node
}

func main() {
	node := start(os.Args[1], strings.Split(os.Args[2], ","), os.Args[3])
	http.HandleFunc("/status", func(w http.ResponseWriter, _ *http.Request) {
		json.NewEncoder(w).Encode(node.Stats())
	})
	http.HandleFunc("/", func(w http.ResponseWriter, r *http.Request) {
		query := r.URL.Query()
		data, _ := json.Marshal(operation{r.URL.Path[1:], query.Get("key"), query.Get("old"), query.Get("new")})
		future := node.Apply(data, time.Second)
		switch err := future.Error(); err {
		case nil:
			json.NewEncoder(w).Encode(map[string]interface{}{"result": future.Response()})
		case raft.ErrNotLeader:
			http.Error(w, err.Error(), http.StatusServiceUnavailable)
		default:
			http.Error(w, err.Error(), http.StatusInternalServerError)
		}
	})
	check(http.ListenAndServe(":8080", nil))
}
