package postrider

import (
	"context"
	"encoding/json"
	"fmt"
	"strconv"
	"strings"
	"time"
)

// JobStatus is the state of a job, in the words of the database and of `postrider job`.
type JobStatus string

// A job is pending while it waits, and dispatched while it runs. The other states are final. A failed
// job is a dead letter, and a discarded one is a dead letter that an operator has given up.
const (
	JobPending    JobStatus = "pending"
	JobDispatched JobStatus = "dispatched"
	JobCompleted  JobStatus = "completed"
	JobFailed     JobStatus = "failed"
	JobDiscarded  JobStatus = "discarded"
	JobCancelled  JobStatus = "cancelled"
)

// JobInfo is a job as it is stored.
type JobInfo struct {
	// The job keeps its ID when an operator retries it.
	ID, Name, Queue string
	Status          JobStatus
	// Attempts counts the failed attempts. ErrorCode and ErrorDetail describe the last one.
	Attempts               int
	ErrorCode, ErrorDetail string
	Priority               int
	// StartedAt and FinishedAt are zero until then. RunAt is when the job is or was due.
	CreatedAt, RunAt, StartedAt, FinishedAt time.Time
	Payload                                 json.RawMessage
	// Result is what the handler has passed to Attempt.SetResult, or nil.
	Result json.RawMessage
	// ResultDropped is true if the job has completed, but its result was not stored. ErrorCode says why.
	ResultDropped bool
	// Percent and Note are the progress that the handler has reported last, or zero.
	Percent int
	Note    string
	// Errors has the latest failed attempts, oldest first.
	Errors []JobError
}

// JobError is a failed attempt.
type JobError struct {
	// Attempt counts from 1 again after an operator has retried the job.
	Attempt      int
	FailedAt     time.Time
	Code, Detail string
	// Type, Message and Stack are empty if they were not stored. They can quote the payload.
	Type, Message, Stack string
}

// IsFinished returns true if the job neither waits nor runs.
func (j *JobInfo) IsFinished() bool { return j.Status != JobPending && j.Status != JobDispatched }

// DecodeResult parses the result, in which an interface gets a number as a json.Number. It returns
// an error if the job has none, which is ErrResultNotStored if the result was dropped.
func (j *JobInfo) DecodeResult(result any) error {
	if j.ResultDropped {
		return fmt.Errorf("%w; %s", ErrResultNotStored, j.state())
	} else if j.Result == nil {
		return fmt.Errorf("postrider: the job %s has no result; %s", j.ID, j.state())
	}
	return decodePayload(j.Result, result)
}

func (j *JobInfo) state() string {
	if j.ErrorCode == "" {
		return "it is " + string(j.Status)
	}
	return fmt.Sprintf("it is %s with the code %s", j.Status, j.ErrorCode)
}

// GetJob returns a job, or ErrJobNotFound.
func (c *Client[Tx]) GetJob(ctx context.Context, tx Tx, id string) (*JobInfo, error) {
	sql := c.statements(ctx, tx)
	jobs := sql.jobsOf(sql.query(sql.selectJobs()+" JOIN @outbox_deliveries AS asked"+
		" ON asked.event_seq = d.event_seq AND asked.route = d.route"+
		" WHERE asked.id = "+sql.cast("uuid")+" AND asked.kind = 'job' ORDER BY d.generation DESC LIMIT 1", sql.jobID(id)))
	if sql.err != nil {
		return nil, sql.err
	} else if len(jobs) == 0 {
		return nil, ErrJobNotFound
	}
	return jobs[0], nil
}

// WaitForJob polls until a job has finished or ctx ends. If the job has finished without completing,
// WaitForJob returns it together with ErrJobFailed, and if its result was dropped, with
// ErrResultNotStored. It reads in transactions of its own, so commit the
// job first; otherwise it returns ErrJobNotFound.
func (c *Client[Tx]) WaitForJob(ctx context.Context, id string) (job *JobInfo, err error) {
	for pause := 10 * time.Millisecond; ; pause = clamp(pause*3/2, 0, 500*time.Millisecond) {
		err = c.InTransaction(ctx, func(tx Tx) (err error) {
			job, err = c.GetJob(ctx, tx, id)
			return err
		})
		switch {
		case err != nil && ctx.Err() != nil: // Each driver reports that in its own way.
			return nil, ctx.Err()
		case err != nil:
			return nil, err
		case job.ResultDropped:
			return job, job.DecodeResult(nil)
		case job.Status == JobCompleted:
			return job, nil
		case job.IsFinished():
			return job, fmt.Errorf("%w; %s", ErrJobFailed, job.state())
		}
		select {
		case <-ctx.Done():
			return nil, ctx.Err()
		case <-time.After(pause):
		}
	}
}

// CancelJob returns false if the job is unknown or has finished. A job that waits never starts. One
// that runs has its context cancelled at its worker's next heartbeat. It is not retried, but it can
// still complete.
func (c *Client[Tx]) CancelJob(ctx context.Context, tx Tx, id string) (bool, error) {
	sql := c.statements(ctx, tx)
	// MySQL assigns from left to right, so status comes last.
	isFound := sql.updateJob(id, isOpen, "finished_at = CASE status WHEN 'pending' THEN "+sql.now()+" END,"+
		" failure_code = CASE status WHEN 'pending' THEN 'cancelled' ELSE failure_code END,"+
		" failure_detail = CASE status WHEN 'pending' THEN '' ELSE failure_detail END,"+
		" cancel_requested_at = coalesce(cancel_requested_at, "+sql.now()+"),"+
		" status = CASE status WHEN 'pending' THEN 'cancelled' ELSE status END")
	return isFound, sql.err
}

// RescheduleJob makes a job due after a delay, or at once if that has passed. It returns false unless the
// job waits.
func (c *Client[Tx]) RescheduleJob(ctx context.Context, tx Tx, id string, delay time.Duration) (bool, error) {
	return c.reschedule(ctx, tx, id, time.Time{}, delay)
}

// RescheduleJobAt is like RescheduleJob, but takes a point in time.
func (c *Client[Tx]) RescheduleJobAt(ctx context.Context, tx Tx, id string, at time.Time) (bool, error) {
	if at.IsZero() {
		return false, invalid("the time must not be zero")
	}
	return c.reschedule(ctx, tx, id, at, 0)
}

func (c *Client[Tx]) reschedule(ctx context.Context, tx Tx, id string, at time.Time, delay time.Duration) (bool, error) {
	sql := c.statements(ctx, tx)
	when, err := dueOf(at, delay)
	sql.fail(err)
	availableAt, timeValue := sql.time(orDefault(when, &due{}))
	isFound := sql.updateJob(id, "status = 'pending'", "available_at = "+availableAt, timeValue)
	return isFound, sql.err
}

// updateJob also finds a job that an operator has retried. That is in a later row, which has another ID.
func (s *statements) updateJob(id, condition, assignments string, args ...any) bool {
	where := " WHERE id = " + s.cast("uuid") + " AND kind = 'job' AND " + condition
	change := func(row string) bool {
		// Through the index of states, InnoDB would lock out other jobs.
		update := "UPDATE @outbox_deliveries" + s.pick("", " FORCE INDEX (PRIMARY)", "")
		return s.changeRow(update+" SET "+assignments, args, "outbox_deliveries", where, row)
	}
	if id = s.jobID(id); change(id) {
		return true
	}
	later := s.query("SELECT "+s.text("d.id")+" FROM @outbox_deliveries AS asked JOIN @outbox_deliveries AS d"+
		" ON d.event_seq = asked.event_seq AND d.route = asked.route AND d.generation > asked.generation"+
		" WHERE asked.id = "+s.cast("uuid")+" ORDER BY d.generation DESC LIMIT 1", id)
	return len(later) > 0 && change(later[0][0])
}

// changeRow returns true if the condition, which has one placeholder, has matched a row of the table.
func (s *statements) changeRow(statement string, args []any, table, where, key string) bool {
	if s.dialect != MySQL {
		return len(s.query(statement+where+" RETURNING 1", append(args, key)...)) > 0 && s.err == nil
	} else if len(s.query("SELECT 1 FROM @"+table+where+" FOR UPDATE", key)) == 0 {
		return false // MySQL would not count a row whose values stay the same.
	}
	s.exec(statement+where, append(args, key)...)
	return s.err == nil
}

func (s *statements) jobID(id string) string {
	if id = strings.ToLower(id); !uuidPattern.MatchString(id) {
		s.fail(invalid("a job's ID is a UUID"))
	}
	return id
}

func integer(text string) int {
	number, _ := strconv.Atoi(text) // NULL is 0.
	return number
}

func rawJSON(text string) json.RawMessage {
	if text == "" {
		return nil
	}
	return json.RawMessage(text)
}
