package postrider

import (
	"os"
	"syscall"
)

// takeStdout moves the pipe to a new descriptor and points descriptor 1 at standard error, so that
// a handler's output cannot land in the middle of a frame.
func takeStdout() (*os.File, error) {
	pipe, err := syscall.Dup(syscall.Stdout)
	if err != nil {
		return nil, err
	}
	syscall.CloseOnExec(pipe)
	return os.NewFile(uintptr(pipe), "frames"), syscall.Dup3(syscall.Stderr, syscall.Stdout, 0)
}
