package meridian

import (
	"encoding/json"
	"reflect"
	"strings"
	"testing"
)

const usualRows = `{"rows":[{"binaryKey":"aw==","binaryValue":"","version":"1"},` +
	`{"binaryKey":"YWI=","version":"0"},` +
	`{"binaryKey":"AQID","tupleKey":[{"text":"a"},{"number":"-7"}],"binaryValue":"+/8=","version":"9"}` +
	`],"seen":[],"next":"n","session":"s"}`

func TestDecodeAgreesWithTheStandardLibrary(t *testing.T) {
	lines := []string{
		usualRows,
		`{"rows":[],"session":"s"}`,
		`{"rows":[{"binaryKey":"aw==","version":"1"}]}`,
		strings.Replace(usualRows, `"a"`, `"a}],\"version\":\"2\"}"`, 1),
		strings.Replace(usualRows, `+/8=`, `+\/8=`, 1),
		strings.Replace(usualRows, `"1"}`, `"1","future":true}`, 1),
		strings.ReplaceAll(usualRows, ",", ", "),
	}
	for at := range usualRows {
		lines = append(lines, usualRows[:at], usualRows[:at]+usualRows[at+1:])
	}
	for _, line := range lines {
		var want, got message
		wantErr, err := json.Unmarshal([]byte(line), &want), got.decode([]byte(line))
		if (err == nil) != (wantErr == nil) || err == nil && !reflect.DeepEqual(want, got) {
			t.Errorf("%s: got %+v, %v; want %+v, %v", line, got, err, want, wantErr)
		}
	}
}

func TestUsualRowsBypassTheStandardLibrary(t *testing.T) {
	in := cursor(usualRows)
	if rows, ok := in.rows(); !ok || len(rows) != 3 {
		t.Errorf("parsed %d rows, and stopped at %s", len(rows), in)
	}
}
