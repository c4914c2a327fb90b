package faultline

import (
	"log"
	"math/rand"
	"reflect"
	"sync"
	"sync/atomic"

	"6.5840/labrpc"
)

// The outcomes of an operation.
const (
	ok       = "ok"
	mismatch = "mismatch"
	unknown  = "unknown"
)

type clerk struct {
	lab interface{}
	// server is the name of the server that replied last.
	server atomic.Value
}

// startClerks gives each of Faultline's clients a clerk. As in the course, all clerks share one process that never
// crashes, so IDs from a package-level counter are unique.
func startClerks(lab Lab, servers []string) handler {
	var mu sync.Mutex
	idle := map[string]*clerk{}
	take := func(client string) *clerk {
		mu.Lock()
		defer mu.Unlock()
		ck := idle[client]
		delete(idle, client)
		// A clerk does one operation at a time, and may still be busy with one that its client gave up on.
		if ck == nil {
			ck = &clerk{}
			ck.lab = lab.Clerk(labrpc.Connect(servers, func(server string) { ck.server.Store(server) }))
		}
		return ck
	}
	return func(client string, request labrpc.Body) labrpc.Body {
		ck := take(client)
		response := labrpc.Body{Type: request.Type + "_ok"}
		response.Value, response.Outcome = ck.do(request)
		response.Server, _ = ck.server.Load().(string)
		mu.Lock()
		defer mu.Unlock()
		idle[client] = ck
		return response
	}
}

// call uses reflection, because the clerks' types differ between years.
func (ck *clerk) call(method string, args ...interface{}) []reflect.Value {
	values := make([]reflect.Value, len(args))
	for i, arg := range args {
		values[i] = reflect.ValueOf(arg)
	}
	return methodOf(ck.lab, method).Call(values)
}

func (ck *clerk) do(request labrpc.Body) (value, outcome string) {
	switch {
	case request.Type == "get":
		value, _ = ck.get(request.Key)
		return value, ok
	case methodOf(ck.lab, "Get").Type().NumOut() == 3:
		return "", ck.updateVersioned(request)
	case request.Type == "put":
		ck.call("Put", request.Key, request.Value)
	case request.Type == "append":
		ck.call("Append", request.Key, request.Value)
	default:
		log.Fatalf("clerks up to 2024 have no %s; remove it from the plan's `ops`", request.Type)
	}
	return "", ok
}

// get returns an empty value for a missing key, and a nil version from a clerk without versions.
func (ck *clerk) get(key string) (value string, version interface{}) {
	results := ck.call("Get", key)
	if len(results) == 1 {
		return results[0].String(), nil
	}
	if results[2].String() == "ErrNoKey" {
		return "", reflect.Zero(results[1].Type()).Interface()
	}
	return results[0].String(), results[1].Interface()
}

// updateVersioned reads the key and writes it at that version, until no other write comes in between.
func (ck *clerk) updateVersioned(request labrpc.Body) string {
	for {
		current, version := ck.get(request.Key)
		value := request.Value
		if request.Type == "append" {
			value = current + value
		} else if request.Type == "cas" && current != request.From {
			return mismatch
		}
		switch ck.call("Put", request.Key, value, version)[0].String() {
		case "OK":
			return ok
		case "ErrVersion":
		default:
			return unknown
		}
	}
}

// Shuffled returns the ends in random order, as the tester passes them to a clerk up to 2024.
func Shuffled(ends []*labrpc.ClientEnd) []*labrpc.ClientEnd {
	rand.Shuffle(len(ends), func(i, j int) { ends[i], ends[j] = ends[j], ends[i] })
	return ends
}
