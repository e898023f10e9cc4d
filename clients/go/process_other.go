//go:build !linux

package postrider

import "os"

// takeStdout has nothing to do here, because only on Linux can the program start a handler.
func takeStdout() (*os.File, error) { return os.Stdout, nil }
