// Runs the commands of the conformance suite. Driver.java describes the protocol.
package main

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"strconv"
	"strings"
	"sync"
	"time"

	"meridian.dev/meridian"
)

type command struct {
	ID, On, Lease                                  int
	Limit                                          *int
	Delimiter                                      string
	Op, Gateways, User, Password, CA, Value, After string
	Key, Prefix, Start, End                        any
	Keys                                           []any
	Number                                         int64 `json:",string"`
	Timeout, TTL, Wait                             int
	ForUpdate, Reverse, KeysOnly, Snapshot, Panic  bool
}

type attempt struct {
	*meridian.Tx
	ending chan command
}

var (
	ctx       = context.Background()
	objects   sync.Map
	errThrown = errors.New("thrown")
)

func main() {
	for input := json.NewDecoder(os.Stdin); input.More(); {
		var c command
		check(input.Decode(&c))
		go serve(c)
	}
}

func serve(c command) {
	defer func() {
		if err, failed := recover().(error); failed {
			reply(map[string]any{"id": c.ID, "error": reason(err), "message": err.Error()})
		}
	}()
	reply(map[string]any{"id": c.ID, "result": execute(c)})
}

func reason(err error) string {
	var failure *meridian.Error
	switch {
	case errors.As(err, &failure):
		return failure.Reason
	case errors.Is(err, meridian.ErrUnknownOutcome):
		return "UNKNOWN"
	case err == errThrown:
		return "THROWN"
	}
	return "BUG"
}

func reply(message map[string]any) { check(json.NewEncoder(os.Stdout).Encode(message)) }

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func must[T any](result T, err error) T {
	check(err)
	return result
}

func seconds(count int) time.Duration { return time.Duration(count) * time.Second }

func execute(c command) any {
	on, _ := objects.Load(c.On)
	db, _ := on.(*meridian.Client)
	tx, inTx := on.(attempt)
	var reader meridian.Reader
	switch {
	case c.ForUpdate:
		reader = tx.ForUpdate()
	case inTx:
		reader = tx.Reader
	case db != nil:
		reader = db.Reader
	}
	key, keys, ttl := parseKey(c.Key), parseRange(c), seconds(c.TTL)
	switch c.Op {
	case "connect":
		config := meridian.Config{User: c.User, Password: c.Password, Timeout: seconds(c.Timeout)}
		if c.CA != "" {
			config.TLS = &tls.Config{RootCAs: x509.NewCertPool()}
			config.TLS.RootCAs.AppendCertsFromPEM(must(os.ReadFile(c.CA)))
		}
		objects.Store(c.ID, must(meridian.Connect(ctx, c.Gateways, config)))
	case "get":
		if value := must(reader.Get(ctx, key)); value != nil {
			return string(value)
		}
		return "absent"
	case "getNumber":
		return fmt.Sprint(must(reader.GetNumber(ctx, key)))
	case "getRows":
		wanted := transform(c.Keys, parseKey)
		rows := must(reader.GetRows(ctx, wanted...))
		return transform(wanted, func(key string) string {
			if row, found := rows[key]; found {
				return formatChange(meridian.Change{Row: row})
			}
			return "absent"
		})
	case "scan":
		options := meridian.ScanOptions{Reverse: c.Reverse, KeysOnly: c.KeysOnly}
		if c.Limit != nil {
			options.Limit = meridian.AtMost(*c.Limit)
		}
		if c.Delimiter != "" {
			objects.Store(c.ID, reader.List(ctx, keys, c.Delimiter, options))
		} else {
			objects.Store(c.ID, reader.Scan(ctx, keys, options))
		}
	case "take":
		rows, taken := on.(*meridian.Rows), []string{}
		for len(taken) < *c.Limit && rows.Next() {
			taken = append(taken, formatChange(meridian.Change{Row: rows.Row()}))
		}
		return must(taken, rows.Err())
	case "count":
		return fmt.Sprint(must(reader.Count(ctx, keys)))
	case "estimate":
		size := fmt.Sprint(must(db.EstimateSize(ctx, keys)))
		return append([]string{size}, must(db.SplitPoints(ctx, keys, 2))...)
	case "put":
		var options []meridian.PutOption
		if lease, found := objects.Load(c.Lease); found {
			options = append(options, meridian.WithLease(lease.(*meridian.Lease)))
		} else if ttl != 0 {
			options = append(options, meridian.WithTTL(ttl))
		}
		if !inTx {
			return must("", db.Put(ctx, key, []byte(c.Value), options...))
		}
		tx.Put(key, []byte(c.Value), options...)
	case "delete":
		if !inTx {
			return must("", db.Delete(ctx, key))
		}
		tx.Delete(key)
	case "add":
		if !inTx {
			return fmt.Sprint(must(db.Add(ctx, key, c.Number)))
		}
		tx.Add(key, c.Number)
	case "deleteRange":
		if !inTx {
			return must("", db.DeleteRange(ctx, keys))
		}
		tx.DeleteRange(keys)
	case "transact":
		check(db.Transact(ctx, func(tx *meridian.Tx) error { return runAttempt(c.ID, tx) }))
	case "require":
		tx.Require(meridian.Fence{Key: key, Token: c.Number})
	case "return", "throw":
		tx.ending <- c
	case "watch":
		objects.Store(c.ID, must(db.Watch(ctx, keys, meridian.WatchOptions{Snapshot: c.Snapshot, After: c.After})))
	case "nextRevision":
		if r, err := on.(*meridian.Watch).Next(); !errors.Is(err, meridian.ErrClosed) {
			check(err)
			return map[string]any{"changes": transform(r.Changes, formatChange), "token": r.Token,
				"version": fmt.Sprint(r.Version), "snapshot": r.Snapshot, "partial": r.Partial}
		}
	case "lease":
		objects.Store(c.ID, must(db.Lease(ctx, ttl)))
	case "campaign":
		objects.Store(c.ID, must(db.Campaign(ctx, key, []byte(c.Value), ttl)))
	case "tryLock":
		if lock, err := db.TryLock(ctx, key, ttl, seconds(c.Wait)); !errors.Is(err, meridian.ErrLocked) {
			objects.Store(c.ID, must(lock, err))
		}
	case "token":
		if on == nil {
			return "absent"
		}
		return fmt.Sprint(on.(*meridian.Lock).Token)
	case "held":
		return on.(interface{ Held() bool }).Held()
	case "awaitLost":
		<-on.(interface{ Context() context.Context }).Context().Done()
	case "leader":
		return formatLeader(must(db.Leader(ctx, key)))
	case "observe":
		objects.Store(c.ID, must(db.Observe(ctx, key)))
	case "nextLeader":
		return formatLeader(must(on.(*meridian.Observer).Next()))
	case "close":
		on.(interface{ Close() }).Close()
	default:
		panic(errors.New("unknown command " + c.Op))
	}
	return nil
}

func runAttempt(id int, tx *meridian.Tx) error {
	ending := make(chan command)
	objects.Store(id, attempt{tx, ending})
	reply(map[string]any{"id": id, "attempt": true})
	switch c := <-ending; {
	case c.Op == "return":
		return nil
	case c.Panic:
		panic(errThrown)
	}
	return errThrown
}

func transform[A, B any](list []A, function func(A) B) []B {
	results := make([]B, len(list))
	for i, element := range list {
		results[i] = function(element)
	}
	return results
}

func parseRange(c command) meridian.Range {
	if c.Key != nil {
		return meridian.Only(parseKey(c.Key))
	}
	if parts, isTuple := c.Prefix.([]any); isTuple {
		return meridian.TupleRange(parsePart(parts[0]), transform(parts[1:], parsePart)...)
	}
	return meridian.Range{Prefix: parseKey(c.Prefix), Start: parseKey(c.Start), End: parseKey(c.End)}
}

func parseKey(key any) string {
	if parts, isTuple := key.([]any); isTuple {
		return meridian.Tuple(parsePart(parts[0]), transform(parts[1:], parsePart)...)
	}
	text, _ := key.(string)
	return text
}

func parsePart(part any) any {
	kind, content, _ := strings.Cut(part.(string), ":")
	switch kind {
	case "n":
		return must(strconv.ParseInt(content, 10, 64))
	case "x":
		return must(hex.DecodeString(content))
	case "b":
		return content == "true"
	case "u":
		var id meridian.UUID
		check(id.UnmarshalText([]byte(content)))
		return id
	}
	return content
}

func formatPart(part any) string {
	formats := map[string]string{"string": "s:%s", "int64": "n:%d", "[]uint8": "x:%x", "bool": "b:%t", "meridian.UUID": "u:%s"}
	return fmt.Sprintf(formats[fmt.Sprintf("%T", part)], part)
}

func formatChange(change meridian.Change) string {
	key := change.Key
	if change.Parts != nil {
		key = strings.Join(transform(change.Parts, formatPart), ",")
	}
	if change.Deleted {
		return key
	}
	return key + "=" + string(change.Value)
}

func formatLeader(leader meridian.Leader) string {
	if leader.Token == 0 {
		return "absent"
	}
	return fmt.Sprintf("%s@%d", leader.Value, leader.Token)
}
