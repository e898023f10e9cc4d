package postrider

import (
	"encoding"
	"encoding/json"
	"fmt"
	"reflect"
	"strings"
	"time"
)

var ownCodecs = []reflect.Type{
	reflect.TypeFor[json.Marshaler](), reflect.TypeFor[encoding.TextMarshaler](),
	reflect.TypeFor[json.Unmarshaler](), reflect.TypeFor[encoding.TextUnmarshaler]()}

// checkPayloadType refuses a type whose data encoding/json would drop without an error. An unexported
// field beside exported ones passes, because that is how a Go type keeps its private state.
func checkPayloadType[T any]() error {
	return checkType(reflect.TypeFor[T](), map[reflect.Type]bool{})
}

func checkType(kind reflect.Type, seen map[reflect.Type]bool) error {
	if seen[kind] {
		return nil
	}
	seen[kind] = true
	for _, codec := range ownCodecs {
		if reflect.PointerTo(kind).Implements(codec) {
			return nil
		}
	}
	if isOneOf(kind.Kind(), reflect.Pointer, reflect.Slice, reflect.Array, reflect.Map) {
		return checkType(kind.Elem(), seen)
	} else if kind.Kind() != reflect.Struct {
		return nil
	}
	fields, err := writtenFields(kind)
	for _, field := range fields {
		err = firstError(err, checkType(field.Type, seen))
	}
	return err
}

// isPlainPayload is true if a value of the type is read back as it was written, and needs no
// validation. The checks that a write makes while it encodes the value are then enough.
func isPlainPayload[P any]() bool {
	_, validates := any((*P)(nil)).(validator)
	kind := reflect.TypeFor[P]()
	return !validates && kind.Kind() != reflect.Pointer && isPlainType(kind, map[reflect.Type]bool{})
}

func isPlainType(kind reflect.Type, seen map[reflect.Type]bool) bool {
	if seen[kind] || kind == reflect.TypeFor[time.Time]() {
		return true
	}
	seen[kind] = true
	for _, codec := range ownCodecs {
		if reflect.PointerTo(kind).Implements(codec) {
			return false
		}
	}
	switch kind.Kind() {
	case reflect.Interface:
		return false
	case reflect.Map:
		return isPlainType(kind.Key(), seen) && isPlainType(kind.Elem(), seen)
	case reflect.Pointer, reflect.Slice, reflect.Array:
		return isPlainType(kind.Elem(), seen)
	case reflect.Struct:
		for field := range kind.Fields() {
			if field.Anonymous || field.IsExported() && !isPlainType(field.Type, seen) {
				return false
			}
		}
	}
	return true
}

// writtenFields follows encoding/json through embedded structs: a name belongs to the field that is
// nested least, and among those to the one that has it from a tag. A tie drops them all.
func writtenFields(kind reflect.Type) (written []reflect.StructField, err error) {
	unexported, taken, visited := "", map[string]bool{}, map[reflect.Type]bool{}
	for level := []reflect.Type{kind}; len(level) > 0; {
		var next []reflect.Type
		var tagged, untagged []reflect.StructField
		for _, each := range level {
			visited[each] = true
			for field := range each.Fields() {
				tag := field.Tag.Get("json")
				name, isEmbedded := jsonNameOf(field)
				switch {
				case tag == "-" || field.Name == "_":
				case isEmbedded && name == "":
					if inner := pointee(field.Type); !visited[inner] {
						next = append(next, inner)
					}
				case !isEmbedded && !field.IsExported():
					if unexported = field.Name; tag != "" {
						err = firstError(err, droppedField(kind, unexported, "it is not exported"))
					}
				case name == "":
					untagged = append(untagged, field)
				default:
					field.Name = name
					tagged = append(tagged, field)
				}
			}
		}
		for _, peers := range [][]reflect.StructField{tagged, untagged} {
			claimed := map[string]bool{}
			for _, field := range peers {
				if claimed[field.Name] {
					err = firstError(err, droppedField(kind, field.Name, "two fields have that name"))
				} else if !taken[field.Name] {
					claimed[field.Name], taken[field.Name], written = true, true, append(written, field)
				}
			}
		}
		level = next
	}
	if len(written) == 0 && unexported != "" {
		return nil, droppedField(kind, unexported, "it is not exported")
	}
	return written, err
}

// jsonNameOf returns the name in the field's tag, and whether the field is an embedded struct.
func jsonNameOf(field reflect.StructField) (name string, isEmbedded bool) {
	name, _, _ = strings.Cut(field.Tag.Get("json"), ",")
	return name, field.Anonymous && pointee(field.Type).Kind() == reflect.Struct
}

func pointee(kind reflect.Type) reflect.Type {
	if kind.Kind() == reflect.Pointer {
		return kind.Elem()
	}
	return kind
}

func droppedField(kind reflect.Type, name, reason string) error {
	return invalid(fmt.Sprintf("JSON would drop the field %s of %v, because %s; rename it, or tag it `json:\"-\"`",
		name, kind, reason))
}

// decodePayload is json.Unmarshal, except that it does not round a number in an interface.
func decodePayload(body []byte, target any) error {
	if !json.Valid(body) { // A decoder ignores what follows the first value.
		return json.Unmarshal(body, target)
	}
	return decodeExactly(string(body), target)
}
