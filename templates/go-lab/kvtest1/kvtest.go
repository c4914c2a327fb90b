// Package kvtest has the parts of the course's package of that name that lab code uses.
package kvtest

import (
	"math/rand"

	"6.5840/kvsrv1/rpc"
)

type IKVClerk interface {
	Get(key string) (string, rpc.Tversion, rpc.Err)
	Put(key, value string, version rpc.Tversion) rpc.Err
}

// RandValue returns n random letters.
func RandValue(n int) string {
	letters := make([]byte, n)
	for i := range letters {
		letters[i] = byte('a' + rand.Intn(26))
	}
	return string(letters)
}
