package meridian

import (
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"strings"
)

// Range has the keys with the prefix, from Start up to but excluding End. An empty field does not
// restrict it.
type Range struct {
	Prefix, Start, End string
	// All confirms the deletion of a range that has all keys.
	All bool
}

// Only returns the range of a single key.
func Only(key string) Range { return Range{Start: key, End: key + "\x00"} }

// TupleRange returns the range of the tuples that begin with these parts.
func TupleRange(first any, rest ...any) Range {
	start := Tuple(first, rest...)
	return Range{Start: start, End: start + "\xff"}
}

func (r Range) fields() fields {
	all := fields{"binaryPrefix": []byte(r.Prefix), "binaryStart": []byte(r.Start)}
	if r.End != "" {
		all["binaryEnd"] = []byte(r.End)
	}
	return all
}

// UUID is a part of a tuple.
type UUID [16]byte

// String returns the usual form with hyphens.
func (u UUID) String() string {
	return fmt.Sprintf("%x-%x-%x-%x-%x", u[:4], u[4:6], u[6:8], u[8:10], u[10:])
}

// UnmarshalText parses the result of String.
func (u *UUID) UnmarshalText(text []byte) error {
	bytes, err := hex.DecodeString(strings.ReplaceAll(string(text), "-", ""))
	if err != nil || len(bytes) != len(u) {
		return invalid("%q is not a UUID", text)
	}
	copy(u[:], bytes)
	return nil
}

// The type codes of Meridian's tuple encoding.
const (
	textCode   = 0x01
	numberCode = 0x02
	bytesCode  = 0x03
	falseCode  = 0x26
	trueCode   = 0x27
	uuidCode   = 0x30
)

// Tuple returns a key that sorts part by part. It panics unless each part is a string, int, int64,
// []byte, bool or [UUID].
func Tuple(first any, rest ...any) string {
	key := appendPart(nil, first)
	for _, part := range rest {
		key = appendPart(key, part)
	}
	return string(key)
}

func appendPart(key []byte, part any) []byte {
	switch part := part.(type) {
	case string:
		return appendEscaped(append(key, textCode), part)
	case []byte:
		return appendEscaped(append(key, bytesCode), string(part))
	case int:
		return appendPart(key, int64(part))
	case int64:
		return binary.BigEndian.AppendUint64(append(key, numberCode), uint64(part)^(1<<63))
	case bool:
		if part {
			return append(key, trueCode)
		}
		return append(key, falseCode)
	case UUID:
		return append(append(key, uuidCode), part[:]...)
	}
	panic(fmt.Sprintf("meridian: a tuple takes string, int, int64, []byte, bool and UUID, not %T", part))
}

func appendEscaped(key []byte, text string) []byte {
	return append(append(key, strings.ReplaceAll(text, "\x00", "\x00\xff")...), 0)
}
