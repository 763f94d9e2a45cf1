package meridian

import "time"

const (
	probeInterval = 2 * time.Second
	proofsMin     = 3
	relapsesMax   = 4
	// A gateway that fails this soon after the client's return must pass twice as many probes.
	relapseWindow = time.Minute
)

// selector leaves a gateway that fails, and returns to a nearer one after consecutive good probes.
// It does no I/O. The clients in other languages follow the same rules.
type selector struct {
	current             int
	proofs, relapses    []int
	returnedAt, probeAt time.Time
	isSuspect           bool
}

func newSelector(count int) selector {
	return selector{proofs: make([]int, count), relapses: make([]int, count)}
}

func (s *selector) failed(gateway int, now time.Time) {
	s.proofs[gateway] = 0
	if gateway != s.current {
		return
	}
	if now.Sub(s.returnedAt) >= relapseWindow {
		s.relapses[gateway] = 0
	} else if s.relapses[gateway] < relapsesMax {
		s.relapses[gateway]++
	}
	s.current = (gateway + 1) % len(s.proofs)
	s.returnedAt, s.isSuspect = time.Time{}, false
}

// abandoned notes that a caller has stopped waiting. Only a probe can tell whether the gateway is
// at fault.
func (s *selector) abandoned(gateway int, _ time.Time) {
	s.isSuspect = s.isSuspect || gateway == s.current && len(s.proofs) > 1
}

func (s *selector) proved(gateway int, now time.Time) {
	if gateway < s.current {
		if s.proofs[gateway]++; s.proofs[gateway] >= proofsMin<<s.relapses[gateway] {
			s.current, s.returnedAt = gateway, now
		}
	}
}

// takeProbes returns how many gateways to probe now, from the first.
func (s *selector) takeProbes(now time.Time) int {
	due := s.current
	if s.isSuspect {
		due++
	}
	if due == 0 || now.Before(s.probeAt) {
		return 0
	}
	s.probeAt, s.isSuspect = now.Add(probeInterval), false
	return due
}
