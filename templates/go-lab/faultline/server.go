package faultline

import (
	"log"
	"reflect"
	"strings"
	"time"
	"unsafe"

	"6.5840/labrpc"
)

const statusInterval = 50 * time.Millisecond

type raft interface{ GetState() (int, bool) }

// services maps the name of a service's type to the service.
type services map[string]reflect.Value

func startServer(lab Lab, servers []string, me int) handler {
	if lab.Persister != nil {
		keepOnDisk(lab.Persister)
	}
	known := services{}
	known.add(reflect.ValueOf(lab.Server(labrpc.Connect(servers, func(string) {}), me)))
	if rf, ok := known["Raft"]; ok {
		go reportStatus(rf.Interface().(raft))
	} else if me == 0 {
		labrpc.Send("faultline", labrpc.Body{Type: "status", Role: "leader"})
	}
	return func(_ string, request labrpc.Body) labrpc.Body {
		service, method, _ := strings.Cut(request.Type, ".")
		if !known[service].IsValid() || !known[service].MethodByName(method).IsValid() {
			log.Fatalf("labrpc: unknown service or method %s", request.Type)
		}
		return labrpc.Dispatch(known[service].MethodByName(method), request)
	}
}

func (known services) add(value reflect.Value) {
	switch value.Kind() {
	case reflect.Interface:
		known.add(value.Elem())
	case reflect.Slice:
		for i := 0; i < value.Len(); i++ {
			known.add(value.Index(i))
		}
	case reflect.Ptr:
		if value.IsNil() {
			return
		}
		service := value.Elem()
		known[service.Type().Name()] = value
		// Up to 2024, the tester takes the Raft from the server's private field.
		if service.Kind() == reflect.Struct && service.FieldByName("rf").IsValid() {
			field := service.FieldByName("rf")
			known.add(reflect.NewAt(field.Type(), unsafe.Pointer(field.UnsafeAddr())).Elem())
		}
	}
}

// reportStatus lets faults target the leader.
func reportStatus(rf raft) {
	for last := (labrpc.Body{}); ; time.Sleep(statusInterval) {
		term, leads := rf.GetState()
		status := labrpc.Body{Type: "status", Role: "follower", Term: term}
		if leads {
			status.Role = "leader"
		}
		if status.Role != last.Role || status.Term != last.Term {
			labrpc.Send("faultline", status)
		}
		last = status
	}
}
