package postrider

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"
)

// The workers evaluate cron expressions. The client only refuses those that they could not use.

type cronField struct {
	name             string
	minimum, maximum int
	names            []string // from the minimum on
}

var (
	cronFields = []cronField{{"minute", 0, 59, nil}, {"hour", 0, 23, nil}, {"day of the month", 1, 31, nil},
		{"month", 1, 12, strings.Fields("jan feb mar apr may jun jul aug sep oct nov dec")},
		{"day of the week", 0, 7, strings.Fields("sun mon tue wed thu fri sat")}}
	cronNickname = regexp.MustCompile(`^@(hourly|daily|midnight|weekly|monthly|yearly|annually)$`)
	cronPart     = regexp.MustCompile(`^(?:(\w+)|\*|(\w+)-(\w+))(?:/(\d+))?$`)
)

func checkCron(expression string) error {
	words := strings.FieldsFunc(strings.ToLower(expression), func(r rune) bool { return r == ' ' || r == '\t' })
	if len(expression) <= 256 && len(words) == 1 && cronNickname.MatchString(words[0]) {
		return nil
	} else if len(expression) > 256 || len(words) != len(cronFields) {
		return invalid(`Cron must have five fields in up to 256 bytes, such as "30 2 * * *", or be @hourly, @daily,` +
			` @weekly, @monthly or @yearly`)
	}
	var values [5]uint64
	for i, field := range cronFields {
		for part := range strings.SplitSeq(words[i], ",") {
			bits := field.read(part)
			if values[i] |= bits; bits == 0 {
				return invalid(fmt.Sprintf("the %s %q of Cron must be *, N or N-M from %d to %d, with or without a /STEP",
					field.name, part, field.minimum, field.maximum))
			}
		}
	}
	if words[2][0] != '*' && words[4][0] != '*' { // Then a day of the week is enough.
		return nil
	}
	for date := time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC); date.Year() == 2000; date = date.Add(day) { // a leap year
		if values[2]>>date.Day()&1 == 1 && values[3]>>date.Month()&1 == 1 {
			return nil
		}
	}
	return invalid("no date ever matches Cron; give a day that the month has")
}

// read returns a bit for each value of a list's element, or 0 if the element is invalid.
func (f cronField) read(part string) (bits uint64) {
	match := cronPart.FindStringSubmatch(part)
	if match == nil {
		return 0
	}
	first, last := f.minimum, f.maximum
	if match[1] != "" {
		if first = f.value(match[1]); match[4] == "" {
			last = first
		}
	} else if match[2] != "" {
		if first, last = f.value(match[2]), f.value(match[3]); match[3] == "sun" && last == 0 && first > 0 {
			last = 7
		}
	}
	step, err := strconv.Atoi(orDefault(match[4], "1"))
	if err != nil || step < 1 || step > f.maximum || first < f.minimum || last > f.maximum {
		return 0
	}
	for value := first; value <= last; value += step {
		bits |= 1 << value
	}
	return bits
}

// value returns -1 for what is neither a number nor a name.
func (f cronField) value(text string) int {
	for i, name := range f.names {
		if text == name {
			return f.minimum + i
		}
	}
	if number, err := strconv.Atoi(text); err == nil {
		return number
	}
	return -1
}
