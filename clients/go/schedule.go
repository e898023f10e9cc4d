package postrider

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"strings"
	"time"
)

const (
	maxScheduleBytes     = 64 << 10
	maxDeclaredSchedules = 1000
)

// Schedule enqueues a job at the times of a cron expression. However many workers there are, each time
// produces one job. docs/jobs/schedules.md has the rules.
type Schedule struct {
	// Name is that of the job by default.
	Name string
	// Cron has five fields, such as "0 3 * * *", or is @hourly, @daily, @weekly, @monthly or @yearly.
	Cron string
	// TimeZone is a name of the tz database, such as "Europe/Berlin". The default is UTC.
	TimeZone string
	// Job has a payload of at most 64 KiB, and no Delay, At, Replace or IdempotencyKey.
	Job NewJob
}

// Schedule declares a schedule, which runs as long as workers declare it. Call it before Work. It
// panics if the schedule is invalid, or if the worker already has one of that name.
func (w *Worker) Schedule(schedule Schedule) {
	row, err := schedule.row()
	for _, other := range w.schedules {
		if err == nil && other.Name == row.Name {
			err = invalid("the worker already has a schedule of this name; set Name")
		}
	}
	if err == nil && len(w.schedules) == maxDeclaredSchedules {
		err = invalid("a worker can declare up to 1000 schedules; use Client.SetSchedule for more")
	}
	if err != nil {
		panic(fmt.Errorf("%w (in the schedule %q)", err, orDefault(schedule.Name, schedule.Job.Name)))
	}
	w.schedules = append(w.schedules, row)
	w.addQueue(row.Queue)
}

// SetSchedule adds a schedule, or changes the one that has its name. It runs until DeleteSchedule.
func (c *Client[Tx]) SetSchedule(ctx context.Context, tx Tx, schedule Schedule) error {
	row, err := schedule.row()
	if err != nil {
		return err
	}
	sql := c.statements(ctx, tx)
	stored, given := sql.pick("s.", "", "s."), func(column string) string {
		return sql.pick("excluded."+column, "VALUES("+column+")", "excluded."+column)
	}
	// MySQL assigns from left to right, so decided_until comes first.
	assignments := "decided_until = CASE WHEN " + stored + "cron = " + given("cron") + " AND " + stored + "time_zone = " +
		given("time_zone") + " THEN " + stored + "decided_until ELSE " + given("decided_until") + " END"
	for _, column := range []string{"cron", "time_zone", "job", "queue", "options", "payload", "next_at"} {
		assignments += ", " + column + " = " + given(column)
	}
	onConflict := "ON CONFLICT (name) DO UPDATE SET "
	if sql.dialect == Postgres {
		sql.exec("SELECT 1" + sql.mayAddWork())
	}
	sql.exec("INSERT INTO @outbox_job_schedules"+sql.pick(" AS s", "", " AS s")+
		" (name, cron, time_zone, job, queue, options, payload, decided_until, next_at)"+
		" VALUES (?, ?, ?, ?, ?, ?, ?, "+sql.now()+", "+sql.now()+") "+
		sql.pick(onConflict, "ON DUPLICATE KEY UPDATE ", onConflict)+assignments+", declared_until = NULL, problem = NULL",
		row.Name, row.Cron, row.TimeZone, row.Job, row.Queue, string(row.Options), row.Payload)
	return sql.err
}

// DeleteSchedule returns false if there is no such schedule. The jobs that it has enqueued stay.
func (c *Client[Tx]) DeleteSchedule(ctx context.Context, tx Tx, name string) (bool, error) {
	sql := c.statements(ctx, tx)
	sql.fail(checkScheduleName(name))
	isFound := sql.changeRow("DELETE FROM @outbox_job_schedules", nil, "outbox_job_schedules", " WHERE name = ?", name)
	return isFound, sql.err
}

// scheduleRow is a schedule in the frame hello, and in the table outbox_job_schedules.
type scheduleRow struct {
	Name     string          `json:"name"`
	Cron     string          `json:"cron"`
	TimeZone string          `json:"time_zone"`
	Job      string          `json:"job"`
	Queue    string          `json:"queue"`
	Payload  string          `json:"payload"`
	Options  json.RawMessage `json:"options"`
}

func (s Schedule) row() (*scheduleRow, error) {
	job, err := s.Job.prepare()
	if err != nil {
		return nil, err
	} else if job.when != nil || job.Replace || job.IdempotencyKey != "" {
		return nil, invalid("the job of a schedule cannot have Delay, At, Replace or IdempotencyKey")
	}
	row := &scheduleRow{Name: orDefault(s.Name, job.Name), Cron: s.Cron, TimeZone: orDefault(s.TimeZone, "UTC"),
		Job: job.Name, Queue: orDefault(job.Queue, "default"), Payload: string(job.event.Body)}
	fields := job.fields()
	fields.Job, fields.Queue, fields.Headers = "", "", job.withJitter(job.Headers)
	if row.Options, err = encodeJSON(fields); len(row.Options) > maxScheduleBytes || len(row.Payload) > maxScheduleBytes {
		return nil, invalid("the payload and the options of a schedule can have at most 64 KiB each")
	}
	for _, err := range []error{err, checkScheduleName(row.Name), checkCron(row.Cron), checkTimeZone(row.TimeZone)} {
		if err != nil {
			return nil, err
		}
	}
	return row, nil
}

func checkScheduleName(name string) error {
	if len(name) > 255 || !jobPattern.MatchString(name) {
		return invalid("a schedule's name must have 1 to 255 letters, digits, _, ., : or -")
	}
	return nil
}

// checkTimeZone leaves the decision to the workers if this machine has no tz database.
func checkTimeZone(name string) error {
	_, err := time.LoadLocation(name)
	if err != nil && checkNames("", name) == nil {
		if source, _ := os.ReadFile("/usr/share/zoneinfo/tzdata.zi"); isFormerTimeZone(string(source), name) {
			return nil
		}
		if _, lacksDatabase := time.LoadLocation("Europe/Berlin"); lacksDatabase != nil {
			return nil
		}
	}
	if err != nil || name == "Local" {
		return invalid(fmt.Sprintf("the TimeZone %q is no name of the tz database, such as Europe/Berlin", clip(name, 64)))
	}
	return nil
}

// isFormerTimeZone looks for a line such as "L Asia/Kolkata Asia/Calcutta" in the text of tzdata.zi.
// Browsers report such names, and Debian 13 has no files for them.
func isFormerTimeZone(source, name string) bool {
	for line := range strings.Lines(source) {
		if strings.HasPrefix(line, "L ") && strings.HasSuffix(line, " "+name+"\n") {
			return true
		}
	}
	return false
}
