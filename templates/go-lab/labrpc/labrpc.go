// Package labrpc replaces the course's package of that name. Calls travel as JSON lines on stdin and stdout, so each
// server is a separate process and Faultline is the network between them.
package labrpc

import (
	"bytes"
	"encoding/gob"
	"fmt"
	"log"
	"reflect"
	"sync"
	"time"
)

// The course's delays in milliseconds, which some solutions refer to.
const (
	SHORTDELAY = 27
	LONGDELAY  = 7000
	MAXDELAY   = LONGDELAY + 100
)

// ClientEnd is a connection to one server.
type ClientEnd struct {
	server  string
	onReply func(server string)
}

// Connect returns an end for each server. onReply is called with the server's name after every successful call.
func Connect(servers []string, onReply func(server string)) []*ClientEnd {
	ends := make([]*ClientEnd, len(servers))
	for i, server := range servers {
		ends[i] = &ClientEnd{server, onReply}
	}
	return ends
}

var (
	callsMu sync.Mutex
	// lastID starts at the current time, so that a reply to an earlier incarnation matches no call.
	lastID = time.Now().UnixMicro()
	calls  = map[int64]chan Body{}
)

// Call returns false if the request or the reply was lost. As in the course, there is no timeout: Faultline reports a
// loss within 100 ms, and a slow handler is waited for.
func (e *ClientEnd) Call(method string, args interface{}, reply interface{}) bool {
	request := Body{Type: method, Args: describe(reflect.ValueOf(args)), Wire: encode(method, reflect.ValueOf(args))}
	replies := make(chan Body, 1)
	callsMu.Lock()
	lastID++
	request.ID = lastID
	calls[request.ID] = replies
	callsMu.Unlock()

	Send(e.server, request)
	response := <-replies
	if response.Type == "error" {
		return false
	}
	if err := gob.NewDecoder(bytes.NewReader(response.Wire)).Decode(reply); err != nil {
		log.Fatalf("%s: cannot decode the reply: %v", method, err)
	}
	e.onReply(e.server)
	return true
}

func deliverReply(response Body) {
	callsMu.Lock()
	defer callsMu.Unlock()
	if replies, ok := calls[response.InReplyTo]; ok {
		delete(calls, response.InReplyTo)
		replies <- response
	}
}

// Dispatch calls a handler such as Raft.RequestVote and returns the response.
func Dispatch(handler reflect.Value, request Body) Body {
	args, reply := reflect.New(handler.Type().In(0)), reflect.New(handler.Type().In(1).Elem())
	// The course's labrpc ignores this error too, and passes zero values.
	if err := gob.NewDecoder(bytes.NewReader(request.Wire)).DecodeValue(args); err != nil {
		log.Printf("%s: cannot decode the arguments: %v", request.Type, err)
	}
	handler.Call([]reflect.Value{args.Elem(), reply})
	return Body{Type: request.Type + " ok", Reply: describe(reply), Wire: encode(request.Type, reply)}
}

func encode(method string, value reflect.Value) []byte {
	var wire bytes.Buffer
	if err := gob.NewEncoder(&wire).EncodeValue(value); err != nil {
		panic(fmt.Sprintf("%s: cannot encode %s: %v", method, value.Type(), err))
	}
	return wire.Bytes()
}

// describe returns the text that message diagrams show.
func describe(value reflect.Value) string {
	return fmt.Sprintf("%.200s", fmt.Sprintf("%+v", reflect.Indirect(value)))
}
