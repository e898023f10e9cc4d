package postrider

import (
	"context"
	"os"
	"os/signal"
	"syscall"
	"time"
)

// stopWhenDone begins the shutdown when ctx ends. From then on, a signal shortens the shutdown, and
// another one ends the process. signal.NotifyContext alone would ignore both.
func (s *session) stopWhenDone(ctx context.Context, program *os.Process) {
	select {
	case <-s.closed:
		return
	case <-ctx.Done():
	}
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, os.Interrupt, syscall.SIGTERM)
	defer signal.Stop(signals)
	s.send(&outgoing{Type: "stop"})
	for countedAt, hurried := time.Now(), false; ; {
		select {
		case <-s.closed:
			return
		case <-signals:
		}
		if time.Since(countedAt) < time.Second {
			continue // Shells signal a process and then its group.
		} else if hurried {
			os.Exit(exitJobsWereReleased)
		}
		countedAt, hurried = time.Now(), true
		if program != nil && s.ready.Load() {
			_ = program.Signal(syscall.SIGTERM) // It fails on Windows, and if the program has exited.
		}
	}
}
