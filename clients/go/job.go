package postrider

import (
	"math"
	"regexp"
	"strconv"
	"strings"
	"time"
)

const (
	day            = 24 * time.Hour
	maxRetries     = 64
	maxRetryDelay  = 30 * day
	minTimeout     = 100 * time.Millisecond
	maxTimeout     = 7 * day
	defaultTimeout = 10 * time.Minute
	defaultRetries = 30 // The last of the default delays is repeated for a day.
	jitterHeader   = "postrider-retry-jitter"
)

var (
	jobPattern         = regexp.MustCompile(`^[a-zA-Z0-9_.:-]+$`)
	queuePattern       = regexp.MustCompile(`^[a-z0-9_.-]{1,64}$`)
	defaultRetryDelays = []time.Duration{time.Second, 5 * time.Second, 30 * time.Second, 2 * time.Minute,
		10 * time.Minute, 30 * time.Minute, time.Hour}
)

// NewJob is a job to be written. Only Name is required, and a field with the zero value has its
// default. See also NewEvent.
type NewJob struct {
	// Name has 1 to 255 letters, digits, _, ., : or -.
	Name string
	// Payload is stored as JSON.
	Payload any
	// Queue is "default" if empty.
	Queue string
	// Priority is from -100 to 100. Lower numbers run first.
	Priority int
	// MaxAttempts is from 1 to 65. By default there is one more attempt than there are retry delays.
	MaxAttempts int
	// While a job with this name and key waits or runs, Enqueue writes nothing and returns its ID.
	UniqueKey string
	// Jobs of a queue that have the same SerialKey run one at a time, in order.
	SerialKey        string
	Headers          map[string]string
	Delay            time.Duration
	At               time.Time
	IdempotencyKey   string
	IdempotencyScope string

	// Replace makes this job take the UniqueKey from the job that has it. That job is cancelled if it
	// waits. If it runs, this job starts after it has ended. Together with Delay, this debounces. On
	// MySQL and SQLite it uses a savepoint, so no other goroutine may use the transaction meanwhile.
	Replace bool
	// SerialLimit is the number of jobs with the same SerialKey that may run at once, from 1 to 1000.
	SerialLimit int
	// Timeout limits one attempt. It is from 100 ms to 7 days, and 10 minutes by default.
	Timeout time.Duration
	// TimeoutLimit is the maximum to which an attempt may extend its timeout. By default it is one
	// day, or Timeout if that is longer.
	TimeoutLimit time.Duration
	// RetryDelays has the delay before each retry, from 1 ms to 30 days. If MaxAttempts needs more,
	// the last one is repeated. The default grows from a second to an hour, and lasts for a day.
	RetryDelays []time.Duration
	// Backoff replaces RetryDelays with delays that grow exponentially.
	Backoff *Backoff
	// OnWorkerDeath is RetryAfterDeath by default.
	OnWorkerDeath DeathPolicy
	// MaxDeaths is the number of worker crashes after which the job is still retried, from 1 to 100.
	// The default is 2.
	MaxDeaths int
	// A hook names the type of an event that Postrider writes when the job changes state.
	CompletedEvent, RetryEvent, FailedEvent, DeathEvent string
	// Jobs of a queue that have different FairnessKeys, such as their tenants, take turns. The key sets
	// no limit and no order.
	FairnessKey string
	// No attempt starts later than ExpiresAfter after the job is first due. The job is cancelled with the
	// code "expired" instead. It is from 1 ms to 365 days, and by default a job never expires.
	ExpiresAfter time.Duration
	// OnFailed is HaltAfterFailure by default for a SerialKey with the limit 1.
	OnFailed FailurePolicy

	err error // what Definition.New has found wrong
}

// DeathPolicy says what happens to a job whose worker crashes.
type DeathPolicy string

// With FailAfterDeath, the first crash makes the job a dead letter.
const (
	RetryAfterDeath DeathPolicy = "retry"
	FailAfterDeath  DeathPolicy = "fail"
)

// Backoff describes retry delays that start at Initial, and grow by Factor up to Maximum. A field with
// the zero value has its default.
type Backoff struct {
	// Initial is one second by default.
	Initial time.Duration
	// Factor is from 1 to 100, and 2 by default.
	Factor float64
	// Maximum is one hour by default, or Initial if that is longer.
	Maximum time.Duration
	// Each delay is shortened by a random share of up to Jitter, so that jobs which have failed together
	// are not retried together. It is up to 1, and 0.5 by default. NoJitter turns it off.
	Jitter float64
}

// NoJitter is a value for Backoff.Jitter.
const NoJitter = -1

func (b Backoff) withDefaults() Backoff {
	b.Initial, b.Factor, b.Jitter = orDefault(b.Initial, time.Second), orDefault(b.Factor, 2), orDefault(b.Jitter, 0.5)
	b.Maximum = orDefault(b.Maximum, clamp(b.Initial, time.Hour, maxRetryDelay))
	if b.Jitter == NoJitter {
		b.Jitter = 0
	}
	return b
}

func (b Backoff) check() error {
	b = b.withDefaults()
	if b.Initial < time.Millisecond || b.Maximum < b.Initial || b.Maximum > maxRetryDelay {
		return invalid("Backoff.Initial and Backoff.Maximum must be from 1 ms to 30 days, and Maximum at least Initial")
	} else if !(b.Factor >= 1 && b.Factor <= 100 && b.Jitter >= 0 && b.Jitter <= 1) { // This also refuses NaN.
		return invalid("Backoff.Factor must be from 1 to 100, and Backoff.Jitter from 0 to 1, or NoJitter")
	}
	return nil
}

// check refuses whatever the database would, because on PostgreSQL its error would end the caller's
// transaction.
func (job *NewJob) check() error {
	switch {
	case job.err != nil:
		return job.err
	case len(job.Name) > 255 || !jobPattern.MatchString(job.Name):
		return invalid("a job's Name must have 1 to 255 letters, digits, _, ., : or -")
	case job.Queue != "" && !queuePattern.MatchString(job.Queue):
		return invalid("Queue must have 1 to 64 lower-case letters, digits, _, . or -")
	case job.Priority < -100 || job.Priority > 100:
		return invalid("Priority must be from -100 to 100")
	case job.UniqueKey != "" && job.IdempotencyKey != "":
		return invalid("give either IdempotencyKey or UniqueKey")
	case job.SerialLimit < 0 || job.SerialLimit > 1000:
		return invalid("SerialLimit must be from 1 to 1000")
	case job.MaxDeaths < 0 || job.MaxDeaths > 100:
		return invalid("MaxDeaths must be from 1 to 100")
	case job.OnWorkerDeath != "" && job.OnWorkerDeath != RetryAfterDeath && job.OnWorkerDeath != FailAfterDeath:
		return invalid("OnWorkerDeath must be RetryAfterDeath or FailAfterDeath")
	case job.OnFailed != "" && job.OnFailed != SkipAfterFailure && job.OnFailed != HaltAfterFailure:
		return invalid("OnFailed must be SkipAfterFailure or HaltAfterFailure")
	case job.timeout() < minTimeout || job.timeoutLimit() > maxTimeout || job.timeout() > maxTimeout:
		return invalid("Timeout and TimeoutLimit must be from 100 ms to 7 days; write 30*time.Second, not 30")
	case job.timeoutLimit() < job.timeout():
		return invalid("TimeoutLimit must be at least Timeout, which is 10 minutes by default")
	case job.ExpiresAfter != 0 && (job.ExpiresAfter < time.Millisecond || job.ExpiresAfter > 365*day):
		return invalid("ExpiresAfter must be from 1 ms to 365 days; write 30*time.Second, not 30")
	case strings.Contains(job.CompletedEvent+job.RetryEvent+job.FailedEvent+job.DeathEvent, "*"):
		return invalid("a hook names one event type, so it must not contain *")
	}
	if _, err := dueOf(job.At, job.Delay); err != nil {
		return err
	} else if err := job.checkRetries(); err != nil {
		return err
	}
	for name, value := range job.Headers {
		if checkNames("", name) != nil || strings.ContainsRune(value, 0) {
			return invalid("Headers need names of 1 to 255 bytes without control characters, and values without a zero byte")
		}
	}
	return checkOptionalNames("UniqueKey", job.UniqueKey, "SerialKey", job.SerialKey,
		"CompletedEvent", job.CompletedEvent, "RetryEvent", job.RetryEvent, "FailedEvent", job.FailedEvent,
		"DeathEvent", job.DeathEvent, "FairnessKey", job.FairnessKey)
}

// checkKeys has the rules that a Definition can leave to each call, because keys depend on the payload.
func (job *NewJob) checkKeys() error {
	if job.Replace && job.UniqueKey == "" {
		return invalid("Replace needs a UniqueKey")
	} else if !job.Replace && job.UniqueKey != "" && job.ExpiresAfter != 0 {
		return invalid("UniqueKey with ExpiresAfter needs Replace, or a job could be skipped for one that then " +
			"expires; a schedule can use a SerialKey instead")
	} else if job.SerialLimit > 1 && job.SerialKey == "" {
		return invalid("SerialLimit needs a SerialKey")
	} else if job.OnFailed == HaltAfterFailure && job.SerialKey == "" {
		return invalid("HaltAfterFailure needs a SerialKey")
	} else if job.SerialLimit > 1 && job.Replace {
		return invalid("with Replace, SerialLimit must be 1, so that the newest job runs last")
	}
	return nil
}

func (job *NewJob) checkRetries() error {
	switch {
	case job.MaxAttempts < 0 || job.MaxAttempts > maxRetries+1:
		return invalid("MaxAttempts must be from 1 to 65")
	case job.Backoff != nil && job.RetryDelays != nil:
		return invalid("give either RetryDelays or Backoff")
	case job.Backoff != nil:
		return job.Backoff.check()
	case len(job.RetryDelays) > maxRetries || (job.RetryDelays != nil && len(job.RetryDelays) == 0 && job.MaxAttempts > 1):
		return invalid("RetryDelays can have up to 64 delays, and needs one if MaxAttempts is more than 1")
	}
	for _, delay := range job.RetryDelays {
		if delay < time.Millisecond || delay > maxRetryDelay {
			return invalid("each of the RetryDelays must be from 1 ms to 30 days; write 30*time.Second, not 30")
		}
	}
	return nil
}

func (job *NewJob) onFailed() FailurePolicy {
	if job.SerialKey != "" && job.SerialLimit <= 1 {
		return orDefault(job.OnFailed, HaltAfterFailure)
	}
	return orDefault(job.OnFailed, SkipAfterFailure)
}

func (job *NewJob) timeout() time.Duration { return orDefault(job.Timeout, defaultTimeout) }

func (job *NewJob) timeoutLimit() time.Duration {
	return orDefault(job.TimeoutLimit, clamp(job.timeout(), day, maxTimeout))
}

// retryDelaysMs returns one delay for each retry.
func (job *NewJob) retryDelaysMs() []int64 {
	listed, retries := job.RetryDelays, len(job.RetryDelays)
	if listed == nil {
		listed, retries = defaultRetryDelays, defaultRetries
	}
	delays := make([]int64, orDefault(job.MaxAttempts, retries+1)-1)
	for i := range delays {
		switch {
		case job.Backoff != nil:
			b := job.Backoff.withDefaults()
			grown := float64(b.Initial.Milliseconds()) * math.Pow(b.Factor, float64(i))
			delays[i] = int64(math.Round(math.Min(grown, float64(b.Maximum.Milliseconds()))))
		case i < len(listed):
			delays[i] = listed[i].Milliseconds()
		default:
			delays[i] = delays[i-1]
		}
	}
	return delays
}

// withJitter returns the headers, together with the one that makes the worker draw the jitter.
func (job *NewJob) withJitter(headers map[string]string) map[string]string {
	if job.Backoff == nil || job.Backoff.Jitter == NoJitter {
		return headers
	}
	return withEntry(headers, jitterHeader, strconv.Itoa(int(math.Round(job.Backoff.withDefaults().Jitter*100))))
}

// hooks returns nil if the job has none.
func (job *NewJob) hooks() map[string]string {
	var hooks map[string]string
	for _, hook := range [...][2]string{{"completed_event", job.CompletedEvent}, {"retry_event", job.RetryEvent},
		{"failed_event", job.FailedEvent}, {"death_event", job.DeathEvent}} {
		if hook[1] != "" {
			hooks = withEntry(hooks, hook[0], hook[1])
		}
	}
	return hooks
}

// withEntry returns a copy of the map with one more entry.
func withEntry(entries map[string]string, name, value string) map[string]string {
	result := map[string]string{name: value}
	for other, value := range entries {
		if other != name {
			result[other] = value
		}
	}
	return result
}
