package postrider

import (
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"os/exec"
	"regexp"
	"runtime"
	"strings"
)

const (
	exitJobsWereReleased = 75
	containerCommand     = "docker run -i --rm -e POSTRIDER_STORE -e POSTRIDER_RECEIVE_FROM postrider:VERSION"
)

var (
	commandWord = regexp.MustCompile(`(?:"[^"]*"|'[^']*'|[^ \t\r\n"'])+`)
	quotedPart  = regexp.MustCompile(`"([^"]*)"|'([^']*)'`)
)

// findProgram looks in the variable POSTRIDER, and then leaves it to the PATH. Unless the variable
// names a file, it is a command. Quotes keep a word together, and a backslash is an ordinary
// character, so that a path of Windows needs no escapes.
func findProgram() ([]string, error) {
	value := os.Getenv("POSTRIDER")
	if value == "" {
		return []string{"postrider"}, nil
	} else if file, err := os.Stat(value); err == nil && file.Mode().IsRegular() {
		return []string{value}, nil
	}
	words := commandWord.FindAllString(value, -1)
	for i, word := range words {
		words[i] = quotedPart.ReplaceAllString(word, "$1$2")
	}
	if len(words) == 0 || words[0] == "" || strings.ContainsAny(commandWord.ReplaceAllString(value, ""), `"'`) {
		return nil, errors.New("postrider: POSTRIDER must be a path or a command; " +
			"start it with a program, and close each quote")
	}
	return words, nil
}

// programCommand passes the database URL in the environment, because other users of the host can
// read a command line.
func programCommand(ctx context.Context, words []string, schema, prefix, store string) (*exec.Cmd, error) {
	program, err := findProgram()
	if err != nil {
		return nil, err
	}
	if store, err = storeURL(store); err != nil {
		return nil, err
	}
	args := append(program[1:], strings.Fields(words[0])...)
	if schema != "" {
		args = append(args, "--schema="+schema)
	}
	if prefix != "" {
		args = append(args, "--prefix="+prefix)
	}
	command := exec.CommandContext(ctx, program[0], append(args, words[1:]...)...)
	command.Env, command.Stderr = os.Environ(), os.Stderr
	if store != "" {
		command.Env = append(command.Env, "POSTRIDER_STORE="+store)
	}
	if runtime.GOOS != "linux" && strings.HasPrefix(orDefault(store, os.Getenv("POSTRIDER_STORE")), "sqlite:") {
		log.Print("postrider: SQLite's locks do not reach into a virtual machine, so sharing the file with the " +
			"program can corrupt it. Use PostgreSQL or MySQL, or run the application in the container too.")
	}
	return command, nil
}

// logAppliedSteps takes the output of `postrider migrate`.
func logAppliedSteps(output string) {
	var steps []string
	for line := range strings.SplitSeq(output, "\n") {
		if words := strings.Fields(line); len(words) > 1 && words[0] == "applied" {
			steps = append(steps, words[1])
		}
	}
	if len(steps) > 0 {
		log.Print("postrider: applied the migration steps ", strings.Join(steps, ", "))
	}
}

func programError(verb string, err error) error {
	var exit *exec.ExitError
	switch {
	case err == nil:
		return nil
	case !errors.As(err, &exit):
		return fmt.Errorf("postrider: cannot run the program; %s: %w", howToGetTheProgram(), err)
	}
	if program, _ := findProgram(); len(program) > 1 {
		return fmt.Errorf("postrider %s: %w; if POSTRIDER starts a container, it needs -i, "+
			"and -e for each variable, such as POSTRIDER_STORE", verb, err)
	}
	return fmt.Errorf("postrider %s: %w", verb, err)
}

func howToGetTheProgram() string {
	if runtime.GOOS == "linux" {
		return "install a package that `make dist` builds, put postrider on the PATH, " +
			"or set POSTRIDER to its path or to a command that runs it"
	}
	return "it runs only on Linux, so load the image that `make dist` builds into Docker, and set POSTRIDER to `" +
		containerCommand + "` (see docs/start/laptop.md)"
}
