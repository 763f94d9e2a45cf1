package meridian

import (
	"context"
	"fmt"
	"math/rand"
	"net/http"
	"strconv"
	"sync"
	"sync/atomic"
	"time"
)

const (
	firstAttempt = 3 * time.Second
	attemptMax   = time.Minute
	undoWait     = 500 * time.Millisecond
	// A large commit gets more time for each byte.
	timePerByte = 4 * time.Microsecond
	// For so long, the version of a write lets the gateway commit later ones without a receipt.
	recent = 10 * time.Second
)

var errClientClosed = &Error{"CLOSED", "the client is closed"}

// transport repeats requests across gateways, and applies each write at most once.
type transport struct {
	config    Config
	gateways  []string
	http      *http.Transport
	closing   atomic.Bool
	lastWrite atomic.Pointer[sentWrite]
	resources sync.Map // the open leases and streams, as keys

	mutex          sync.Mutex
	selector       selector
	session, epoch string
}

type sentWrite struct {
	version int64
	sentAt  time.Time
}

func (t *transport) write(ctx context.Context, call string, body fields) (*message, error) {
	request := merge(body, fields{"requestId": newID()})
	// The wall clock, because the monotonic one stops while the machine is suspended.
	now := time.Now().Round(0)
	if last := t.lastWrite.Load(); last != nil && (call == "put" || call == "delete") {
		if age := now.Sub(last.sentAt); age >= 0 && age < recent {
			request["recentVersion"] = strconv.FormatInt(last.version, 10)
		}
	}
	response, err := t.call(ctx, call, request)
	if err == nil && response.Version > 0 {
		t.lastWrite.Store(&sentWrite{response.Version, now})
	}
	return response, err
}

func (t *transport) call(ctx context.Context, call string, body fields) (*message, error) {
	return t.callWaiting(ctx, call, body, 0)
}

func (t *transport) callWaiting(ctx context.Context, call string, body fields, wait time.Duration) (*message, error) {
	e, err := t.open(ctx, call, body, wait)
	if err != nil {
		return nil, err
	}
	e.finish()
	return e.first, nil
}

// cleanUp ends something that would otherwise expire within the limit.
func (t *transport) cleanUp(call string, body fields, limit time.Duration) {
	ctx, cancel := context.WithTimeout(context.Background(), limit)
	defer cancel()
	_, _ = t.call(ctx, call, body)
}

// undo cleans up after a failed call. Once the context has ended, it waits only briefly, and the
// rest runs in the background.
func undo(ctx context.Context, cleanUp func()) {
	running, finish := context.WithCancel(context.Background())
	go func() {
		defer finish()
		cleanUp()
	}()
	select {
	case <-running.Done():
	case <-ctx.Done():
		sleep(running, undoWait)
	}
}

// open repeats a request until a gateway accepts it. Each attempt may take wait longer.
func (t *transport) open(ctx context.Context, call string, body fields, wait time.Duration) (*exchange, error) {
	left := t.config.Timeout
	further, _ := body["lines"].(lines)
	more := time.Duration(further.size()) * timePerByte
	wait += more
	deadline := time.Now().Add(shorter(left+more, timeoutMax))
	patience := shorter(firstAttempt, left/3)
	if end, ok := ctx.Deadline(); ok {
		third := time.Until(end) / 3
		// A caller's short timeout is no reason to leave a gateway, but a lease at risk is.
		if third < time.Second && call != "keepalive" {
			third = time.Second
		}
		patience = shorter(patience, third)
	}
	_, firstEpoch := t.state()
	inDoubt := false
	untrusted := map[int]bool{}
	var pauses backoff
	giveUp := func(err error) (*exchange, error) {
		if inDoubt {
			return nil, fmt.Errorf("%w: %v", ErrUnknownOutcome, err)
		}
		return nil, err
	}
	for ctx.Err() == nil {
		if t.closing.Load() && call != "revoke" && call != "release" {
			return giveUp(errClientClosed)
		}
		gateway := t.choose()
		session, _ := t.state()
		began, limit := time.Now(), shorter(patience, left)
		if limit < time.Millisecond {
			limit = time.Millisecond
		}
		// The gateway gets less time than the attempt, so that its answer can still arrive.
		extra := fields{"session": session, "timeout": formatDuration(limit * 4 / 5)}
		if inDoubt {
			extra["firstEpoch"] = firstEpoch
		}
		e, failed := t.send(ctx, gateway, call, merge(body, extra), limit+wait)
		if failed == nil {
			t.remember(e.first)
			return e, nil
		}
		t.remember(&message{Epoch: failed.Epoch})
		switch {
		case failed.Outcome == "aborted":
			inDoubt = false // any other refusal of a repeat says nothing about an earlier copy
		case failed.Reason == "OUTCOME_UNKNOWN":
			inDoubt = body["requestId"] != nil
		case failed.Reason == "UNTRUSTED":
			untrusted[gateway] = true
		}
		if failed.Retry != "resend" || len(untrusted) == len(t.gateways) {
			return giveUp(&Error{failed.Reason, failed.Message})
		}
		if ctx.Err() != nil {
			t.report(t.selector.abandoned, gateway)
			break
		}
		t.avoid(gateway)
		if time.Since(began) > limit/2 {
			patience = shorter(2*limit, attemptMax)
		}
		sleep(ctx, pauses.next())
		if left = time.Until(deadline); left <= 0 {
			return giveUp(&Error{"UNAVAILABLE", failed.Message})
		}
	}
	return giveUp(ctx.Err())
}

func (t *transport) state() (session, epoch string) {
	t.mutex.Lock()
	defer t.mutex.Unlock()
	return t.session, t.epoch
}

func (t *transport) remember(m *message) {
	t.mutex.Lock()
	defer t.mutex.Unlock()
	if m.Epoch != "" {
		t.epoch = m.Epoch
	}
	if len(m.Session) > len(t.session) || len(m.Session) == len(t.session) && m.Session > t.session {
		t.session = m.Session
	}
}

func (t *transport) choose() int {
	t.mutex.Lock()
	defer t.mutex.Unlock()
	if !t.closing.Load() {
		for gateway := t.selector.takeProbes(time.Now()) - 1; gateway >= 0; gateway-- {
			go t.probe(gateway)
		}
	}
	return t.selector.current
}

// probe calls status, which needs no right, and fails if the gateway is cut off or reaches no node.
func (t *transport) probe(gateway int) {
	request := fields{"timeout": formatDuration(probeInterval)}
	if e, failed := t.send(context.Background(), gateway, "status", request, probeInterval); failed == nil {
		e.finish()
		t.report(t.selector.proved, gateway)
	} else if failed.Retry == "resend" {
		t.avoid(gateway)
	}
}

func (t *transport) avoid(gateway int) { t.report(t.selector.failed, gateway) }

func (t *transport) report(event func(int, time.Time), gateway int) {
	t.mutex.Lock()
	defer t.mutex.Unlock()
	event(gateway, time.Now())
}

func (t *transport) close() {
	t.closing.Store(true)
	t.resources.Range(func(resource, _ any) bool {
		resource.(interface{ Close() }).Close()
		return true
	})
	t.http.CloseIdleConnections()
}

// backoff yields exponentially growing pauses with jitter.
type backoff struct{ least time.Duration }

func (b *backoff) next() time.Duration {
	b.least = shorter(2*b.least+5*time.Millisecond, 250*time.Millisecond)
	return b.least + time.Duration(rand.Int63n(int64(b.least)))
}

// sleep returns false if the context has ended.
func sleep(ctx context.Context, d time.Duration) bool {
	timer := time.NewTimer(d)
	defer timer.Stop()
	select {
	case <-timer.C:
	case <-ctx.Done():
	}
	return ctx.Err() == nil
}

func shorter(a, b time.Duration) time.Duration {
	if a < b {
		return a
	}
	return b
}
