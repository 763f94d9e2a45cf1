package meridian

import (
	"bufio"
	"bytes"
	"context"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptrace"
	"net/url"
	"strings"
	"sync/atomic"
	"time"
)

func gatewayURL(address string, config Config) (string, error) {
	if strings.Contains(address, "@") {
		return "", invalid("an address cannot contain credentials: set User and Password")
	}
	scheme, host, hasScheme := strings.Cut(strings.TrimSuffix(address, "/"), "://")
	if !hasScheme {
		scheme, host = "", scheme
	}
	parsed, err := url.Parse("//" + host)
	if err != nil || parsed.Host != host || parsed.Hostname() == "" || parsed.Port() == "" ||
		hasScheme && scheme != "http" && scheme != "https" {
		return "", invalid("expected a gateway as [https://]HOST:PORT, not %q", address)
	}
	isLoopback := parsed.Hostname() == "localhost" || net.ParseIP(parsed.Hostname()).IsLoopback()
	if scheme != "https" && config.TLS == nil && (config.Insecure || isLoopback) {
		return "http://" + host, nil
	}
	if scheme == "http" {
		return "", invalid("%s is not encrypted: use https, or Insecure without TLS", address)
	}
	return "https://" + host, nil
}

// exchange is a request to one gateway, and its response of one JSON message per line.
type exchange struct {
	gateway  int
	url      string
	cancel   context.CancelFunc
	response *http.Response
	lines    *bufio.Reader
	first    *message
}

// send makes one attempt, and reads the first message. It may change the body.
func (t *transport) send(ctx context.Context, gateway int, call string, body fields, limit time.Duration) (*exchange, *failure) {
	further, _ := body["lines"].(lines)
	delete(body, "lines")
	content, err := json.Marshal(body)
	if err != nil {
		return nil, &failure{Reason: "INVALID_ARGUMENT", Message: err.Error()}
	}
	request, err := http.NewRequest(http.MethodPost, t.gateways[gateway]+"/v1/"+call, bytes.NewReader(content))
	if err != nil {
		return nil, &failure{Reason: "INVALID_ARGUMENT", Message: err.Error()}
	}
	request.Header.Set("Content-Type", "application/json")
	if len(further) > 0 {
		request.Header.Set("Content-Type", "application/x-ndjson")
		all := append(net.Buffers{content}, further...)
		request.Body, request.GetBody = io.NopCloser(&all), nil
		request.ContentLength += int64(further.size())
	}
	if t.config.User != "" {
		request.SetBasicAuth(t.config.User, t.config.Password)
	}
	var connected atomic.Bool
	trace := &httptrace.ClientTrace{GotConn: func(httptrace.GotConnInfo) { connected.Store(true) }}
	e := &exchange{gateway: gateway, url: t.gateways[gateway]}
	ctx, e.cancel = context.WithCancel(httptrace.WithClientTrace(ctx, trace))
	defer time.AfterFunc(limit, e.cancel).Stop()
	sentAt := time.Now()
	if e.response, err = t.http.RoundTrip(request.WithContext(ctx)); err != nil {
		switch {
		case connected.Load():
			return nil, e.fail("OUTCOME_UNKNOWN", err)
		case isUntrusted(err):
			return nil, e.fail("UNTRUSTED", err)
		}
		return nil, e.fail("UNAVAILABLE", err)
	}
	e.lines = bufio.NewReader(e.response.Body)
	var failed *failure
	if e.first, failed = e.read(limit); failed != nil {
		return nil, failed
	}
	e.first.sentAt = sentAt
	return e, nil
}

func isUntrusted(err error) bool {
	return errors.As(err, new(x509.UnknownAuthorityError)) || errors.As(err, new(x509.HostnameError)) ||
		errors.As(err, new(x509.CertificateInvalidError))
}

// read returns the next message. A failure ends the exchange.
func (e *exchange) read(limit time.Duration) (*message, *failure) {
	defer time.AfterFunc(limit, e.cancel).Stop()
	var m message
	line, err := e.lines.ReadBytes('\n')
	if err == nil {
		err = m.decode(line)
	}
	switch {
	case err == nil && m.Error != nil && m.Error.Reason != "":
		e.finish()
		return nil, m.Error
	case e.response.StatusCode != http.StatusOK || err == nil && m.Session == "" && m.Token == "":
		return nil, e.fail("OUTCOME_UNKNOWN", fmt.Errorf("foreign response (HTTP %s)", e.response.Status))
	case err != nil:
		return nil, e.fail("OUTCOME_UNKNOWN", err)
	}
	return &m, nil
}

// finish keeps the connection for another request, after the last message.
func (e *exchange) finish() {
	defer time.AfterFunc(time.Second, e.cancel).Stop()
	_, _ = io.Copy(io.Discard, e.lines) // a failure only costs the connection
	e.response.Body.Close()
	e.cancel()
}

func (e *exchange) fail(reason string, cause error) *failure {
	e.cancel() // closes the connection
	if errors.Is(cause, context.Canceled) {
		cause = errors.New("no response in time")
	}
	return &failure{Reason: reason, Message: e.url + ": " + cause.Error(), Retry: "resend"}
}
