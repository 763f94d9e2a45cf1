package meridian

import (
	"errors"
	"fmt"
)

// Test for these errors with [errors.Is].
var (
	// ErrUnknownOutcome means that a write may have been applied, or may still be. Repeating it
	// could apply it twice. It matches no other error, not even that of a context.
	ErrUnknownOutcome = errors.New("meridian: the write may or may not be applied")
	// ErrConflict means that other transactions kept changing what this one had read.
	ErrConflict = errors.New("meridian: conflict")
	// ErrUnavailable means that no gateway could serve the call in time.
	ErrUnavailable = errors.New("meridian: unavailable")
	// ErrLost means that the call required a lock or a lease that has ended.
	ErrLost = errors.New("meridian: lock or lease lost")
	// ErrLocked means that [Client.TryLock] found another holder.
	ErrLocked = errors.New("meridian: the lock has another holder")
	// ErrClosed means that the client, transaction or stream has ended.
	ErrClosed = errors.New("meridian: closed")
)

// Error describes a call that failed and had no effect.
type Error struct {
	Reason  string // such as PERMISSION_DENIED
	Message string
}

func (e *Error) Error() string { return "meridian: " + e.Reason + ": " + e.Message }

// Is matches the error variable that corresponds to the reason.
func (e *Error) Is(target error) bool {
	switch e.Reason {
	case "CONDITION_FAILED":
		return target == ErrConflict
	case "UNAVAILABLE":
		return target == ErrUnavailable
	case "LEASE_ENDED", "LOCK_LOST":
		return target == ErrLost
	case "CLOSED":
		return target == ErrClosed
	}
	return false
}

func invalid(format string, arguments ...any) error {
	return &Error{"INVALID_ARGUMENT", fmt.Sprintf(format, arguments...)}
}
