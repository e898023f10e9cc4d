package postrider

import (
	"context"
	"errors"
	"regexp"
	"sort"
	"strconv"
)

const (
	defaultJobPage = 100
	maxJobPage     = 1000
)

var cursorPattern = regexp.MustCompile(`^(\d{1,18}):(.+)$`)

// JobFilter selects jobs for ListJobs. An empty field selects all.
type JobFilter struct {
	Queue string
	// Without a Name, the jobs that drive sagas are left out.
	Name   string
	Status JobStatus
	// Key is the unique key or the serial key.
	Key string
	// Limit is at most 1000. The default is 100.
	Limit int
	// After is the Next of the previous page.
	After string
}

// JobPage is a part of a list of jobs.
type JobPage struct {
	Jobs []*JobInfo
	// Next is empty on the last page.
	Next string
}

// ListJobs returns a page of the jobs that match the filter, newest first. It reads the table until
// the page is full, so a filter that few jobs match is slow, except for the status JobFailed.
func (c *Client[Tx]) ListJobs(ctx context.Context, tx Tx, filter JobFilter) (JobPage, error) {
	sql, limit := c.statements(ctx, tx), orDefault(filter.Limit, defaultJobPage)
	if limit < 1 || limit > maxJobPage {
		return JobPage{}, invalid("Limit must be from 1 to 1000")
	}
	where, args := sql.jobConditions(filter)
	rows := sql.query(sql.selectJobs()+where+" ORDER BY d.event_seq DESC, d.route DESC LIMIT "+strconv.Itoa(limit+1), args...)
	var page JobPage
	if len(rows) > limit {
		rows = rows[:limit]
		page.Next = rows[limit-1][17] + ":" + rows[limit-1][18]
	}
	if page.Jobs = sql.jobsOf(rows); sql.err != nil {
		return JobPage{}, sql.err
	}
	return page, nil
}

func (s *statements) jobConditions(filter JobFilter) (where string, args []any) {
	where = " WHERE d.kind = 'job' AND d.current" + s.pick("", " = 1", " = 1")
	add := func(isGiven bool, condition string, values ...any) {
		if isGiven {
			where, args = where+" AND "+condition, append(args, values...)
		}
	}
	if !isOneOf(filter.Status, "", JobPending, JobDispatched, JobCompleted, JobFailed, JobDiscarded, JobCancelled) {
		s.fail(invalid("Status is not a job's status"))
	}
	add(filter.Name == "", "substr(d.job, 1, 5) <> 'saga.'")
	add(filter.Name != "", "d.job = ?", filter.Name)
	add(filter.Queue != "", "d.queue = ?", filter.Queue)
	add(filter.Status != "", "d.status = '"+string(filter.Status)+"'")
	add(filter.Key != "", "(d.unique_key = ? OR d.serial_key = ?)", filter.Key, filter.Key)
	if cursor := cursorPattern.FindStringSubmatch(filter.After); cursor != nil {
		add(true, "d.event_seq <= "+cursor[1]+" AND (d.event_seq < "+cursor[1]+" OR d.route < ?)", cursor[2])
	} else if filter.After != "" {
		s.fail(invalid("After must be the Next of the previous page"))
	}
	return where, args
}

// firstID is an expression for the ID that the job d got when it was enqueued.
const firstID = "CASE d.generation WHEN 1 THEN d.id ELSE (SELECT g.id FROM @outbox_deliveries AS g" +
	" WHERE g.event_seq = d.event_seq AND g.route = d.route AND g.generation = 1) END"

func (s *statements) selectJobs() string {
	times := s.timeText("e.created_at") + ", " + s.timeText("d.available_at") + ", " +
		s.timeText("d.dispatched_at") + ", " + s.timeText("d.finished_at")
	return "SELECT " + s.text(firstID) + ", d.job, d.queue, d.status, d.attempts, d.failure_code, d.failure_detail," +
		" d.priority, " + times + ", e.payload, r.result, d.percent, d.note, d.generation, d.event_seq, d.route" +
		" FROM @outbox_deliveries AS d LEFT JOIN @outbox_events AS e ON e.seq = d.event_seq" +
		" LEFT JOIN @outbox_job_results AS r ON r.delivery_id = d.id"
}

// jobsOf takes the rows of selectJobs.
func (s *statements) jobsOf(rows [][]string) []*JobInfo {
	jobs, failedByID := make([]*JobInfo, len(rows)), map[string]*JobInfo{}
	var failedIDs []any
	for i, row := range rows {
		isDropped := JobStatus(row[3]) == JobCompleted && isOneOf(row[5], "result_too_large", "result_not_json", "result_not_stored")
		jobs[i] = &JobInfo{row[0], row[1], row[2], JobStatus(row[3]), integer(row[4]), row[5], row[6], integer(row[7]),
			parseTime(row[8]), parseTime(row[9]), parseTime(row[10]), parseTime(row[11]), rawJSON(row[12]), rawJSON(row[13]),
			isDropped, integer(row[14]), row[15], nil}
		if jobs[i].Attempts > 0 || integer(row[16]) > 1 {
			failedByID[row[0]], failedIDs = jobs[i], append(failedIDs, row[0])
		}
	}
	failures := s.failuresOf(failedIDs)
	// MySQL can run out of memory when it sorts long texts.
	sort.SliceStable(failures, func(a, b int) bool { return failures[a][2] < failures[b][2] })
	for _, row := range failures {
		job := failedByID[row[0]]
		job.Errors = append(job.Errors, JobError{integer(row[1]), parseTime(row[2]), row[3], row[4], row[5], row[6], row[7]})
	}
	return jobs
}

// failuresOf finds none without the table or the privilege. PostgreSQL is asked first, because an error
// ends its transaction.
func (s *statements) failuresOf(ids []any) [][]string {
	mayRead := func(table string) string {
		return "has_table_privilege(to_regclass('" + s.tables + table + "'), 'SELECT')"
	}
	if len(ids) == 0 || s.err != nil || (s.dialect == Postgres &&
		len(s.query("SELECT 1 WHERE "+mayRead("outbox_job_failures")+" AND "+mayRead("outbox_job_errors"))) == 0) {
		return nil
	}
	rows := s.query("SELECT "+s.text("g.id")+", f.attempt, "+s.timeText("f.failed_at")+", f.code, f.detail, x.type,"+
		" x.message, x.stack FROM @outbox_deliveries AS g"+
		" JOIN @outbox_deliveries AS d ON d.event_seq = g.event_seq AND d.route = g.route"+
		" JOIN @outbox_job_failures AS f ON f.delivery_id = d.id"+
		" LEFT JOIN @outbox_job_errors AS x ON x.delivery_id = f.delivery_id AND x.dispatch_id = f.dispatch_id"+
		" WHERE g.id IN ("+repeated(s.cast("uuid"), len(ids))+")", ids...)
	if errors.Is(s.err, ErrSchemaOutdated) || isDenied(s.err) {
		s.err = nil
	}
	return rows
}
