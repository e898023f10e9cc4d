package postrider

import (
	"encoding/json"
	"fmt"
	"reflect"
	"strings"
)

// checkRenames refuses a stored object that lacks fields of its struct and has unknown ones,
// because a renamed field would come back empty.
func checkRenames[T any](stored string) error {
	var value any
	if err := decodeExactly(stored, &value); err != nil {
		return err
	}
	return findRename(value, reflect.TypeOf((*T)(nil)).Elem())
}

func findRename(value any, kind reflect.Type) (err error) {
	kind = pointee(kind)
	if reflect.PointerTo(kind).Implements(reflect.TypeOf((*json.Unmarshaler)(nil)).Elem()) {
		return nil
	}
	items, _ := value.([]any)
	object, isObject := value.(map[string]any)
	if isObject && kind.Kind() == reflect.Struct {
		return findRenameInStruct(object, kind)
	} else if !isOneOf(kind.Kind(), reflect.Slice, reflect.Array, reflect.Map) {
		return nil
	}
	for _, item := range object {
		items = append(items, item)
	}
	for _, item := range items {
		err = firstError(err, findRename(item, kind.Elem()))
	}
	return err
}

func findRenameInStruct(object map[string]any, kind reflect.Type) (err error) {
	fields, _ := writtenFields(kind)
	known, missing := map[string]bool{}, ""
	for _, field := range fields {
		// A field with omitempty or omitzero is also absent when nothing has changed.
		isMissing := !strings.Contains(field.Tag.Get("json"), ",omit")
		for name, value := range object {
			if strings.EqualFold(name, field.Name) {
				known[name], isMissing, err = true, false, firstError(err, findRename(value, field.Type))
			}
		}
		if isMissing {
			missing = field.Name
		}
	}
	for name, value := range object {
		if missing != "" && value != nil && !known[name] {
			return invalid(fmt.Sprintf("value: it lacks the field %s of %v, and has unknown ones; "+
				"keep a former name in the field's JSON tag, or add those fields", missing, kind))
		}
	}
	return err
}
