package postrider

import (
	"errors"
	"strings"
)

// This file writes jobs on MySQL and SQLite, which have no function for that.

const maxUniqueKeyTries = 10

// selectHolder selects the status "new" for a job that has not begun.
const selectHolder = "SELECT id, CASE WHEN dispatch_id IS NULL AND generation = 1 THEN 'new' ELSE status END" +
	" FROM @outbox_deliveries WHERE " + isOpen + " AND "

func (s *statements) insertEventAndJob(job preparedJob) Enqueued {
	enqueued, jobs := Enqueued{ID: job.event.ID}, []preparedJob{job}
	if job.UniqueKey != "" {
		s.atomically(func() { enqueued = s.insertUnique(job) })
	} else if s.insertJobEvents(jobs); s.err == nil && !s.insertJobs(jobs, job.SerialKey) {
		s.undo("DELETE FROM @outbox_events WHERE id = ?", job.event.ID)
	}
	return enqueued
}

// insertUnique takes the unique key from a job that has begun, and with Replace from any job.
func (s *statements) insertUnique(job preparedJob) Enqueued {
	hash, jobs := aggregateHash(job.Name+" "+job.UniqueKey), []preparedJob{job}
	successorKey, serialKey := orDefault(job.SerialKey, "replace:"+hash), job.SerialKey
	if job.Replace {
		serialKey = successorKey
	}
	// SQLite waits for its write lock only in a transaction that has not read yet.
	s.exec(s.pick("", lockingInsert([]string{hash}), "UPDATE @outbox_deliveries SET unique_key = NULL WHERE 0"))
	for try := 0; try < maxUniqueKeyTries && s.err == nil; try++ {
		for _, holder := range s.lockHolder(job, try == 0) {
			if holder[1] == "new" && !job.Replace {
				if try > 0 {
					s.undo("DELETE FROM @outbox_events WHERE id = ?", job.event.ID)
				}
				return Enqueued{holder[0], true}
			}
			serialKey = successorKey
			s.releaseUniqueKey(holder[0], job.Replace && holder[1] != "dispatched", serialKey)
		}
		if try == 0 {
			s.insertJobEvents(jobs)
		}
		if s.insertJobs(jobs, serialKey) {
			return Enqueued{ID: job.event.ID}
		}
	}
	s.fail(errors.New("postrider: other writers keep taking the unique key; roll back and repeat"))
	return Enqueued{}
}

// lockHolder finds the open job with the unique key. A search in MySQL's snapshot locks no gap, but misses
// newer jobs.
func (s *statements) lockHolder(job preparedJob, inSnapshot bool) [][]string {
	hasKey := "job = ? AND " + s.pick("", "open_unique_key = ?", "unique_key = ?")
	if inSnapshot && s.dialect == MySQL {
		hasKey = "id = (SELECT id FROM @outbox_deliveries WHERE " + hasKey + ")"
	}
	return s.query(selectHolder+hasKey+s.pick("", " FOR UPDATE", ""), job.Name, job.UniqueKey)
}

// releaseUniqueKey cancels a job, or gives it the serial key for which its successor waits.
func (s *statements) releaseUniqueKey(id string, cancels bool, serialKey string) {
	if cancels {
		s.exec("UPDATE @outbox_deliveries SET finished_at = "+s.now()+", failure_code = 'replaced', failure_detail = '',"+
			" status = 'cancelled' WHERE id = ?", id)
		return
	}
	s.exec("UPDATE @outbox_deliveries SET unique_key = NULL WHERE id = ?", id)
	s.exec("UPDATE "+s.pick("", "IGNORE", "OR IGNORE")+" @outbox_deliveries SET serial_key = ?, serial_limit = 1,"+
		" serial_slot = CASE status WHEN 'dispatched' THEN 0 END WHERE id = ? AND serial_key IS NULL", serialKey, id)
}

// insertJobEvents stores the events as routed, because no relay has to route them.
func (s *statements) insertJobEvents(jobs []preparedJob) {
	args := make([]any, 0, 4*len(jobs))
	for _, job := range jobs {
		args = append(args, job.event.ID, job.Name, headersColumn(job.event), string(job.event.Body))
	}
	s.exec("INSERT INTO @outbox_events (id, type, headers, payload, routed_at) VALUES "+
		repeated("(?, ?, ?, ?, "+s.now()+")", len(jobs)), args...)
}

// insertJobs gives all jobs the options of the first. It returns false after an error, and if an open
// job has the unique key.
func (s *statements) insertJobs(jobs []preparedJob, serialKey string) bool {
	return s.insertJobsAs("id, '@enqueue', type", nil, jobs, serialKey)
}

// insertJobsAs also takes the expressions for a job's ID, route and name, and their arguments.
func (s *statements) insertJobsAs(identity string, args []any, jobs []preparedJob, serialKey string) bool {
	job := jobs[0]
	delays, _ := encodeJSON(job.retryDelaysMs())
	var serialLimit, hooks any
	if serialKey != "" {
		serialLimit = orDefault(job.SerialLimit, 1)
	}
	if named := job.hooks(); named != nil {
		encoded, _ := encodeJSON(named)
		hooks = string(encoded)
	}
	onDeath, maxDeaths := string(orDefault(job.OnWorkerDeath, RetryAfterDeath)), job.MaxDeaths
	if job.OnWorkerDeath != FailAfterDeath {
		maxDeaths = orDefault(maxDeaths, 2)
	}
	availableAt, timeValue := s.time(orDefault(job.when, &due{}))
	expiresAt, expiryValue := s.time(job.expiry())
	args = append(args, string(job.onFailed()), job.timeout().Milliseconds(), job.timeoutLimit().Milliseconds(), onDeath,
		maxDeaths, hooks, orDefault(job.Queue, "default"), string(delays), job.Priority, orNull(job.UniqueKey),
		orNull(serialKey), serialLimit, orNull(job.FairnessKey), timeValue, expiryValue)
	for _, each := range jobs {
		args = append(args, each.event.ID)
	}
	hint := ""
	if s.dialect == MySQL && len(jobs) > 1 { // A scan would lock other events.
		hint = " FORCE INDEX (" + s.prefix + "outbox_events_id_key)"
	}
	target := "outbox_deliveries (id, route, job, event_seq, event_id, status, kind, transport, on_failed, timeout_ms," +
		" timeout_limit_ms, on_worker_death, max_deaths, hooks, queue, retry_delays, priority, unique_key," +
		" serial_key, serial_limit, fairness_key, available_at, expires_at" + s.pick(", slot)", ")", ")") +
		" SELECT " + identity + ", seq, id, 'pending', 'job', 'database', " + repeated("?", 13) + ", " +
		availableAt + ", " + expiresAt + s.pick(", 0", "", "") + " FROM @outbox_events" + hint +
		" WHERE id IN (" + repeated(s.cast("uuid"), len(jobs)) + ")"
	if job.UniqueKey != "" {
		return s.insertIfAbsent(target, args...)
	}
	s.exec("INSERT INTO @"+target, args...)
	return s.err == nil
}

// expiry returns nil if the job does not expire.
func (job preparedJob) expiry() *due {
	if job.ExpiresAfter == 0 {
		return nil
	}
	expiry := *orDefault(job.when, &due{})
	if expiry.at.IsZero() {
		expiry.delay += job.ExpiresAfter
	} else if expiry.at = expiry.at.Add(job.ExpiresAfter); expiry.at.UTC().Year() > 9999 {
		return nil
	}
	return &expiry
}

func repeated(item string, count int) string {
	return item + strings.Repeat(", "+item, count-1)
}
