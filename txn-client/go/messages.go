package meridian

import (
	"crypto/rand"
	"encoding/base64"
	"encoding/hex"
	"fmt"
	"strconv"
	"time"
)

// fields is a request, or a part of one.
type fields map[string]any

var rowFormat = fields{"binary": true, "tuples": true}

func merge(parts ...fields) fields {
	all := fields{}
	for _, part := range parts {
		for name, value := range part {
			all[name] = value
		}
	}
	return all
}

func keyFields(key string) fields { return fields{"binaryKey": []byte(key)} }

func addFields(key string, delta int64) fields {
	return fields{"binaryKey": []byte(key), "delta": strconv.FormatInt(delta, 10)}
}

func putFields(key string, value []byte, options []PutOption) fields {
	// Encoded now, because the caller may reuse the slice, and nil would become null.
	all := fields{"binaryKey": []byte(key), "binaryValue": base64.StdEncoding.EncodeToString(value)}
	for _, option := range options {
		all[option.name] = option.value
	}
	return all
}

func formatDuration(d time.Duration) string {
	return fmt.Sprintf("%dms", (d + time.Millisecond - 1).Milliseconds())
}

func newID() string {
	var id [16]byte
	if _, err := rand.Read(id[:]); err != nil {
		panic(err)
	}
	return hex.EncodeToString(id[:])
}

// message has the fields of all responses.
type message struct {
	Error          *failure
	Session, Epoch string

	Rows         []wireRow
	Seen         []string
	Hold, Next   string
	Count, Value int64 `json:",string"`

	Bytes       int64 `json:",string"`
	SplitPoints []wireRow

	Lease                         string
	ValidMillis, RenewAfterMillis int64 `json:",string"`
	Acquired                      bool
	Leader                        *struct {
		BinaryValue []byte
		Token       int64 `json:",string"`
	}

	Token                        string // of a lock or a revision
	Changes                      []wireRow
	Version                      int64 `json:",string"`
	Snapshot, Partial, Heartbeat bool

	sentAt time.Time // when the request was sent, for the first message of a response
}

// failure is why one attempt failed.
type failure struct{ Reason, Message, Retry, Outcome, Epoch string }

type wireRow struct {
	BinaryKey, BinaryValue, BinaryOldValue []byte
	Version, OldVersion                    int64 `json:",string"`
	Deleted                                bool
	TupleKey                               []wirePart
}

func (w wireRow) row() Row {
	row := Row{Key: string(w.BinaryKey), Value: w.BinaryValue, Version: w.Version}
	for _, part := range w.TupleKey {
		row.Parts = append(row.Parts, part.content())
	}
	return row
}

type wirePart struct {
	Text    *string
	Number  *int64 `json:",string"`
	Boolean *bool
	UUID    *UUID
	Binary  []byte
}

func (p wirePart) content() any {
	switch {
	case p.Text != nil:
		return *p.Text
	case p.Number != nil:
		return *p.Number
	case p.Boolean != nil:
		return *p.Boolean
	case p.UUID != nil:
		return *p.UUID
	}
	return p.Binary
}
