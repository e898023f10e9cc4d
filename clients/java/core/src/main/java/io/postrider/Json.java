package io.postrider;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The JSON of headers, options and migrations, so that this library needs nothing but JDBC. */
final class Json {
  private static final int MAX_DEPTH = 1000;
  private static final Pattern LITERAL =
      Pattern.compile("true|false|null|-?(?:0|[1-9]\\d*+)(?:\\.\\d++)?(?:[eE][+-]?\\d++)?");

  private final String text;
  private final Matcher literal;
  private int at;

  private Json(String text) {
    this.text = text;
    this.literal = LITERAL.matcher(text);
  }

  /** Writes maps, collections, strings, numbers and booleans. A map's null values are left out. */
  static String write(Object value) {
    StringBuilder json = new StringBuilder();
    append(json, value);
    return json.toString();
  }

  private static void append(StringBuilder json, Object value) {
    int start = json.length() + 1;
    if (value instanceof Map<?, ?> map) {
      json.append('{');
      map.forEach((name, field) -> {
        if (field != null) {
          append(json.append(json.length() > start ? "," : ""), name);
          append(json.append(':'), field);
        }
      });
      json.append('}');
    } else if (value instanceof Collection<?> items) {
      json.append('[');
      items.forEach(item -> append(json.append(json.length() > start ? "," : ""), item));
      json.append(']');
    } else if (value instanceof String string) {
      appendQuoted(json, string);
    } else {
      json.append(value);
    }
  }

  private static void appendQuoted(StringBuilder json, String string) {
    json.append('"');
    int copied = 0;
    for (int i = 0; i < string.length(); i++) {
      char c = string.charAt(i);
      if (c < ' ' || c == '"' || c == '\\') {
        json.append(string.substring(copied, i)).append(c < ' ' ? "\\u" + HexFormat.of().toHexDigits(c) : "\\" + c);
        copied = i + 1;
      }
    }
    json.append(string.substring(copied)).append('"');
  }

  /** Returns maps, lists and strings. A number or a boolean is returned as its text. */
  static Object read(String text) {
    Json reader = new Json(text);
    Object value = reader.value(0);
    reader.skipSpace();
    reader.require(reader.at == text.length());
    return value;
  }

  /** Returns the fields of a parsed object as strings, and no fields for anything else. */
  static Map<String, String> strings(Object object) {
    Map<String, String> fields = new LinkedHashMap<>();
    if (object instanceof Map<?, ?> map) {
      map.forEach((name, value) -> fields.put((String) name, value instanceof String string ? string : write(value)));
    }
    return fields;
  }

  private Object value(int depth) {
    require(depth < MAX_DEPTH);
    if (take('{')) {
      Map<String, Object> fields = new LinkedHashMap<>();
      for (boolean first = true; !take('}'); first = false) {
        require((first || take(',')) && take('"'));
        String name = restOfString();
        require(take(':'));
        fields.put(name, value(depth + 1));
      }
      return fields;
    } else if (take('[')) {
      List<Object> items = new ArrayList<>();
      while (!take(']')) {
        require(items.isEmpty() || take(','));
        items.add(value(depth + 1));
      }
      return items;
    } else if (take('"')) {
      return restOfString();
    }
    require(literal.region(at, text.length()).lookingAt());
    at = literal.end();
    return literal.group().equals("null") ? null : literal.group();
  }

  private String restOfString() {
    StringBuilder string = new StringBuilder();
    int copied = at;
    for (char c = next(); c != '"'; c = next()) {
      require(c >= ' ');
      if (c == '\\') {
        string.append(text.substring(copied, at - 1)).append(escaped(next()));
        copied = at;
      }
    }
    return string.append(text.substring(copied, at - 1)).toString();
  }

  private char escaped(char kind) {
    if (kind != 'u') {
      int index = "\"\\/bfnrt".indexOf(kind);
      require(index >= 0);
      return "\"\\/\b\f\n\r\t".charAt(index);
    }
    int code = 0;
    for (int i = 0; i < 4; i++) {
      int digit = "0123456789abcdef".indexOf(Character.toLowerCase(next()));
      require(digit >= 0);
      code = 16 * code + digit;
    }
    return (char) code;
  }

  private char next() {
    require(at < text.length());
    return text.charAt(at++);
  }

  private boolean take(char expected) {
    skipSpace();
    boolean isThere = at < text.length() && text.charAt(at) == expected;
    at += isThere ? 1 : 0;
    return isThere;
  }

  private void skipSpace() {
    while (at < text.length() && " \t\r\n".indexOf(text.charAt(at)) >= 0) {
      at++;
    }
  }

  private void require(boolean condition) {
    if (!condition) {
      throw new IllegalArgumentException("The text is not valid JSON at character " + at + ".");
    }
  }
}
