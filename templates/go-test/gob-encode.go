// `faultline go-test` adds this file to package encoding/gob (harness/run/go/wasm/speed-patches.ts).
//
// A Raft encodes its whole log whenever it persists, and reflection is slow in WebAssembly. This file encodes slices of
// plain structs directly from memory. The bytes are the same as gob's own, and gob encodes every other value.

package gob

import (
	"math/bits"
	"reflect"
	"slices"
	"unsafe"
)

// faultlineLayout describes a value that can be encoded without reflection.
type faultlineLayout struct {
	kind reflect.Kind
	// offset is the position of the value within its struct.
	offset uintptr
	// fields holds the fields of a struct that gob sends.
	fields []faultlineLayout
}

// faultlineConcrete describes a type that an encoder has already sent in an interface value.
type faultlineConcrete struct {
	typ unsafe.Pointer
	// header is the type's encoded name and ID.
	header []byte
	layout *faultlineLayout
}

// faultlineInterface is the representation of an empty interface.
type faultlineInterface struct{ typ, data unsafe.Pointer }

// The maps need no lock, because WebAssembly has one thread.
var (
	faultlineLayouts     = map[reflect.Type]*faultlineLayout{}
	faultlineDefinitions = map[*typeInfo][]byte{}
)

// faultlineLayoutOf returns nil if values of the type need gob's own encoder.
func faultlineLayoutOf(t reflect.Type) *faultlineLayout {
	layout, found := faultlineLayouts[t]
	if !found {
		layout = faultlineNewLayout(t)
		faultlineLayouts[t] = layout
	}
	return layout
}

func faultlineNewLayout(t reflect.Type) *faultlineLayout {
	if userType(t).externalEnc != 0 {
		return nil
	}
	layout := &faultlineLayout{kind: t.Kind()}
	switch t.Kind() {
	case reflect.Bool, reflect.String, reflect.Int, reflect.Int32, reflect.Int64,
		reflect.Uint, reflect.Uint8, reflect.Uint32, reflect.Uint64:
		return layout
	case reflect.Interface:
		if t.NumMethod() == 0 {
			return layout
		}
	case reflect.Struct:
		for i := 0; i < t.NumField(); i++ {
			field := t.Field(i)
			if !isExported(field.Name) {
				continue
			}
			// Nested structs and pointers have their own rules for omitting zero values.
			if kind := field.Type.Kind(); kind == reflect.Struct || kind == reflect.Pointer {
				return nil
			}
			inner := faultlineLayoutOf(field.Type)
			if inner == nil {
				return nil
			}
			layout.fields = append(layout.fields, faultlineLayout{kind: inner.kind, offset: field.Offset})
		}
		if len(layout.fields) > 0 {
			return layout
		}
	}
	return nil
}

// faultlineEncodeSlice encodes the elements of a slice of structs, or of pointers to structs. It returns false, without
// writing, for other values.
func (enc *Encoder) faultlineEncodeSlice(state *encoderState, slice reflect.Value, op encOp, indir int) bool {
	if slice.Kind() != reflect.Slice || slice.Len() == 0 || indir > 1 {
		return false
	}
	element := userType(slice.Type().Elem())
	layout := faultlineLayoutOf(element.base)
	if layout == nil || layout.kind != reflect.Struct || element.indir != indir {
		return false
	}
	first, size := slice.UnsafePointer(), slice.Type().Elem().Size()
	for i, length := 0, slice.Len(); i < length; i++ {
		address := unsafe.Add(first, uintptr(i)*size)
		if indir == 1 {
			if address = *(*unsafe.Pointer)(address); address == nil {
				errorf("encodeArray: nil element")
			}
		}
		if data := enc.faultlineAppend(state.b.data, layout, address); data != nil {
			state.b.data = data
		} else {
			op(nil, state, reflect.Indirect(slice.Index(i)))
		}
	}
	return true
}

// faultlineAppend returns nil if the value contains an interface value that needs gob's own encoder.
func (enc *Encoder) faultlineAppend(data []byte, layout *faultlineLayout, address unsafe.Pointer) []byte {
	// gob encodes a value that is not a struct as a single field, with delta 0, and even if the value is zero.
	isStruct := layout.kind == reflect.Struct
	fields, previous := unsafe.Slice(layout, 1), 0
	if isStruct {
		fields, previous = layout.fields, -1
	}
	for i := range fields {
		value := unsafe.Add(address, fields[i].offset)
		var number uint64
		var text string
		switch fields[i].kind {
		case reflect.Int, reflect.Int64:
			number = faultlineSigned(*(*int64)(value))
		case reflect.Int32:
			number = faultlineSigned(int64(*(*int32)(value)))
		case reflect.Uint, reflect.Uint64:
			number = *(*uint64)(value)
		case reflect.Uint32:
			number = uint64(*(*uint32)(value))
		case reflect.Bool, reflect.Uint8:
			number = uint64(*(*uint8)(value))
		case reflect.String:
			text = *(*string)(value)
			number = uint64(len(text))
		case reflect.Interface:
			if *(*any)(value) != nil {
				if data = enc.faultlineAppendInterface(faultlineUint(data, uint64(i-previous)), (*any)(value)); data == nil {
					return nil
				}
				previous = i
			}
			continue
		}
		if number == 0 && isStruct {
			continue
		}
		data, previous = faultlineUint(faultlineUint(data, uint64(i-previous)), number), i
		if text != "" {
			data = append(data, text...)
		}
	}
	if isStruct {
		return append(data, 0)
	}
	return data
}

func (enc *Encoder) faultlineAppendInterface(data []byte, value *any) []byte {
	words := (*faultlineInterface)(unsafe.Pointer(value))
	var concrete *faultlineConcrete
	for i := range enc.faultlineSent {
		if enc.faultlineSent[i].typ == words.typ {
			concrete = &enc.faultlineSent[i]
			break
		}
	}
	if concrete == nil {
		concrete = enc.faultlineNewConcrete(reflect.TypeOf(*value), words.typ)
	}
	if concrete == nil || concrete.layout == nil || words.data == nil {
		return nil
	}
	// The value follows its length, which usually takes one byte.
	data = append(append(data, concrete.header...), 0)
	start := len(data)
	if data = enc.faultlineAppend(data, concrete.layout, words.data); data == nil {
		return nil
	}
	length := len(data) - start
	if length > 0x7f {
		return slices.Replace(data, start-1, start, faultlineUint(nil, uint64(length))...)
	}
	data[start-1] = byte(length)
	return data
}

// faultlineNewConcrete returns nil if the encoder has not sent the type yet, or the type is not registered.
func (enc *Encoder) faultlineNewConcrete(t reflect.Type, typ unsafe.Pointer) *faultlineConcrete {
	info := userType(t)
	id, isSent := enc.sent[info.base]
	name, isRegistered := concreteTypeToName.Load(info.base)
	if !isSent || !isRegistered {
		return nil
	}
	header := append(faultlineUint(nil, uint64(len(name.(string)))), name.(string)...)
	concrete := faultlineConcrete{typ: typ, header: faultlineUint(header, faultlineSigned(int64(id)))}
	// An interface holds the address of its value, whether that value is a T or a *T.
	if info.indir <= 1 && info.base.Kind() != reflect.Interface {
		concrete.layout = faultlineLayoutOf(info.base)
	}
	enc.faultlineSent = append(enc.faultlineSent, concrete)
	return &enc.faultlineSent[len(enc.faultlineSent)-1]
}

func faultlineSigned(number int64) uint64 { return uint64(number<<1 ^ number>>63) }

func faultlineUint(data []byte, number uint64) []byte {
	if number > 0x7f {
		return faultlineLongUint(data, number)
	}
	return append(data, byte(number))
}

func faultlineLongUint(data []byte, number uint64) []byte {
	size := 8 - bits.LeadingZeros64(number)/8
	data = append(data, byte(-size))
	for shift := uint(8 * size); shift > 0; shift -= 8 {
		data = append(data, byte(number>>(shift-8)))
	}
	return data
}

// faultlineEncodeDefinition encodes each type's definition only once. Every RPC has a new encoder that sends it again.
func (enc *Encoder) faultlineEncodeDefinition(b *encBuffer, info *typeInfo) {
	if definition, found := faultlineDefinitions[info]; found {
		b.Write(definition)
		return
	}
	start := b.Len()
	if enc.encode(b, reflect.ValueOf(info.wire), wireTypeUserInfo); enc.err == nil {
		faultlineDefinitions[info] = slices.Clone(b.Bytes()[start:])
	}
}
