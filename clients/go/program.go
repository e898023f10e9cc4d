package postrider

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
)

const exitJobsWereReleased = 75

// programCommand passes the database URL in the environment, because other users of the host can
// read a command line.
func programCommand(ctx context.Context, words []string, schema, prefix, store string) *exec.Cmd {
	args := []string{words[0]}
	if schema != "" {
		args = append(args, "--schema="+schema)
	}
	if prefix != "" {
		args = append(args, "--prefix="+prefix)
	}
	command := exec.CommandContext(ctx, orDefault(os.Getenv("POSTRIDER"), "postrider"), append(args, words[1:]...)...)
	command.Env = os.Environ()
	if store != "" {
		command.Env = append(command.Env, "POSTRIDER_STORE="+store)
	}
	return command
}

func programError(verb string, err error) error {
	var exit *exec.ExitError
	switch {
	case err == nil:
		return nil
	case !errors.As(err, &exit):
		return fmt.Errorf("postrider: cannot run the program; put it on the PATH or set POSTRIDER: %w", err)
	case exit.ExitCode() == exitJobsWereReleased && verb != "migrate":
		return nil
	}
	return fmt.Errorf("postrider %s: %w", verb, err)
}
