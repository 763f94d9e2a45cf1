package meridian

import (
	"encoding/json"
	"sort"
	"strings"
)

const (
	// A larger commit is sent as several lines, since a gateway limits the size of each.
	requestBytesMax = 4 << 20
	lineBytes       = 1 << 20
)

// writeLog has the writes of a transaction. It finds those that concern a read, which keeps the
// request of that read small.
type writeLog struct {
	all      []fields
	ofKey    map[string][]int
	ofRanges []int
}

func (w *writeLog) add(key string, write fields) {
	if write["deleteRange"] != nil {
		w.ofRanges = append(w.ofRanges, len(w.all))
	} else {
		w.ofKey[key] = append(w.ofKey[key], len(w.all))
	}
	w.all = append(w.all, write)
}

// pending returns those of the first count writes that may change the result of a read.
func (w *writeLog) pending(request fields, count int) []fields {
	positions := append([]int{}, w.ofRanges...)
	if keys, isGet := request["binaryKeys"].([][]byte); isGet {
		for _, key := range keys {
			positions = append(positions, w.ofKey[string(key)]...)
		}
	} else if count > 0 {
		bound := func(name string) string {
			bytes, _ := request[name].([]byte)
			return string(bytes)
		}
		prefix, start, end := bound("binaryPrefix"), bound("binaryStart"), bound("binaryEnd")
		for key, ofKey := range w.ofKey {
			if strings.HasPrefix(key, prefix) && key >= start && (end == "" || key < end) {
				positions = append(positions, ofKey...)
			}
		}
	}
	sort.Ints(positions)
	writes := []fields{}
	for i, position := range positions {
		if position < count && (i == 0 || position != positions[i-1]) {
			writes = append(writes, w.all[position])
		}
	}
	return writes
}

// lines has the further lines of a request.
type lines [][]byte

func (l lines) size() (bytes int) {
	for _, line := range l {
		bytes += len(line)
	}
	return bytes
}

// commitFields returns the fields of a commit. Those of a large one are in "lines".
func commitFields(seen []string, writes []fields) fields {
	all := append(linesOf("unchanged", seen), linesOf("writes", writes)...)
	switch {
	case all.size() > requestBytesMax:
		return fields{"lines": all}
	case len(writes) > 0:
		return fields{"unchanged": seen, "writes": writes}
	}
	return fields{"unchanged": seen}
}

func linesOf[T any](name string, entries []T) (all lines) {
	var line []byte
	for i, entry := range entries {
		if line == nil {
			line = []byte("\n{\"" + name + "\":[")
		} else {
			line = append(line, ',')
		}
		text, _ := json.Marshal(entry) // strings, bytes and booleans cannot fail
		line = append(line, text...)
		if len(line) >= lineBytes || i == len(entries)-1 {
			all, line = append(all, append(line, "]}"...)), nil
		}
	}
	return all
}
