package meridian

import (
	"context"
	"errors"
	"sync"
	"time"
)

// Lease keeps keys alive. It renews itself until it is closed or lost.
type Lease struct {
	transport *transport
	id        string
	ttl       time.Duration
	ctx       context.Context
	end       context.CancelFunc
	revoke    sync.Once

	mutex      sync.Mutex
	validUntil time.Time
	locks      []fields
}

// Lease creates a lease that outlives this process by up to ttl. The context applies only to the
// creation.
func (c *Client) Lease(ctx context.Context, ttl time.Duration) (*Lease, error) {
	grant, err := c.transport.call(ctx, "grant", fields{"ttl": formatDuration(ttl)})
	if err != nil {
		return nil, err
	}
	l := &Lease{transport: c.transport, id: grant.Lease, ttl: ttl, locks: []fields{}}
	l.validUntil = grant.after(grant.ValidMillis)
	l.ctx, l.end = context.WithCancel(context.Background())
	c.transport.resources.Store(l, nil)
	if err = ctx.Err(); c.transport.closing.Load() { // Client.Close may have missed the lease
		err = errClientClosed
	}
	if err != nil {
		undo(ctx, l.Close)
		return nil, err
	}
	go l.keepAlive(grant)
	return l, nil
}

// after counts from the request, because the response may have been delayed.
func (m *message) after(millis int64) time.Time {
	return m.sentAt.Add(time.Duration(millis) * time.Millisecond)
}

// Held becomes false, permanently, before the cluster lets the lease expire.
func (l *Lease) Held() bool {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	return l.ctx.Err() == nil && time.Now().Before(l.validUntil)
}

// Context returns a context that is cancelled when Held becomes false.
func (l *Lease) Context() context.Context { return l.ctx }

// Close ends the lease, with its keys and its lock. If the cluster is unreachable, they expire.
func (l *Lease) Close() {
	l.end()
	l.revoke.Do(func() { l.transport.cleanUp("revoke", fields{"lease": l.id}, l.ttl) })
	l.transport.resources.Delete(l)
}

func (l *Lease) keepAlive(last *message) {
	defer l.end()
	for sleep(l.ctx, time.Until(last.after(last.RenewAfterMillis))) {
		if renewal, err := l.renew(); err == nil {
			last = renewal
		} else if !errors.Is(err, ErrUnavailable) {
			return
		}
	}
}

// renew returns by the time at which the lease counts as lost.
func (l *Lease) renew() (*message, error) {
	l.mutex.Lock()
	request := fields{"lease": l.id, "locks": l.locks}
	ctx, cancel := context.WithDeadline(l.ctx, l.validUntil)
	l.mutex.Unlock()
	defer cancel()
	renewal, err := l.transport.call(ctx, "keepalive", request)
	if err != nil {
		return nil, err
	}
	l.mutex.Lock()
	defer l.mutex.Unlock()
	if !time.Now().Before(l.validUntil) {
		return nil, ErrLost
	}
	l.validUntil = renewal.after(renewal.ValidMillis)
	return renewal, nil
}
