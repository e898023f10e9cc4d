package postrider

import (
	"encoding/json"
	"regexp"
	"strings"
)

// This file creates the jobs of subscribers for RunJobs, which has no program to do that.

var keyPlaceholder = regexp.MustCompile(`\{.*?\}`)

// routeEvents creates the jobs for the events after seq, and returns where the next call can go on.
func (s *statements) routeEvents(subscribers []*subscriber, seq int) int {
	if len(subscribers) == 0 {
		return seq
	}
	args := []any{seq}
	for _, each := range subscribers {
		args = append(args, each.Job)
	}
	for _, row := range s.query("SELECT seq, "+s.text("id")+", "+s.timeText("available_at")+", headers, type,"+
		" aggregate_type, aggregate_id FROM @outbox_events AS e WHERE routed_at IS NULL AND seq > ? AND NOT EXISTS"+
		" (SELECT 1 FROM @outbox_deliveries WHERE event_seq = e.seq AND job IN ("+repeated("?", len(subscribers))+"))"+
		" ORDER BY seq", args...) {
		event := &Event{ID: row[1], Type: row[4], Aggregate: Aggregate{row[5], row[6]}}
		s.fail(json.Unmarshal([]byte(orDefault(row[3], "{}")), &event.Headers))
		for _, each := range subscribers {
			if each.takes(event.Type) {
				each.addJob(s, event, &due{at: parseTime(row[2])})
			}
		}
		seq = integer(row[0])
	}
	return seq
}

func (s *subscriber) takes(eventType string) bool {
	for _, pattern := range s.On {
		prefix := strings.TrimSuffix(pattern, "*")
		if pattern == eventType || (prefix != pattern && prefix != eventType && strings.HasPrefix(eventType, prefix)) {
			return true
		}
	}
	return false
}

func (s *subscriber) addJob(sql *statements, event *Event, when *due) {
	job, id, route := s.template, newID(), "subscriber."+aggregateHash(s.Job)
	if s.Ordered {
		job.SerialKey = orDefault(job.SerialKey, route+"/{aggregate_type}/{aggregate_id}")
	}
	job.UniqueKey, job.FairnessKey = keyFor(event, job.UniqueKey), keyFor(event, job.FairnessKey)
	insert := func() bool {
		return sql.insertJobsAs(sql.cast("uuid")+", ?, ?", []any{id, route, s.Job},
			[]preparedJob{{&job, event, when}}, keyFor(event, job.SerialKey))
	}
	if !insert() {
		job.UniqueKey = "" // Without a row, the next call would route the event again.
		insert()
		sql.exec("UPDATE @outbox_deliveries SET status = 'cancelled', failure_code = 'duplicate',"+
			" finished_at = available_at WHERE id = "+sql.cast("uuid"), id)
	}
}

// keyFor fills in a template. An event that lacks one of its parts gets no key.
func keyFor(event *Event, template string) string {
	parts := map[string]string{"{type}": event.Type}
	if event.Aggregate.Type != "" {
		parts["{aggregate_type}"], parts["{aggregate_id}"] = event.Aggregate.Type, event.Aggregate.ID
	}
	for name, value := range event.Headers {
		parts["{header:"+name+"}"] = value
	}
	for _, name := range keyPlaceholder.FindAllString(template, -1) {
		if _, isKnown := parts[name]; !isKnown {
			return ""
		}
	}
	return keyPlaceholder.ReplaceAllStringFunc(template, func(name string) string { return parts[name] })
}
