// Package meridian is a client for the Meridian transactional key-value store. Start with [Connect].
//
// A key is a string of any bytes, and [Tuple] builds composite ones.
package meridian

import (
	"context"
	"crypto/tls"
	"net/http"
	"os"
	"strings"
	"time"
)

// Well within the hour for which the cluster recognizes a repeated write.
const timeoutMax = 30 * time.Minute

// Config has the optional settings of a client.
type Config struct {
	// User and Password default to MERIDIAN_USER and MERIDIAN_PASSWORD. A token is also a password.
	User, Password string
	// TLS has the certificates. Without it, hosts beyond loopback get TLS with the system's.
	TLS *tls.Config
	// Insecure uses no TLS beyond loopback either.
	Insecure bool
	// Timeout is how long a request or a transaction is retried: 30 seconds by default.
	Timeout time.Duration
}

// Client is a connection to a cluster through its gateways. Goroutines may share it.
type Client struct {
	Reader
	transport *transport
}

// Connect logs in. The gateways are [https://]HOST:PORT, comma-separated, the nearest first.
func Connect(ctx context.Context, gateways string, config Config) (*Client, error) {
	return ConnectList(ctx, strings.Split(gateways, ","), config)
}

// ConnectList is [Connect] with a list of gateways.
func ConnectList(ctx context.Context, gateways []string, config Config) (*Client, error) {
	if len(gateways) == 0 {
		return nil, invalid("expected at least one gateway as [https://]HOST:PORT")
	}
	if config.User == "" {
		config.User = os.Getenv("MERIDIAN_USER")
	}
	if config.Password == "" {
		config.Password = os.Getenv("MERIDIAN_PASSWORD")
	}
	if (config.User == "") != (config.Password == "") {
		return nil, invalid("give both a user and a password, or neither")
	}
	if config.Timeout == 0 {
		config.Timeout = 30 * time.Second
	}
	if config.Timeout < time.Millisecond || config.Timeout > timeoutMax {
		return nil, invalid("Timeout: expected 1ms to %v, not %v", timeoutMax, config.Timeout)
	}
	if config.TLS != nil {
		// An HTTP/2 transport that shares the caller's configuration adds h2 to it.
		config.TLS = config.TLS.Clone()
		config.TLS.NextProtos = []string{"http/1.1"}
	}
	t := &transport{config: config, selector: newSelector(len(gateways)), http: &http.Transport{
		TLSClientConfig:     config.TLS,
		TLSHandshakeTimeout: attemptMax,
		MaxIdleConnsPerHost: 64,
		ReadBufferSize:      64 << 10, // the default takes a system call for each 4 KiB
		IdleConnTimeout:     time.Minute,
		// No HTTP/2, where cancelling a request would keep its silent connection in use.
		TLSNextProto: map[string]func(string, *tls.Conn) http.RoundTripper{},
	}}
	for _, address := range gateways {
		gateway, err := gatewayURL(strings.TrimSpace(address), config)
		if err != nil {
			return nil, err
		}
		t.gateways = append(t.gateways, gateway)
	}
	if _, err := t.call(ctx, "status", nil); err != nil { // also learns the epoch
		t.close()
		return nil, err
	}
	c := &Client{transport: t}
	c.Reader = c.Reading("strict")
	return c, nil
}

// Close ends the client's watches, leases and locks.
func (c *Client) Close() { c.transport.close() }

// Reading returns a view with another read level, such as "max-staleness 5s".
func (c *Client) Reading(level string) Reader {
	return Reader{c.transport.call, func(call string) fields {
		if call == "count" {
			return fields{"reads": level}
		}
		// Only a transaction needs the tokens, for which the gateway would hash every row.
		return fields{"reads": level, "omitSeen": true}
	}}
}

// EstimateSize estimates the bytes in a range from the servers' indexes.
func (c *Client) EstimateSize(ctx context.Context, keys Range) (int64, error) {
	response, err := c.transport.call(ctx, "estimate", keys.fields())
	if err != nil {
		return 0, err
	}
	return response.Bytes, nil
}

// SplitPoints returns keys that divide a range into up to the given number of parts of similar size.
func (c *Client) SplitPoints(ctx context.Context, keys Range, parts int) ([]string, error) {
	request := merge(keys.fields(), fields{"parts": parts, "binary": true})
	response, err := c.transport.call(ctx, "estimate", request)
	if err != nil {
		return nil, err
	}
	points := make([]string, len(response.SplitPoints))
	for i, point := range response.SplitPoints {
		points[i] = string(point.BinaryKey)
	}
	return points, nil
}

// PutOption makes a key expire.
type PutOption struct{ name, value string }

// WithTTL deletes the key this long after the commit.
func WithTTL(ttl time.Duration) PutOption { return PutOption{"ttl", formatDuration(ttl)} }

// WithLease deletes the key when the lease ends.
func WithLease(lease *Lease) PutOption { return PutOption{"lease", lease.id} }

// Put sets a key.
func (c *Client) Put(ctx context.Context, key string, value []byte, options ...PutOption) error {
	_, err := c.transport.write(ctx, "put", putFields(key, value, options))
	return err
}

// Delete deletes a key if it exists.
func (c *Client) Delete(ctx context.Context, key string) error {
	_, err := c.transport.write(ctx, "delete", keyFields(key))
	return err
}

// Add adds to a counter, and returns the sum.
func (c *Client) Add(ctx context.Context, key string, delta int64) (int64, error) {
	response, err := c.transport.write(ctx, "add", addFields(key, delta))
	if err != nil {
		return 0, err
	}
	return response.Value, nil
}

// DeleteRange deletes a range atomically.
func (c *Client) DeleteRange(ctx context.Context, keys Range) error {
	_, err := c.transport.write(ctx, "deleterange", merge(keys.fields(), fields{"all": keys.All}))
	return err
}
