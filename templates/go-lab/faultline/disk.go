package faultline

import (
	"bytes"
	"encoding/binary"
	"log"
	"os"
	"reflect"

	"6.5840/labrpc"
)

// file is in the node's own directory. It holds the length of the Raft state, the state, and the snapshot.
const file = "persisted"

type readable interface {
	ReadRaftState() []byte
	ReadSnapshot() []byte
}

// keepOnDisk loads the course's in-memory persister from the file, and from then on writes changes to the file before
// a message leaves the process. A change that is lost in a crash has therefore had no visible effect.
func keepOnDisk(persister interface{}) {
	written, err := os.ReadFile(file)
	if err == nil {
		end := 8 + binary.BigEndian.Uint64(written)
		save := methodOf(persister, "Save", "SaveStateAndSnapshot")
		save.Call([]reflect.Value{reflect.ValueOf(written[8:end:end]), reflect.ValueOf(written[end:])})
	} else if !os.IsNotExist(err) {
		log.Fatal(err)
	}
	// A copy has a state and a snapshot that belong together.
	checkpoint := methodOf(persister, "Copy", "Checkpoint")
	labrpc.BeforeSend(func() {
		current := checkpoint.Call(nil)[0].Interface().(readable)
		state := current.ReadRaftState()
		length := binary.BigEndian.AppendUint64(nil, uint64(len(state)))
		content := bytes.Join([][]byte{length, state, current.ReadSnapshot()}, nil)
		if bytes.Equal(content, written) {
			return
		}
		if err := os.WriteFile(file+".new", content, 0o644); err != nil {
			log.Fatal(err)
		}
		if err := os.Rename(file+".new", file); err != nil {
			log.Fatal(err)
		}
		written = content
	})
}

// methodOf returns the first of the named methods that exists, because names differ between years.
func methodOf(value interface{}, names ...string) reflect.Value {
	for _, name := range names {
		if method := reflect.ValueOf(value).MethodByName(name); method.IsValid() {
			return method
		}
	}
	log.Fatalf("%T has no method %s", value, names[0])
	return reflect.Value{}
}
