// `faultline go-test` adds this file to package encoding/gob (harness/run/go/wasm/speed-patches.ts).
//
// Every RPC has new decoders, which parse the same type definitions and compile the same engines. Here, decoders that
// have received the same sequence of definitions share that work. No lock is needed, because WebAssembly has one thread.

package gob

import "reflect"

// faultlineTypes stands for a sequence of type definitions. The sequences form a tree.
type faultlineTypes struct {
	// last is the last definition of the sequence.
	last    *wireType
	next    map[faultlineDefinition]*faultlineTypes
	engines map[faultlineTarget]**decEngine
}

type faultlineDefinition struct {
	id    typeId
	bytes string
}

type faultlineTarget struct {
	remote typeId
	local  *userTypeInfo
}

var faultlineNoTypes = faultlineNewTypes(nil)

func faultlineNewTypes(last *wireType) *faultlineTypes {
	return &faultlineTypes{last, map[faultlineDefinition]*faultlineTypes{}, map[faultlineTarget]**decEngine{}}
}

func (dec *Decoder) faultlineReceived() *faultlineTypes {
	if dec.faultlineTypes == nil {
		return faultlineNoTypes
	}
	return dec.faultlineTypes
}

// faultlineDecodeDefinition decodes the definition of type id into wire.
func (dec *Decoder) faultlineDecodeDefinition(id typeId, wire *wireType) {
	before, key := dec.faultlineReceived(), faultlineDefinition{id, string(dec.buf.Bytes())}
	if after := before.next[key]; after != nil {
		dec.buf.Drop(dec.buf.Len())
		*wire, dec.faultlineTypes = *after.last, after
		return
	}
	dec.decodeValue(tWireType, reflect.ValueOf(wire))
	dec.faultlineTypes = faultlineNewTypes(wire)
	// If more data follows the definition, the key contains that data too, and is of no use to another decoder.
	if dec.err == nil && dec.buf.Len() == 0 {
		before.next[key] = dec.faultlineTypes
	}
}

// faultlineEngine shares only complete engines, because a goroutine can be preempted or fail while it compiles one.
func (dec *Decoder) faultlineEngine(remote typeId, local *userTypeInfo) (**decEngine, error) {
	engines, key := dec.faultlineReceived().engines, faultlineTarget{remote, local}
	if engine := engines[key]; engine != nil {
		return engine, nil
	}
	engine, err := dec.getDecEnginePtr(remote, local)
	if err == nil && *engine != nil {
		engines[key] = engine
	}
	return engine, err
}
