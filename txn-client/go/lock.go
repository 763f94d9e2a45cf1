package meridian

import (
	"context"
	"errors"
	"strconv"
	"time"
)

const (
	// A waiter repeats its request this often, and so notices a silent gateway.
	waitMax = 5 * time.Second
	forever = 100 * 365 * 24 * time.Hour
)

// Fence identifies one acquisition of a lock. Any process can pass it to [Tx.Require].
type Fence struct {
	Key   string
	Token int64 // greater than that of every earlier holder
}

func (f Fence) fields() fields {
	return fields{"binaryKey": []byte(f.Key), "token": strconv.FormatInt(f.Token, 10)}
}

// Lock is a lock or a leadership, with a lease of its own. Close releases it.
type Lock struct {
	*Lease
	Fence
}

// Lock waits for a lock, also through outages, until the context ends. Locks are not reentrant.
func (c *Client) Lock(ctx context.Context, key string, ttl time.Duration) (*Lock, error) {
	return c.acquire(ctx, key, nil, ttl, forever)
}

// TryLock fails with [ErrLocked] if the lock is not free within the wait, which may be 0.
func (c *Client) TryLock(ctx context.Context, key string, ttl, wait time.Duration) (*Lock, error) {
	return c.acquire(ctx, key, nil, ttl, wait)
}

// Campaign waits to become the leader of an election. Observers see the value.
func (c *Client) Campaign(ctx context.Context, key string, value []byte, ttl time.Duration) (*Lock, error) {
	return c.acquire(ctx, key, value, ttl, forever)
}

func (c *Client) acquire(ctx context.Context, key string, value []byte, ttl, wait time.Duration) (*Lock, error) {
	deadline := time.Now().Add(wait)
	for {
		lease, err := c.Lease(ctx, ttl)
		if err == nil {
			lock := &Lock{lease, Fence{Key: key}}
			if err = lock.claim(ctx, value, deadline); err == nil {
				return lock, nil
			}
			undo(ctx, lease.Close) // also ends a claim whose outcome is unknown
		}
		isTemporary := errors.Is(err, ErrLost) || errors.Is(err, ErrUnavailable)
		if !isTemporary || !time.Now().Before(deadline) {
			return nil, err
		}
	}
}

func (l *Lock) claim(ctx context.Context, value []byte, deadline time.Time) error {
	claim := merge(putFields(l.Key, value, nil), fields{"lease": l.id, "claim": newID()})
	for l.Held() {
		if l.Token != 0 {
			l.mutex.Lock()
			defer l.mutex.Unlock()
			l.locks = []fields{l.fields()}
			return nil
		}
		request, wait := claim, time.Duration(0)
		if left := time.Until(deadline); left > 0 {
			wait = shorter(left, waitMax)
			request = merge(claim, fields{"wait": formatDuration(wait)})
		}
		response, err := l.transport.callWaiting(ctx, "campaign", request, wait)
		if err == nil {
			err = ctx.Err() // a caller that has cancelled may never look at the result
		}
		if err != nil {
			return err
		}
		if response.Acquired {
			if l.Token, err = strconv.ParseInt(response.Token, 10, 64); err != nil {
				return err
			}
		} else if !time.Now().Before(deadline) {
			return ErrLocked
		}
	}
	return &Error{"LEASE_ENDED", "the lease ended before the lock was acquired"}
}

// Leader is the winner of an election. Its fencing token is 0 if there is none.
type Leader struct {
	Value []byte
	Token int64
}

func (m *message) leader() Leader {
	if m.Leader == nil {
		return Leader{}
	}
	return Leader{m.Leader.BinaryValue, m.Leader.Token}
}

// Leader returns the leader of an election.
func (c *Client) Leader(ctx context.Context, key string) (Leader, error) {
	response, err := c.transport.call(ctx, "leader", merge(keyFields(key), fields{"binary": true}))
	if err != nil {
		return Leader{}, err
	}
	return response.leader(), nil
}
