package meridian

import (
	"context"
	"crypto/tls"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"path"
	"sync"
	"testing"
	"time"
)

const (
	success = `{"session":"s"}`
	granted = `{"session":"s","lease":"l","validMillis":"900000","renewAfterMillis":"300000"}`
	found   = `{"session":"s","hold":"h","rows":[{"binaryKey":"aw=="}]}`
	cutOff  = `{"error":{"reason":"UNAVAILABLE","retry":"resend"}}`
)

var background = context.Background()

// mockGateway has a standing answer for each call, since a slow machine causes repeats.
type mockGateway struct {
	*httptest.Server
	mutex   sync.Mutex
	answers map[string]http.HandlerFunc
	counts  map[string]int
}

func newGateway(t *testing.T) *mockGateway {
	g := &mockGateway{answers: map[string]http.HandlerFunc{}, counts: map[string]int{}}
	g.on("grant", reply(granted))
	g.Server = httptest.NewServer(g)
	t.Cleanup(g.Close)
	return g
}

func (g *mockGateway) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	_, _ = io.Copy(io.Discard, r.Body)
	g.mutex.Lock()
	g.counts[path.Base(r.URL.Path)]++
	answer := g.answers[path.Base(r.URL.Path)]
	g.mutex.Unlock()
	if answer == nil {
		answer = reply(success)
	}
	answer(w, r)
}

func (g *mockGateway) on(call string, answer http.HandlerFunc) {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	g.answers[call], g.counts[call] = answer, 0
}

func (g *mockGateway) count(call string) int {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	return g.counts[call]
}

// cancelAt returns a context that ends when the call arrives, which gets no answer.
func (g *mockGateway) cancelAt(call string) context.Context {
	ctx, cancel := context.WithCancel(background)
	g.on(call, func(_ http.ResponseWriter, r *http.Request) { cancel(); <-r.Context().Done() })
	return ctx
}

func reply(line string) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		_, _ = io.WriteString(w, line+"\n")
		w.(http.Flusher).Flush()
	}
}

func connect(t *testing.T, gateways ...string) *Client {
	db, err := ConnectList(background, gateways, Config{})
	expect(t, err, nil)
	t.Cleanup(db.Close)
	return db
}

func expect(t *testing.T, err, wanted error) {
	t.Helper()
	if !errors.Is(err, wanted) {
		t.Fatalf("got %v, not %v", err, wanted)
	}
}

func until(t *testing.T, condition func() bool) {
	t.Helper()
	for began := time.Now(); !condition(); time.Sleep(time.Millisecond) {
		if time.Since(began) > time.Minute {
			t.Fatal("the condition never held")
		}
	}
}

func TestASharedTLSConfigurationDoesNotNegotiateHTTP2(t *testing.T) {
	server := httptest.NewUnstartedServer(reply(success))
	server.EnableHTTP2, server.TLS = true, &tls.Config{NextProtos: []string{"h2", "http/1.1"}}
	server.StartTLS()
	defer server.Close()
	shared := server.Client().Transport.(*http.Transport).TLSClientConfig
	shared.NextProtos = []string{"h2", "http/1.1"}
	db, err := Connect(background, server.URL, Config{TLS: shared})
	expect(t, err, nil)
	db.Close()
	if shared.NextProtos[0] != "h2" {
		t.Fatal("the caller's configuration has changed")
	}
}

func TestACancelledWriteIsInDoubtOnlyIfItWasSent(t *testing.T) {
	g := newGateway(t)
	db, ctx := connect(t, g.URL), g.cancelAt("put")
	expect(t, db.Put(ctx, "k", nil), ErrUnknownOutcome)
	expect(t, db.Put(ctx, "k", nil), context.Canceled)
}

func TestACancelledWaitEndsItsClaimWithoutWaitingForAnOutage(t *testing.T) {
	g := newGateway(t)
	g.on("revoke", reply(cutOff))
	_, err := connect(t, g.URL).Lock(g.cancelAt("campaign"), "k", time.Hour)
	expect(t, err, context.Canceled)
	g.on("revoke", reply(success))
	until(t, func() bool { return g.count("revoke") > 0 })
}

func TestACancelledTransactionReleasesItsHold(t *testing.T) {
	g := newGateway(t)
	g.on("get", reply(found))
	ctx, cancel := context.WithCancel(background)
	expect(t, connect(t, g.URL).Transact(ctx, func(tx *Tx) error {
		defer cancel()
		tx.Add("k", 1)
		_, err := tx.ForUpdate().Get(ctx, "k")
		return err
	}), context.Canceled)
	until(t, func() bool { return g.count("release") > 0 && g.count("commit") == 0 })
}

func TestALeaseThatArrivesAfterCloseIsRefused(t *testing.T) {
	g := newGateway(t)
	db := connect(t, g.URL)
	g.on("grant", func(w http.ResponseWriter, r *http.Request) { db.Close(); reply(granted)(w, r) })
	_, err := db.Lease(background, time.Hour)
	expect(t, err, ErrClosed)
}

func TestAWaitThatTimesOutLosesNoRevision(t *testing.T) {
	g, changed := newGateway(t), make(chan bool)
	g.on("watch", func(w http.ResponseWriter, r *http.Request) {
		reply(`{"token":"t0"}`)(w, r)
		<-changed
		reply(`{"token":"t1","version":"1"}`+"\n"+`{"token":"t2","version":"2"}`)(w, r)
	})
	watch, err := connect(t, g.URL).Watch(background, Only("k"), WatchOptions{})
	expect(t, err, nil)
	ctx, cancel := context.WithTimeout(background, 10*time.Millisecond)
	defer cancel()
	_, err = watch.NextContext(ctx)
	close(changed)
	expect(t, err, context.DeadlineExceeded)
	if revision, err := watch.Next(); revision.Version != 1 {
		t.Fatal(revision, err)
	}
}

func TestOnlyGoodProbesBringTheClientBack(t *testing.T) {
	near, far := newGateway(t), newGateway(t)
	far.on("get", reply(found))
	db := connect(t, near.URL, far.URL)
	near.on("get", reply(cutOff))
	near.on("status", reply(cutOff))
	read := func() {
		db.transport.selector.probeAt = time.Time{}
		_, err := db.Get(background, "k")
		expect(t, err, nil)
	}
	until(t, func() bool { read(); return near.count("status") > 12 })
	if near.count("get") > 2 {
		t.Fatal("the user's requests went to a gateway that cannot serve")
	}
	near.on("get", reply(found))
	near.on("status", reply(success))
	until(t, func() bool { read(); return near.count("get") > 0 })
}

func TestImpatientCallersLeaveAGatewayThatCannotServe(t *testing.T) {
	near, far := newGateway(t), newGateway(t)
	db := connect(t, near.URL, far.URL)
	near.on("status", reply(cutOff))
	until(t, func() bool { _, err := db.Get(near.cancelAt("get"), "k"); return err == nil })
}

func TestEachRelapseDoublesTheProbesUntilTheGatewayIsStable(t *testing.T) {
	s := newSelector(2)
	for _, c := range [][2]int64{{0, 3}, {1, 6}, {2, 12}, {3, 24}, {4, 48}, {5, 48}, {70, 3}} {
		now, probes := time.Unix(c[0], 0), int64(0)
		s.failed(0, now)
		s.proved(0, now) // does not count, since a failure follows
		for s.failed(0, now); s.current != 0; probes++ {
			s.proved(0, now)
		}
		if probes != c[1] {
			t.Fatalf("%d probes at second %d, not %d", probes, c[0], c[1])
		}
	}
}
