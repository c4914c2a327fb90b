package faultline

import (
	"bytes"
	"encoding/binary"
	"log"
	"os"
	"reflect"

	"6.5840/labrpc"
)

// journalName is a file in the node's own directory. Each record holds two lengths, the Raft state and the snapshot.
// The last complete record is the current one.
const journalName = "persisted"

const (
	headerSize = 16
	// maxJournalSize is the size in bytes above which the journal is replaced by its last record.
	maxJournalSize = 4 << 20
)

type readable interface {
	ReadRaftState() []byte
	ReadSnapshot() []byte
}

// keepOnDisk loads the course's in-memory persister from the journal, and from then on writes changes to the journal
// before a message leaves the process. A change that is lost in a crash has therefore had no visible effect.
func keepOnDisk(persister interface{}) {
	content, err := os.ReadFile(journalName)
	if err != nil && !os.IsNotExist(err) {
		log.Fatal(err)
	}
	written := lastRecord(content)
	if written != nil {
		end := headerSize + binary.BigEndian.Uint64(written)
		save := methodOf(persister, "Save", "SaveStateAndSnapshot")
		save.Call([]reflect.Value{reflect.ValueOf(written[headerSize:end:end]), reflect.ValueOf(written[end:])})
	}
	// A copy has a state and a snapshot that belong together.
	checkpoint := methodOf(persister, "Copy", "Checkpoint")
	var file journal
	labrpc.BeforeSend(func() {
		current := checkpoint.Call(nil)[0].Interface().(readable)
		state, snapshot := current.ReadRaftState(), current.ReadSnapshot()
		header := binary.BigEndian.AppendUint64(nil, uint64(len(state)))
		header = binary.BigEndian.AppendUint64(header, uint64(len(snapshot)))
		if record := bytes.Join([][]byte{header, state, snapshot}, nil); !bytes.Equal(record, written) {
			if err := file.add(record); err != nil {
				log.Fatal(err)
			}
			written = record
		}
	})
}

// lastRecord ignores a record that a crash cut short. It returns nil if there is no complete record.
func lastRecord(content []byte) (record []byte) {
	for len(content) >= headerSize {
		size := headerSize + binary.BigEndian.Uint64(content) + binary.BigEndian.Uint64(content[8:])
		if size > uint64(len(content)) {
			break
		}
		record, content = content[:size:size], content[size:]
	}
	return record
}

type journal struct {
	file *os.File
	size int
}

// add starts a new file after a restart, because the old file may end with an incomplete record.
func (j *journal) add(record []byte) (err error) {
	if j.file != nil && j.size < maxJournalSize {
		j.size += len(record)
		return labrpc.WriteAll(j.file, record)
	}
	j.file.Close()
	if err = os.WriteFile(journalName+".new", record, 0o644); err != nil {
		return err
	}
	if err = os.Rename(journalName+".new", journalName); err != nil {
		return err
	}
	j.size = len(record)
	j.file, err = os.OpenFile(journalName, os.O_WRONLY|os.O_APPEND, 0)
	return err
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
