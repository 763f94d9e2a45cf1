package meridian

import (
	"context"
	"math"
	"strconv"
)

// The first page is small, since it may be all that the caller wants.
const (
	firstPageRowsMax = 1000
	pageRowsMax      = 10_000
)

// noRows is the limit that [AtMost] returns for 0.
const noRows = math.MinInt

// Row is a key and its value.
type Row struct {
	Key     string
	Parts   []any // the key as a tuple, if it is one; numbers are int64
	Value   []byte
	Version int64
}

// Reader has the reads of a [Client] or a [Tx].
type Reader struct {
	send    func(ctx context.Context, call string, request fields) (*message, error)
	options func(call string) fields
}

// Get returns a value, which is nil only if the key is absent.
func (r Reader) Get(ctx context.Context, key string) ([]byte, error) {
	rows, err := r.GetRows(ctx, key)
	return rows[key].Value, err
}

// GetNumber returns a counter. An absent key counts as 0.
func (r Reader) GetNumber(ctx context.Context, key string) (int64, error) {
	value, err := r.Get(ctx, key)
	if value == nil {
		return 0, err
	}
	number, err := strconv.ParseInt(string(value), 10, 64)
	if err != nil {
		return 0, invalid("the value of %q is not a 64-bit number", key)
	}
	return number, nil
}

// GetRows reads up to 1,000 keys at once, and returns those that exist.
func (r Reader) GetRows(ctx context.Context, keys ...string) (map[string]Row, error) {
	binaryKeys := make([][]byte, len(keys))
	for i, key := range keys {
		binaryKeys[i] = []byte(key)
	}
	response, err := r.send(ctx, "get", merge(r.options("get"), rowFormat, fields{"binaryKeys": binaryKeys}))
	if err != nil {
		return nil, err
	}
	rows := make(map[string]Row, len(response.Rows))
	for _, found := range response.Rows {
		rows[string(found.BinaryKey)] = found.row()
	}
	return rows, nil
}

// Count counts the keys of a range.
func (r Reader) Count(ctx context.Context, keys Range) (int64, error) {
	request := merge(r.options("count"), keys.fields())
	var total int64
	for {
		page, err := r.send(ctx, "count", request)
		if err != nil {
			return 0, err
		}
		total += page.Count
		if page.Next == "" {
			return total, nil
		}
		request["after"] = page.Next
	}
}

// ScanOptions has the optional settings of a scan.
type ScanOptions struct {
	Limit    int // the total number of rows; 0 for all. Pass a computed limit through [AtMost].
	Reverse  bool
	KeysOnly bool
}

// AtMost returns the [ScanOptions] limit for a number of rows, where 0 means none instead of all.
func AtMost(rows int) int {
	if rows == 0 {
		return noRows
	}
	return rows
}

// Scan iterates over a range, and fetches pages as needed. A client's scan shows one snapshot.
// A transaction's scan shows the writes that precede this call.
func (r Reader) Scan(ctx context.Context, keys Range, options ScanOptions) *Rows {
	return r.scan(ctx, keys.fields(), options)
}

// List iterates over a range like a directory. Each key is cut after the first delimiter that
// follows the range's prefix, and appears once, without a value.
func (r Reader) List(ctx context.Context, keys Range, delimiter string, options ScanOptions) *Rows {
	return r.scan(ctx, merge(keys.fields(), fields{"binaryDelimiter": []byte(delimiter)}), options)
}

func (r Reader) scan(ctx context.Context, keys fields, options ScanOptions) *Rows {
	request := merge(r.options("scan"), keys, rowFormat,
		fields{"reverse": options.Reverse, "keysOnly": options.KeysOnly})
	left, pageRows := options.Limit, firstPageRowsMax
	return &Rows{more: options.Limit != noRows, fetch: func() ([]wireRow, bool, error) {
		isLast := options.Limit != 0 && left <= pageRows
		request["limitIsTotal"] = isLast
		request["limit"] = pageRows
		pageRows = pageRowsMax
		if isLast {
			request["limit"] = left
		}
		page, err := r.send(ctx, "scan", request)
		if err != nil {
			return nil, false, err
		}
		more := page.Next != "" && (options.Limit == 0 || left > len(page.Rows))
		request["after"] = page.Next
		left -= len(page.Rows)
		return page.Rows, more, nil
	}}
}

// Rows is the result of a scan. It need not be closed.
type Rows struct {
	fetch func() (page []wireRow, more bool, err error)
	page  []wireRow
	more  bool
	row   Row
	err   error
}

// Next advances to the next row. When it returns false, check Err.
func (r *Rows) Next() bool {
	for len(r.page) == 0 {
		if !r.more {
			return false
		}
		r.page, r.more, r.err = r.fetch()
	}
	r.row, r.page = r.page[0].row(), r.page[1:]
	return true
}

// Row returns the current row.
func (r *Rows) Row() Row { return r.row }

// Err returns the error that ended the scan, if any.
func (r *Rows) Err() error { return r.err }
