//go:build unix

package postrider

import (
	"os/exec"
	"syscall"
)

// ownProcessGroup keeps Ctrl-C from reaching the child.
func ownProcessGroup(command *exec.Cmd) {
	command.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
}
