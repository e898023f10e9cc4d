//go:build !linux

package postrider

import (
	"os"
	"os/exec"
)

// The program runs on Linux only. This file lets code that writes events compile elsewhere.

func ownProcessGroup(*exec.Cmd) {}

func takeStdout() (*os.File, error) { return os.Stdout, nil }
