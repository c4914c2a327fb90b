// Package rpc defines the messages between clerks and servers.
package rpc

type Err string

const (
	OK         Err = "OK"
	ErrNoKey   Err = "ErrNoKey"
	ErrVersion Err = "ErrVersion"
	// ErrMaybe is returned only by a clerk: the put may have succeeded.
	ErrMaybe Err = "ErrMaybe"
)

type Tversion uint64

type PutArgs struct {
	Key     string
	Value   string
	Version Tversion
}

type PutReply struct{ Err Err }

type GetArgs struct{ Key string }

type GetReply struct {
	Value   string
	Version Tversion
	Err     Err
}
