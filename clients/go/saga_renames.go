package postrider

import (
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"strconv"
	"strings"
)

// differences compares a stored value with the type that reads it.
type differences struct {
	unknownFields int
	// problem is set if an object lacks fields of its struct and has unknown ones, because a renamed
	// field would come back empty.
	problem error
}

func differencesOf[T any](stored string) (found differences) {
	var value any
	if found.problem = decodeExactly(stored, &value); found.problem == nil {
		found.compare(value, reflect.TypeFor[T]())
	}
	return found
}

// checkForeignValue is for the input, at position 0, and for the results of children. Their writers may add
// fields, so only more unknown ones than at the first reading can come from a rename.
func checkForeignValue[T any](t *sagaTurn, position int, stored string) error {
	found, key, progress := differencesOf[T](stored), strconv.Itoa(position), &t.instance.progress
	if found.unknownFields <= progress.UnknownFields[key] {
		return nil
	} else if count := len(t.order); count > 0 && t.entries[t.order[count-1]].N > position {
		return found.problem
	}
	counts := map[string]int{}
	maps.Copy(counts, progress.UnknownFields)
	counts[key], progress.UnknownFields = found.unknownFields, counts
	return nil
}

func (d *differences) compare(value any, kind reflect.Type) {
	kind = pointee(kind)
	if reflect.PointerTo(kind).Implements(reflect.TypeFor[json.Unmarshaler]()) {
		return
	}
	items, _ := value.([]any)
	object, isObject := value.(map[string]any)
	if isObject && kind.Kind() == reflect.Struct {
		d.compareStruct(object, kind)
	} else if isOneOf(kind.Kind(), reflect.Slice, reflect.Array, reflect.Map) {
		for _, item := range object {
			items = append(items, item)
		}
		for _, item := range items {
			d.compare(item, kind.Elem())
		}
	}
}

func (d *differences) compareStruct(object map[string]any, kind reflect.Type) {
	fields, _ := writtenFields(kind)
	known, missing := map[string]bool{}, ""
	for _, field := range fields {
		// A field with omitempty or omitzero is also absent when nothing has changed.
		isMissing := !strings.Contains(field.Tag.Get("json"), ",omit")
		for name, value := range object {
			if strings.EqualFold(name, field.Name) {
				known[name], isMissing = true, false
				d.compare(value, field.Type)
			}
		}
		if isMissing {
			missing = field.Name
		}
	}
	for name, value := range object {
		if value == nil || known[name] {
			continue
		}
		if d.unknownFields++; missing != "" && d.problem == nil {
			d.problem = invalid(fmt.Sprintf("value: it lacks the field %s of %v, and has unknown ones; "+
				"keep a former name in the field's JSON tag, or add those fields", missing, kind))
		}
	}
}
