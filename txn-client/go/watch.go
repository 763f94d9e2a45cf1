package meridian

import (
	"context"
	"errors"
	"time"
)

const (
	heartbeat   = "2s"
	silenceMax  = 5 * time.Second
	resumePause = 100 * time.Millisecond
)

// Change is a write of one key.
type Change struct {
	Row
	Deleted    bool
	OldValue   []byte // nil if the key was absent, or without WatchOptions.OldValues
	OldVersion int64  // the version of OldValue, or 0
}

// Revision has the changes of one version. One without changes reports progress.
type Revision struct {
	Changes  []Change
	Version  int64
	Token    string // for WatchOptions.After
	Snapshot bool   // the changes are the initial rows
	Partial  bool   // more changes of this version follow
}

// WatchOptions has the optional settings of a watch, which starts now by default.
type WatchOptions struct {
	Snapshot  bool   // begins with the current rows, unless After is set
	After     string // resumes after the revision with this token
	OldValues bool
}

// Watch delivers revisions in order, without gaps or duplicates, and waits out outages.
type Watch struct{ *stream }

// Watch starts a watch, which lasts until it is closed or the context ends.
func (c *Client) Watch(ctx context.Context, keys Range, options WatchOptions) (*Watch, error) {
	origin := fields{"snapshot": options.Snapshot}
	if options.After != "" {
		origin = fields{"after": options.After}
	}
	request := merge(keys.fields(), rowFormat, fields{"oldValues": options.OldValues})
	s, err := c.stream(ctx, "watch", request, origin)
	if err != nil {
		return nil, err
	}
	return &Watch{s}, nil
}

// Next waits for the next revision.
func (w *Watch) Next() (Revision, error) { return w.NextContext(context.Background()) }

// NextContext is Next with a limit on the wait. After the context's error, the next call continues
// without a gap.
func (w *Watch) NextContext(ctx context.Context) (Revision, error) {
	for {
		m, err := w.await(ctx)
		if err != nil {
			return Revision{}, err
		}
		w.origin = fields{"after": m.Token}
		if m.Version != 0 && !m.Heartbeat {
			changes := make([]Change, len(m.Changes))
			for i, change := range m.Changes {
				changes[i] = Change{change.row(), change.Deleted, change.BinaryOldValue, change.OldVersion}
			}
			return Revision{changes, m.Version, m.Token, m.Snapshot, m.Partial}, nil
		}
	}
}

// Observer follows the leader of an election.
type Observer struct {
	*stream
	lastToken int64
}

// Observe starts an observer, which lasts until it is closed or the context ends.
func (c *Client) Observe(ctx context.Context, key string) (*Observer, error) {
	s, err := c.stream(ctx, "observe", merge(keyFields(key), fields{"binary": true}), nil)
	if err != nil {
		return nil, err
	}
	return &Observer{s, -1}, nil
}

// Next returns the current leader on the first call, and afterwards waits for a change.
func (o *Observer) Next() (Leader, error) { return o.NextContext(context.Background()) }

// NextContext is Next with a limit on the wait. After the context's error, the next call continues
// without a gap.
func (o *Observer) NextContext(ctx context.Context) (Leader, error) {
	for {
		m, err := o.await(ctx)
		if err != nil {
			return Leader{}, err
		}
		if leader := m.leader(); leader.Token != o.lastToken {
			o.lastToken = leader.Token
			return leader, nil
		}
	}
}

// stream is a streaming call that resumes at another gateway.
type stream struct {
	transport       *transport
	parent, ctx     context.Context
	cancel          context.CancelFunc
	call            string
	request, origin fields
	exchange        *exchange     // nil while the stream is broken
	pending         chan received // not nil while a receive is running, or its result is unread
}

type received struct {
	message *message
	err     error
}

func (c *Client) stream(ctx context.Context, call string, request, origin fields) (*stream, error) {
	s := &stream{transport: c.transport, parent: ctx, call: call, request: request, origin: origin}
	s.ctx, s.cancel = context.WithCancel(ctx)
	c.transport.resources.Store(s, nil)
	go func() {
		<-s.ctx.Done()
		c.transport.resources.Delete(s)
	}()
	if err := s.open(); err != nil {
		s.Close()
		return nil, err
	}
	return s, nil
}

// Close makes Next fail with [ErrClosed]. Any goroutine may call it.
func (s *stream) Close() { s.cancel() }

func (s *stream) open() (err error) {
	request := merge(s.request, s.origin, fields{"heartbeat": heartbeat})
	s.exchange, err = s.transport.open(s.ctx, s.call, request, 0)
	return err
}

func (s *stream) await(ctx context.Context) (*message, error) {
	if s.ctx.Err() != nil || s.pending == nil && ctx.Done() == nil {
		return s.receive()
	}
	if s.pending == nil {
		s.pending = make(chan received, 1)
		go func(result chan<- received) {
			m, err := s.receive()
			result <- received{m, err}
		}(s.pending)
	}
	select {
	case result := <-s.pending:
		s.pending = nil
		return result.message, result.err
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

func (s *stream) receive() (*message, error) {
	for s.ctx.Err() == nil {
		m, err := s.read()
		if s.ctx.Err() == nil && !errors.Is(err, ErrUnavailable) {
			return m, err
		}
		sleep(s.ctx, resumePause)
	}
	if err := s.parent.Err(); err != nil {
		return nil, err
	}
	return nil, &Error{"CLOSED", "the stream is closed"}
}

func (s *stream) read() (*message, error) {
	if s.exchange == nil {
		if err := s.open(); err != nil {
			return nil, err
		}
	}
	e := s.exchange
	if first := e.first; first != nil {
		e.first = nil
		return first, nil
	}
	m, failed := e.read(silenceMax)
	if failed == nil {
		s.transport.remember(m)
		return m, nil
	}
	s.exchange = nil
	if failed.Retry != "resend" || s.ctx.Err() != nil {
		return nil, &Error{failed.Reason, failed.Message}
	}
	s.transport.avoid(e.gateway)
	return nil, ErrUnavailable
}
