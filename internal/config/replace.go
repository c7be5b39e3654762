package config

import "reflect"

// ReplaceStrings replaces each string in a configuration by what replace returns for it. The keys of
// maps stay. root is a pointer to a struct.
func ReplaceStrings(root any, replace func(string) string) {
	replaceStrings(reflect.ValueOf(root), replace)
}

func replaceStrings(v reflect.Value, replace func(string) string) {
	switch v.Kind() {
	case reflect.String:
		v.SetString(replace(v.String()))
	case reflect.Pointer:
		replaceStrings(v.Elem(), replace)
	case reflect.Struct:
		for _, f := range fieldsOf(v.Type()) {
			replaceStrings(v.FieldByIndex(f.index), replace)
		}
	case reflect.Slice:
		for i := range v.Len() {
			replaceStrings(v.Index(i), replace)
		}
	case reflect.Map:
		for _, key := range v.MapKeys() {
			element := reflect.New(v.Type().Elem()).Elem() // one in a map cannot be set
			element.Set(v.MapIndex(key))
			replaceStrings(element, replace)
			v.SetMapIndex(key, element)
		}
	}
}
