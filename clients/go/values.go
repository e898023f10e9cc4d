package postrider

import (
	"bytes"
	"encoding/json"
	"fmt"
	"math"
	"reflect"
	"regexp"
	"strconv"
	"sync"
	"unicode/utf8"
)

// This file keeps the rule of docs/reference/values.md. No message quotes a value.

const maxValueDepth = 1000

var (
	wordPattern        = regexp.MustCompile(`^[a-zA-Z_]\w{0,39}$`)
	longIntegerPattern = regexp.MustCompile(`(^|[^\d."])\d{16}`)
	// typeFacts has a *factsOfType for each reflect.Type that was sent.
	typeFacts sync.Map
)

// encodeValue is encodeJSON for a value of the application, whose name is root. It refuses broken
// strings, and content that encoding/json would drop whole without an error.
func encodeValue(root string, value any) ([]byte, error) {
	if lost := findLoss(reflect.ValueOf(value), 0); lost != nil {
		return nil, invalid(root + lost.path + " " + lost.reason)
	}
	return encodeJSON(value)
}

type loss struct{ path, reason string }

// below returns the loss as its parent sees it. The path of a cycle would be too long to read.
func (l *loss) below(step string) *loss {
	if l.path = step + l.path; len(l.path) > 200 {
		l.path = step + "…"
	}
	return l
}

type factsOfType struct {
	// hasOwnForm is true if the type has MarshalJSON or MarshalText, and pointerHasOwnForm if its pointer has.
	hasOwnForm, pointerHasOwnForm bool
	// hidesContent is true for a struct that has only unexported fields. Those of a Protobuf message are caches.
	hidesContent bool
}

func factsOf(kind reflect.Type) *factsOfType {
	if known, isKnown := typeFacts.Load(kind); isKnown {
		return known.(*factsOfType)
	}
	facts, pointer := &factsOfType{}, reflect.PointerTo(kind)
	for _, marshaler := range ownCodecs[:2] {
		facts.hasOwnForm = facts.hasOwnForm || kind.Kind() != reflect.Interface && kind.Implements(marshaler)
		facts.pointerHasOwnForm = facts.pointerHasOwnForm || pointer.Implements(marshaler)
	}
	isProtobuf := pointer.Implements(reflect.TypeOf((*interface{ ProtoMessage() })(nil)).Elem())
	if kind.Kind() == reflect.Struct && !isProtobuf {
		written, err := writtenFields(kind)
		facts.hidesContent = len(written) == 0 && err != nil
	}
	typeFacts.Store(kind, facts)
	return facts
}

func findLoss(value reflect.Value, depth int) *loss {
	if !value.IsValid() {
		return nil
	} else if depth > maxValueDepth {
		return &loss{reason: "contains itself, or is nested too deeply"}
	}
	facts := factsOf(value.Type())
	if facts.hasOwnForm || facts.pointerHasOwnForm && value.CanAddr() {
		return findFieldBesideEmbeddedForm(value)
	}
	switch value.Kind() {
	case reflect.String:
		if !utf8.ValidString(value.String()) {
			return &loss{reason: "is not valid UTF-8; cut strings between characters, and send bytes as a []byte"}
		}
	case reflect.Float32, reflect.Float64:
		if math.IsNaN(value.Float()) || math.IsInf(value.Float(), 0) {
			return &loss{reason: "is NaN or infinite, which JSON cannot hold"}
		}
	case reflect.Func, reflect.Chan:
		return &loss{reason: "is a " + value.Kind().String() + ", which JSON cannot hold"}
	case reflect.Pointer, reflect.Interface:
		return findLoss(value.Elem(), depth+1)
	case reflect.Slice, reflect.Array:
		for i := 0; i < value.Len() && value.Type().Elem().Kind() != reflect.Uint8; i++ {
			if lost := findLoss(value.Index(i), depth+1); lost != nil {
				return lost.below("[" + strconv.Itoa(i) + "]")
			}
		}
	case reflect.Map:
		return findLossInMap(value, depth)
	case reflect.Struct:
		if !facts.hidesContent || value.IsZero() {
			return findLossInFields(value, depth)
		} else if facts.pointerHasOwnForm {
			return &loss{reason: fmt.Sprintf("is a %v, which only a pointer can write as JSON; pass a pointer", value.Type())}
		}
		return &loss{reason: fmt.Sprintf("is a %v, which would arrive empty; export its fields, or convert it", value.Type())}
	}
	return nil
}

// findFieldBesideEmbeddedForm finds what a struct loses by inheriting the MarshalJSON or MarshalText
// of an embedded type. Reflection cannot tell an inherited method, so it compares what both write.
func findFieldBesideEmbeddedForm(value reflect.Value) *loss {
	value = reflect.Indirect(value)
	if value.Kind() != reflect.Struct || !value.CanInterface() {
		return nil
	}
	embedded, beside := -1, []int(nil)
	for i := 0; i < value.NumField(); i++ {
		field := value.Type().Field(i)
		switch facts := factsOf(field.Type); {
		case !field.IsExported():
		case field.Anonymous && embedded < 0 && (facts.hasOwnForm || facts.pointerHasOwnForm):
			embedded = i
		case field.Tag.Get("json") != "-" && field.Name != "Valid" && !value.Field(i).IsZero():
			beside = append(beside, i)
		}
	}
	if embedded < 0 || beside == nil {
		return nil
	}
	sent, arrived := reflect.New(value.Type()), reflect.New(value.Type())
	sent.Elem().Set(value)
	whole, err := json.Marshal(sent.Interface())
	part, _ := json.Marshal(sent.Elem().Field(embedded).Addr().Interface())
	if err != nil || !bytes.Equal(whole, part) {
		return nil
	}
	if value.Field(embedded).Kind() != reflect.Pointer { // An inherited method would get a nil receiver.
		_ = json.Unmarshal(whole, arrived.Interface()) // The struct's own UnmarshalJSON may derive the fields.
	}
	for _, i := range beside {
		if arrived.Elem().Field(i).IsZero() {
			return &loss{"." + value.Type().Field(i).Name, "would be dropped, because the embedded " +
				value.Type().Field(embedded).Name + " writes the whole struct; give the embedded field a name"}
		}
	}
	return nil
}

func findLossInMap(value reflect.Value, depth int) *loss {
	for entries := value.MapRange(); entries.Next(); {
		lost := findLoss(entries.Key(), depth+1)
		if lost == nil {
			lost = findLoss(entries.Value(), depth+1)
		}
		if lost == nil {
			continue
		} else if key := entries.Key(); key.Kind() == reflect.String && wordPattern.MatchString(key.String()) {
			return lost.below("." + key.String())
		}
		return lost.below("[*]") // A key that is not a word may be data.
	}
	return nil
}

func findLossInFields(value reflect.Value, depth int) *loss {
	for i := 0; i < value.NumField(); i++ {
		field := value.Type().Field(i)
		name, isEmbedded := jsonNameOf(field)
		var lost *loss
		switch {
		case field.Tag.Get("json") == "-" || field.Name == "_":
		case isEmbedded && name == "": // Its fields count as this struct's, so it may be a mutex.
			if inner := reflect.Indirect(value.Field(i)); inner.IsValid() && depth < maxValueDepth {
				lost = findLossInFields(inner, depth+1)
			}
		case isEmbedded || field.IsExported():
			lost = findLoss(value.Field(i), depth+1)
		}
		if lost != nil {
			return lost.below("." + orDefault(name, field.Name))
		}
	}
	return nil
}

// JSONCodec is the default Codec, and has the checks of a job's payload. A codec that encrypts or
// compresses can wrap it.
type JSONCodec[P any] struct{}

// ContentType returns application/json.
func (JSONCodec[P]) ContentType() string { return jsonType }

// Encode reads the JSON back as the receiver will, and returns ErrInvalid unless the payload would arrive.
func (JSONCodec[P]) Encode(payload P) ([]byte, error) { return encodeTyped("payload", payload) }

// Decode ignores unknown fields, and calls the payload's method Validate if it has one. A handler
// that returns its error leaves its job or message to a newer worker, with the code invalid_payload.
func (JSONCodec[P]) Decode(body []byte) (payload P, err error) {
	if err := decodePayload(body, &payload); err != nil {
		return payload, undecodable(err)
	} else if isNullFor[P](body) {
		return payload, unreadable("the payload must not be null")
	} else if err := validate(&payload); err != nil {
		return payload, unreadable(err.Error())
	}
	return payload, nil
}

// encodeTyped validates the copy that it has read back, so that a Validate which converts its value
// runs once on what the receiver gets.
func encodeTyped[P any](root string, value P) ([]byte, error) {
	if any(value) == nil {
		return []byte("null"), nil
	}
	body, err := encodeValue(root, value)
	if err != nil {
		return nil, err
	}
	if arrived, err := readBack(root, value, body); err != nil {
		return nil, err
	} else if err := validate(&arrived); err != nil {
		return nil, &causedError{ErrInvalid, err, "the " + root + " is invalid"}
	}
	return body, nil
}

// readBack decodes the JSON of sent as the receiver will. A type's own methods may round, mask or
// normalize, which a second trip leaves alone. They must not convert on each trip, or read nothing.
func readBack[P any](root string, sent P, body []byte) (arrived P, err error) {
	if err := decodePayload(body, &arrived); err != nil {
		return arrived, &causedError{ErrInvalid, err, "the receiver could not read the " + root + " into its type"}
	}
	second, _ := encodeJSON(arrived)
	if isSameJSON(body, second) {
		return arrived, nil
	}
	var again P
	isStable := decodePayload(second, &again) == nil && reflect.DeepEqual(arrived, again)
	if !isStable || hasVanished(reflect.ValueOf(&sent), reflect.ValueOf(&arrived)) {
		return arrived, invalid(root + " would arrive as another value; give each type with MarshalJSON a matching UnmarshalJSON")
	}
	return arrived, nil
}

// hasVanished is true if a struct that writes its own JSON has arrived without anything that it wrote.
func hasVanished(sent, arrived reflect.Value) bool {
	if !sent.IsValid() || !arrived.IsValid() || !sent.CanInterface() {
		return false
	}
	found := false
	switch sent.Kind() {
	case reflect.Pointer:
		return hasVanished(sent.Elem(), arrived.Elem())
	case reflect.Slice, reflect.Array:
		for i := 0; i < sent.Len() && i < arrived.Len(); i++ {
			found = found || hasVanished(sent.Index(i), arrived.Index(i))
		}
	case reflect.Map:
		for _, key := range sent.MapKeys() {
			found = found || hasVanished(sent.MapIndex(key), arrived.MapIndex(key))
		}
	case reflect.Struct:
		found = factsOf(sent.Type()).pointerHasOwnForm && arrived.IsZero() && !sent.IsZero()
		for i := 0; i < sent.NumField(); i++ {
			found = found || sent.Type().Field(i).Tag.Get("json") != "-" && hasVanished(sent.Field(i), arrived.Field(i))
		}
	}
	return found
}

// isSameJSON ignores the order of fields, because a struct in an interface arrives as a map.
func isSameJSON(a, b []byte) bool {
	var first, second any
	return bytes.Equal(a, b) ||
		decodePayload(a, &first) == nil && decodePayload(b, &second) == nil && reflect.DeepEqual(first, second)
}

// decodeLoosely is json.Unmarshal, except that an interface gets an integer beyond 2^53 as a json.Number.
func decodeLoosely(body []byte, target any) error {
	if !longIntegerPattern.Match(body) {
		return json.Unmarshal(body, target)
	}
	err := decodePayload(body, target)
	narrowNumbers(reflect.ValueOf(target), 0)
	return err
}

// narrowNumbers turns each json.Number in an interface into a float64, unless it is a long integer.
func narrowNumbers(value reflect.Value, depth int) {
	if depth > maxValueDepth || !value.IsValid() || !value.CanInterface() {
		return
	}
	switch value.Kind() {
	case reflect.Interface, reflect.Pointer:
		number, isNumber := value.Interface().(json.Number)
		if float, err := number.Float64(); !isNumber || !value.CanSet() {
			narrowNumbers(value.Elem(), depth+1)
		} else if err == nil && (math.Abs(float) < 1<<53 || bytes.ContainsAny([]byte(number), ".eE")) {
			value.Set(reflect.ValueOf(float))
		}
	case reflect.Slice, reflect.Array:
		for i := 0; i < value.Len(); i++ {
			narrowNumbers(value.Index(i), depth+1)
		}
	case reflect.Struct:
		for _, field := range value.Fields() {
			narrowNumbers(field, depth+1)
		}
	case reflect.Map:
		for _, key := range value.MapKeys() {
			entry := reflect.New(value.Type().Elem()).Elem()
			entry.Set(value.MapIndex(key))
			narrowNumbers(entry, depth+1)
			value.SetMapIndex(key, entry)
		}
	}
}
