package meridian

import (
	"context"
	"errors"
	"sync"
	"time"
)

// A hold lapses by itself in about this time.
const releaseTimeout = 2 * time.Second

var errTxEnded = &Error{"CLOSED", "use a transaction only within its function"}

// Tx is one attempt of [Client.Transact]. Its reads show its own writes. Goroutines may share it,
// if the function waits for them. A write after the attempt has ended panics.
type Tx struct {
	Reader
	transport *transport

	mutex        sync.Mutex
	runningReads int
	seen         []string
	writes       writeLog
	locks        []fields
	hold         string
	failure      error
	ended        bool
}

// Transact runs the function as a strictly serializable transaction, which commits at most once.
//
// The function runs again after a conflict, so it should have no other effects. If it fails or
// panics, nothing is written, and you get that error or panic only if its reads were valid.
func (c *Client) Transact(ctx context.Context, function func(*Tx) error) error {
	deadline := time.Now().Add(c.transport.config.Timeout)
	var pauses backoff
	for {
		tx := &Tx{transport: c.transport, seen: []string{}, writes: writeLog{ofKey: map[string][]int{}}}
		tx.Reader = tx.reader(false)
		functionErr, endErr := tx.run(ctx, function)
		if endErr == nil {
			return functionErr
		}
		if !errors.Is(endErr, ErrConflict) || time.Now().After(deadline) {
			return endErr
		}
		if !sleep(ctx, pauses.next()) {
			return ctx.Err()
		}
	}
}

func (tx *Tx) run(ctx context.Context, function func(*Tx) error) (functionErr, endErr error) {
	returned := false
	defer func() {
		if endErr = tx.end(ctx, returned && functionErr == nil); endErr != nil {
			_ = recover() // a panic may result from inconsistent reads
		}
	}()
	functionErr = function(tx)
	returned = true
	return functionErr, nil
}

// ForUpdate returns a view whose Get, GetNumber and GetRows wait in line with other transactions
// that read the same keys for update. Its scans and counts are ordinary.
func (tx *Tx) ForUpdate() Reader { return tx.reader(true) }

// Put sets a key.
func (tx *Tx) Put(key string, value []byte, options ...PutOption) {
	tx.write(key, fields{"put": putFields(key, value, options)})
}

// Delete deletes a key if it exists.
func (tx *Tx) Delete(key string) { tx.write(key, fields{"delete": keyFields(key)}) }

// Add adds to a counter without reading it.
func (tx *Tx) Add(key string, delta int64) {
	tx.write(key, fields{"add": addFields(key, delta)})
}

// DeleteRange deletes a range.
func (tx *Tx) DeleteRange(keys Range) {
	tx.write("", fields{"deleteRange": merge(keys.fields(), fields{"all": keys.All})})
}

// Require makes the commit fail with [ErrLost] unless the lock is still held.
func (tx *Tx) Require(lock Fence) {
	tx.record(func() { tx.locks = append(tx.locks, lock.fields()) })
}

func (tx *Tx) write(key string, write fields) { tx.record(func() { tx.writes.add(key, write) }) }

func (tx *Tx) record(change func()) {
	tx.mutex.Lock()
	defer tx.mutex.Unlock()
	if tx.ended {
		panic(errTxEnded)
	}
	change()
}

// The option "pending" counts the writes so far, and read replaces it with those that matter.
func (tx *Tx) reader(forUpdate bool) Reader {
	return Reader{tx.read, func(call string) fields {
		tx.mutex.Lock()
		defer tx.mutex.Unlock()
		if call == "get" {
			return fields{"pending": len(tx.writes.all), "forUpdate": forUpdate, "hold": tx.hold}
		}
		return fields{"pending": len(tx.writes.all)}
	}}
}

func (tx *Tx) read(ctx context.Context, call string, request fields) (*message, error) {
	if !tx.beginRead() {
		return nil, errTxEnded
	}
	tx.mutex.Lock()
	pending := tx.writes.pending(request, request["pending"].(int))
	tx.mutex.Unlock()
	response, err := tx.transport.call(ctx, call, merge(request, fields{"pending": pending}))
	tx.mutex.Lock()
	defer tx.mutex.Unlock()
	tx.runningReads--
	if tx.ended {
		return nil, errTxEnded
	}
	if err != nil {
		if errors.Is(err, ErrConflict) || errors.Is(err, ErrUnavailable) {
			tx.failure = err // ends the attempt even if the function ignores it
		}
		return nil, err
	}
	tx.seen = append(tx.seen, response.Seen...)
	if request["forUpdate"] == true && response.Hold != "" {
		tx.hold = response.Hold
	}
	return response, nil
}

func (tx *Tx) beginRead() bool {
	tx.mutex.Lock()
	defer tx.mutex.Unlock()
	tx.runningReads++
	return !tx.ended
}

// end validates the reads, and with commit also applies the writes.
func (tx *Tx) end(ctx context.Context, commit bool) (err error) {
	tx.mutex.Lock()
	tx.ended = true
	if commit && tx.runningReads > 0 && tx.failure == nil {
		// The writes that follow such a read would be missing from the commit.
		tx.failure = invalid("the function returned before one of its reads: wait for them all")
	}
	tx.mutex.Unlock()
	defer func() {
		// A commit releases the hold, also if it finds a conflict.
		isReleased := tx.failure == nil && (err == nil || errors.Is(err, ErrConflict))
		if tx.hold != "" && !isReleased {
			undo(ctx, func() { tx.transport.cleanUp("release", fields{"hold": tx.hold}, releaseTimeout) })
		}
	}()
	if tx.failure != nil {
		return tx.failure
	}
	var writes []fields
	if commit {
		writes = tx.writes.all
	}
	request := merge(commitFields(tx.seen, writes), fields{"hold": tx.hold})
	isGuarded := commit && len(tx.locks) > 0
	if isGuarded {
		request["locks"] = tx.locks
	}
	if len(writes) > 0 {
		_, err = tx.transport.write(ctx, "commit", request)
	} else if len(tx.seen) > 0 || isGuarded {
		_, err = tx.transport.call(ctx, "commit", request)
	}
	return err
}
