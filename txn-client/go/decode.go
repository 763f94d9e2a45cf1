package meridian

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"strconv"
)

// decode parses one line of a response. Rows are nearly all of a large one, and encoding/json would
// pass each of their bytes through its scanner twice, so they are parsed here.
func (m *message) decode(line []byte) error {
	in := cursor(line)
	rows, ok := in.rows()
	if !ok {
		return json.Unmarshal(line, m)
	}
	m.Rows = rows
	return json.Unmarshal(append([]byte{'{'}, in...), m)
}

// cursor is the unread part of a line. Its methods accept only the exact form in which a gateway
// prints rows, and report false for any other, valid or not.
type cursor []byte

// rows reads the start of a message that begins with rows, up to its next field.
func (c *cursor) rows() ([]wireRow, bool) {
	if !c.skip(`{"rows":[`) {
		return nil, false
	}
	var rows []wireRow
	for more := true; more; more = c.skip(",") {
		rows = append(rows, wireRow{})
		if !c.row(&rows[len(rows)-1]) {
			return nil, false
		}
	}
	return rows, c.skip("],")
}

func (c *cursor) row(row *wireRow) bool {
	return c.skip(`{"binaryKey":"`) && c.binary(&row.BinaryKey) &&
		(!c.skip(`,"tupleKey":`) || c.tuple(&row.TupleKey)) &&
		(!c.skip(`,"binaryValue":"`) || c.binary(&row.BinaryValue)) &&
		c.skip(`,"version":"`) && c.number(&row.Version) && c.skip("}")
}

func (c *cursor) binary(into *[]byte) bool {
	text, ok := c.through(`"`)
	if !ok {
		return false
	}
	decoded := make([]byte, base64.StdEncoding.DecodedLen(len(text)))
	size, err := base64.StdEncoding.Decode(decoded, text[:len(text)-1])
	*into = decoded[:size]
	return err == nil
}

func (c *cursor) number(into *int64) bool {
	text, ok := c.through(`"`)
	if !ok {
		return false
	}
	number, err := strconv.ParseInt(string(text[:len(text)-1]), 10, 64)
	*into = number
	return err == nil
}

// tuple fails if a text contains the end marker, since it then cuts that string in two.
func (c *cursor) tuple(into *[]wirePart) bool {
	text, ok := c.through("}]")
	return ok && json.Unmarshal(text, into) == nil
}

// through reads up to and including the next occurrence of end.
func (c *cursor) through(end string) ([]byte, bool) {
	at := bytes.Index(*c, []byte(end))
	if at < 0 {
		return nil, false
	}
	text := (*c)[:at+len(end)]
	*c = (*c)[len(text):]
	return text, true
}

func (c *cursor) skip(text string) bool {
	found := len(*c) >= len(text) && string((*c)[:len(text)]) == text
	if found {
		*c = (*c)[len(text):]
	}
	return found
}
