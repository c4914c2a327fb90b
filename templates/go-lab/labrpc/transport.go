package labrpc

import (
	"encoding/json"
	"io"
	"log"
	"os"
	"sync"
)

// Body holds the fields of every kind of message.
type Body struct {
	Type      string `json:"type"`
	ID        int64  `json:"msg_id,omitempty"`
	InReplyTo int64  `json:"in_reply_to,omitempty"`
	// RPCs
	Args  string `json:"args,omitempty"`
	Reply string `json:"reply,omitempty"`
	Wire  []byte `json:"wire,omitempty"`
	// init
	NodeID  string   `json:"node_id,omitempty"`
	NodeIDs []string `json:"node_ids,omitempty"`
	// Client operations
	Key     string `json:"key,omitempty"`
	From    string `json:"from,omitempty"`
	Value   string `json:"value,omitempty"`
	Outcome string `json:"outcome,omitempty"`
	Server  string `json:"server,omitempty"`
	// status
	Role string `json:"role,omitempty"`
	Term int    `json:"term,omitempty"`
}

type message struct {
	Src  string `json:"src"`
	Dest string `json:"dest"`
	Body Body   `json:"body"`
}

var (
	sendMu     sync.Mutex
	self       string
	beforeSend = func() {}
	output     = os.Stdout
)

// Stdout carries messages, so the lab's fmt.Printf goes to stderr, which is the node's log.
func init() { os.Stdout = os.Stderr }

// BeforeSend sets a function that runs before each message leaves this process.
func BeforeSend(hook func()) {
	sendMu.Lock()
	defer sendMu.Unlock()
	beforeSend = hook
}

func Send(dest string, body Body) {
	sendMu.Lock()
	defer sendMu.Unlock()
	beforeSend()
	line, err := json.Marshal(message{self, dest, body})
	if err == nil {
		err = WriteAll(output, append(line, '\n'))
	}
	if err != nil {
		log.Fatal(err)
	}
}

// Listen calls handle in a new goroutine for each request, until stdin is closed.
func Listen(handle func(src string, request Body) Body) {
	input := json.NewDecoder(standardInput())
	for first := true; ; first = false {
		var m message
		if err := input.Decode(&m); err == io.EOF {
			return
		} else if err != nil {
			log.Fatalf("cannot read a message; the plan needs `protocol: labrpc`: %v", err)
		}
		if first {
			self = m.Dest
		}
		if m.Body.InReplyTo != 0 {
			deliverReply(m.Body)
			continue
		}
		go func() {
			response := handle(m.Src, m.Body)
			response.InReplyTo = m.Body.ID
			Send(m.Src, response)
		}()
	}
}
