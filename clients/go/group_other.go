//go:build !unix && !windows

package postrider

import "os/exec"

func ownProcessGroup(*exec.Cmd) {}
