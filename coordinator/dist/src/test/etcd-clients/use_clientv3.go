// Runs clientv3's election, mutex and STM until standard input ends, and checks what they promise.
// It prints a line whenever each of them has succeeded ten more times.
//
// Usage: use_clientv3 URL...
package main

import (
	"context"
	"fmt"
	"io"
	"log"
	"math/rand"
	"os"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	clientv3 "go.etcd.io/etcd/clientv3"
	"go.etcd.io/etcd/clientv3/concurrency"
)

const (
	workers  = 3
	accounts = 8
	timeout  = 20 * time.Second
	// Far longer than any outage in the test, so that no holder loses its lease.
	ttlSeconds = 120
)

var (
	stopped                     atomic.Bool
	elections, locks, transfers atomic.Int64
	unknownTransfers            atomic.Int64
)

// A section admits one holder at a time, each with a higher revision than the last.
type section struct {
	name     string
	holders  atomic.Int64
	revision atomic.Int64
}

func (s *section) hold(revision int64) {
	if s.holders.Add(1) > 1 {
		log.Fatalf("%s has two holders", s.name)
	}
	if last := s.revision.Swap(revision); revision <= last {
		log.Fatalf("%s has a holder with revision %d after one with %d", s.name, revision, last)
	}
	time.Sleep(20 * time.Millisecond)
	s.holders.Add(-1)
}

// inSessions repeats a step. A failed request may still take effect, so the session is then replaced.
func inSessions(client *clientv3.Client, step func(context.Context, *concurrency.Session) error) {
	for !stopped.Load() {
		session, err := concurrency.NewSession(client, concurrency.WithTTL(ttlSeconds))
		if err != nil {
			continue
		}
		for err == nil && !stopped.Load() {
			ctx, cancel := context.WithTimeout(context.Background(), timeout)
			err = step(ctx, session)
			cancel()
		}
		session.Close()
	}
}

func account(n int) string { return fmt.Sprintf("%c/account", 'a'+3*n) }

func add(stm concurrency.STM, key string, amount int) {
	balance, _ := strconv.Atoi(stm.Get(key))
	stm.Put(key, strconv.Itoa(balance+amount))
}

func transfer(client *clientv3.Client) {
	for !stopped.Load() {
		from, to := rand.Intn(accounts), rand.Intn(accounts)
		ctx, cancel := context.WithTimeout(context.Background(), timeout)
		_, err := concurrency.NewSTM(client, func(stm concurrency.STM) error {
			add(stm, account(from), -1)
			add(stm, account(to), 1)
			add(stm, "transfers", 1)
			return nil
		}, concurrency.WithAbortContext(ctx))
		cancel()
		if err == nil {
			transfers.Add(1)
		} else {
			unknownTransfers.Add(1)
		}
		audit(client)
		time.Sleep(50 * time.Millisecond)
	}
}

// audit checks that the balances add up to zero, and returns the number of transfers.
func audit(client *clientv3.Client) (count int, err error) {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	sum := 0
	_, err = concurrency.NewSTM(client, func(stm concurrency.STM) error {
		sum = 0
		for n := 0; n < accounts; n++ {
			balance, _ := strconv.Atoi(stm.Get(account(n)))
			sum += balance
		}
		// Even an attempt that is repeated must have read one snapshot.
		if sum != 0 {
			log.Fatalf("the balances add up to %d", sum)
		}
		count, _ = strconv.Atoi(stm.Get("transfers"))
		return nil
	}, concurrency.WithAbortContext(ctx), concurrency.WithIsolation(concurrency.Serializable))
	return count, err
}

func report() {
	for round := 1; ; round++ {
		for _, counter := range []*atomic.Int64{&elections, &locks, &transfers} {
			for goal := counter.Load() + 10; counter.Load() < goal; {
				time.Sleep(20 * time.Millisecond)
			}
		}
		fmt.Println("round", round)
	}
}

func main() {
	client, err := clientv3.New(clientv3.Config{Endpoints: os.Args[1:]})
	if err != nil {
		log.Fatal(err)
	}
	leadership, lock := section{name: "the election"}, section{name: "the mutex"}
	elect := func(ctx context.Context, session *concurrency.Session) error {
		election := concurrency.NewElection(session, "election")
		if err := election.Campaign(ctx, "candidate"); err != nil {
			return err
		}
		leadership.hold(election.Rev())
		elections.Add(1)
		return election.Resign(ctx)
	}
	exclude := func(ctx context.Context, session *concurrency.Session) error {
		mutex := concurrency.NewMutex(session, "mutex")
		if err := mutex.Lock(ctx); err != nil {
			return err
		}
		held, err := client.Get(ctx, mutex.Key())
		if err != nil {
			return err
		}
		lock.hold(held.Kvs[0].CreateRevision)
		locks.Add(1)
		return mutex.Unlock(ctx)
	}

	var running sync.WaitGroup
	for i := 0; i < workers; i++ {
		running.Add(3)
		go func() { defer running.Done(); inSessions(client, elect) }()
		go func() { defer running.Done(); inSessions(client, exclude) }()
		go func() { defer running.Done(); transfer(client) }()
	}
	go report()
	io.Copy(io.Discard, os.Stdin)
	stopped.Store(true)
	running.Wait()

	count, err := audit(client)
	least := transfers.Load()
	if err != nil || int64(count) < least || int64(count) > least+unknownTransfers.Load() {
		log.Fatalf("%d transfers are stored, of %d acknowledged and %d unknown (%v)", count, least, unknownTransfers.Load(), err)
	}
	fmt.Println("all recipes held")
}
