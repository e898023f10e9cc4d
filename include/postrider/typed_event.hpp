#pragma once
/// \file
/// Typed events: a plain struct, described once, written and read as the payload of an event.
///
///     namespace shop {
///     struct OrderPlaced {
///       std::int64_t orderId;
///       std::int64_t totalCents;
///     };
///     POSTRIDER_EVENT(OrderPlaced, "order.placed", orderId, totalCents)
///     }  // namespace shop
///
///     outbox.add(db, *postrider::make_event(shop::OrderPlaced{1, 2500}, {{"order", "1"}}));
///
/// Three macros, each in the namespace of its type, after it, and after what it is made of:
///   - POSTRIDER_EVENT(Type, "name", fields…)  an event; the name is the contract between services,
///     so it does not change with the name of the type;
///   - POSTRIDER_STRUCT(Type, fields…)         an object inside events;
///   - POSTRIDER_ENUM(Type, enumerators…)      an enumeration that is written by name.
///
/// POSTRIDER_AGGREGATE(Type, "order", member) gives each event of the type its aggregate. The
/// member, or a const function of that name, is a string, an integer or a Uuid.
///
/// Every member has to be listed, each once, in any order: what is forgotten would vanish silently.
/// The compiler counts them, by binding the listed names to the members of the type: one that is
/// missing is the error "N names provided for structured binding, while 'Type' decomposes into M
/// elements". Static members are no members in this sense.
///
/// A class with private members has POSTRIDER_CLASS_EVENT(Type, "name", members…) or
/// POSTRIDER_CLASS(Type, members…) inside its body. A member's trailing underscore is not part of
/// its name in the payload. If the class has const members or no default constructor, it is read
/// through a public constructor that takes the members in the order of the list.
///
/// A member may be: std::string; an integer of 8 to 64 bits; float or double; bool; an enum class
/// (by its number, or by name if described); Uuid; Timestamp or another time point of the system
/// clock (RFC 3339, to the microsecond); a described struct; and a std::optional (null when empty),
/// vector, set, unordered_set, or a map or unordered_map with string keys of these. Anything else
/// does not compile: `char` is text or a number, a pointer is somebody else's, a variant has no
/// name.
///
/// Reading ignores unknown members, and takes null for an empty container. A missing member keeps
/// its default. A number, bool or enum has one only if it has an initializer, which may be `= 0`.
/// An empty string, a nil Uuid and a time of zero are no defaults. A member without a default is
/// required unless it is a std::optional. No default is used if the payload has only unknown
/// members, or spells the name differently, such as order_id for orderId.
///
/// A payload that lacks members and has unknown ones may predate a rename. That stops a saga,
/// and is logged once for a job or a message. After the type's own macro,
/// POSTRIDER_RENAMED(Type, {"member", "former name"}…) lets members be read by former names too.
///
/// Never put secrets or personal data into an event: it is copied to every receiver, kept, and
/// shown to operators. `FieldDenyList` in postrider/codec.hpp refuses fields by name.

#include <array>
#include <atomic>
#include <concepts>
#include <cstdint>
#include <functional>
#include <limits>
#include <map>
#include <memory>
#include <new>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <tuple>
#include <type_traits>
#include <typeinfo>
#include <unordered_map>
#include <unordered_set>
#include <utility>
#include <variant>
#include <vector>

#include <postrider/clock.hpp>
#include <postrider/codec.hpp>
#include <postrider/event.hpp>
#include <postrider/field_value.hpp>
#include <postrider/result.hpp>

namespace postrider {

/// A payload or a result that is JSON already, for example from another JSON library.
struct JsonText {
  std::string text = "{}";
};

/// A listed member.
template <class Type, class Member>
struct TypedField {
  std::string_view name;
  Member Type::*member;
};

template <class Enum>
struct NamedEnumerator {
  std::string_view name;
  Enum value;
};

template <class... Fields>
constexpr auto typed_fields(std::nullptr_t, Fields... fields) {
  return std::make_tuple(fields...);
}

/// Described by POSTRIDER_EVENT or POSTRIDER_STRUCT.
template <class T>
concept DescribedStruct = requires {
  postrider_fields(static_cast<const T*>(nullptr));
};
/// Described by POSTRIDER_ENUM.
template <class T>
concept DescribedEnum = requires {
  postrider_enumerators(static_cast<const T*>(nullptr));
};
/// Described by POSTRIDER_EVENT.
template <class T>
concept IntegrationEvent = DescribedStruct<T> && requires {
  postrider_event_name(static_cast<const T*>(nullptr));
};

/// Whether a member may have this type. Closed: only the specialisations below are true.
template <class T>
struct FieldType
    : std::bool_constant<std::same_as<T, std::string> || std::same_as<T, bool> ||
                         std::same_as<T, float> || std::same_as<T, double> ||
                         std::same_as<T, Uuid> || DescribedStruct<T> || DescribedEnum<T>> {};
template <std::integral T>
requires(!std::same_as<T, char> && !std::same_as<T, wchar_t> && !std::same_as<T, char8_t> &&
         !std::same_as<T, char16_t> && !std::same_as<T, char32_t> && sizeof(T) <= 8 &&
         !std::is_const_v<T> && !std::is_volatile_v<T>) struct FieldType<T> : std::true_type {
};
template <class T>
requires(std::is_enum_v<T> && !DescribedEnum<T>)
    // Without `class` an enumeration may have no fixed width, and a number from outside no meaning.
    struct FieldType<T> : std::bool_constant<!std::is_convertible_v<T, std::underlying_type_t<T>> &&
                                             FieldType<std::underlying_type_t<T>>::value> {
};
template <class Duration>
struct FieldType<std::chrono::sys_time<Duration>> : std::is_integral<typename Duration::rep> {};
template <class T>
struct FieldType<std::vector<T>> : FieldType<T> {};
template <class T, class... Rest>
struct FieldType<std::set<T, Rest...>> : FieldType<T> {};
template <class T, class... Rest>
struct FieldType<std::unordered_set<T, Rest...>> : FieldType<T> {};
template <class T, class... Rest>
struct FieldType<std::map<std::string, T, Rest...>> : FieldType<T> {};
template <class T, class... Rest>
struct FieldType<std::unordered_map<std::string, T, Rest...>> : FieldType<T> {};
template <class T>
struct FieldType<std::optional<T>> : FieldType<T> {};
/// Two kinds of nothing would look the same.
template <class T>
struct FieldType<std::optional<std::optional<T>>> : std::false_type {};

template <class T>
inline constexpr bool is_field_type = FieldType<T>::value;

/// Not empty, at most 255 bytes, printable ASCII without spaces.
[[nodiscard]] constexpr bool is_event_name(std::string_view name) {
  if (name.empty() || name.size() > 255) return false;
  for (const char c : name) {
    if (c <= ' ' || c > '~') return false;
  }
  return true;
}

/// The error of a value inside a field: paths grow from the inside to "lines[2].price".
[[nodiscard]] Error in_field(std::string_view name, Error error);
[[nodiscard]] Error in_item(std::size_t index, Error error);
/// `problem` continues the path: "holds a number".
[[nodiscard]] Error field_error(std::string_view problem);

/// Begins the path of an error that is about the event as a whole.
[[nodiscard]] Error in_event(Error error);

[[nodiscard]] FieldValue to_field(Timestamp time);
[[nodiscard]] Result<Timestamp> timestamp_from(const FieldValue& value);
[[nodiscard]] Result<std::int64_t> signed_from(const FieldValue& value, std::int64_t least,
                                               std::int64_t most);
[[nodiscard]] Result<std::uint64_t> unsigned_from(const FieldValue& value, std::uint64_t most);
[[nodiscard]] Result<double> number_from(const FieldValue& value, double most);
[[nodiscard]] Result<bool> boolean_from(const FieldValue& value);
[[nodiscard]] Result<std::string> text_from(const FieldValue& value);
[[nodiscard]] Result<const FieldItems*> items_from(const FieldValue& value);
[[nodiscard]] Result<const FieldMembers*> members_from(const FieldValue& value);
/// Null when there is none.
[[nodiscard]] const FieldValue* find_member(const FieldMembers& members, std::string_view name);
[[nodiscard]] Result<Uuid> uuid_from(const FieldValue& value);
/// Sorts the items or members that came from an unordered container, so that equal values have
/// equal payloads. Idempotency keys and receipts depend on that.
void sort_content(FieldValue& container);
/// Whether `members`, which lack `name`, were written for a struct with the members `known`.
[[nodiscard]] bool was_left_out(std::string_view name, const FieldMembers& members,
                                std::span<const std::string_view> known);
/// Whether one of `members` is not `known` and not null. A saga's turn counts such members.
[[nodiscard]] bool has_unknown_value(const FieldMembers& members,
                                     std::span<const std::string_view> known);

struct RenamedMember {
  std::string_view name;
  std::string_view former_name;
};

/// POSTRIDER_RENAMED adds an overload for its type.
constexpr std::span<const RenamedMember> postrider_renamed(const void* /*type*/) {
  return {};
}

template <class T>
constexpr bool has_valid_renames(const T* type) {
  const auto has = [type](std::string_view name) {
    return std::apply([name](const auto&... field) { return ((field.name == name) || ...); },
                      postrider_fields(type));
  };
  for (const auto& each : postrider_renamed(type)) {
    if (!has(each.name) || has(each.former_name)) return false;
  }
  return true;
}

/// The compiler finds that overload only in the namespace of `T`. A macro in another namespace
/// stores its names here, before `main` begins.
template <class T>
inline std::span<const RenamedMember> renames_declared_elsewhere;

template <class T>
inline constexpr auto renames_declared_beside = postrider_renamed(static_cast<const T*>(nullptr));

template <class T, class Declaration>
bool store_renames() {
  static constexpr auto renames = Declaration::renames();
  renames_declared_elsewhere<T> = renames;
  return true;
}

template <class T, class Declaration>
inline const bool are_renames_known =
    !renames_declared_beside<T>.empty() || store_renames<T, Declaration>();

template <class T>
std::span<const RenamedMember> renames_of() {
  if (renames_declared_beside<T>.empty()) return renames_declared_elsewhere<T>;
  return renames_declared_beside<T>;
}

/// Returns null in a program without RTTI.
template <class T>
const std::type_info* type_info_of() {
#ifdef __cpp_rtti
  return &typeid(T);
#else
  return nullptr;
#endif
}

/// While it lives, it says what this thread does with an object that lacks members of its struct
/// and has unknown ones. Without one, that is ignored. It is for Postrider's headers only.
class RenameCheck {
 public:
  enum class Rule : std::uint8_t { warn, refuse_unless_optional, refuse };
  struct Missing {
    std::string_view name;
    bool is_optional;
  };

  explicit RenameCheck(Rule rule);
  ~RenameCheck();
  RenameCheck(const RenameCheck&) = delete;
  RenameCheck& operator=(const RenameCheck&) = delete;

  [[nodiscard]] static Result<void> report(const std::type_info* type,
                                           std::span<const Missing> missing,
                                           std::atomic<bool>& has_warned);

 private:
  std::optional<Rule> outer_;
};

/// One specialisation for each kind of type: `write` makes a value, `read` takes one apart.
template <class T>
struct FieldCodec {
  static_assert(is_field_type<T>,
                "POSTRIDER: an event cannot hold this type; see postrider/typed_event.hpp");

  static Result<FieldValue> write(const T& value) {
    if constexpr (std::same_as<T, Uuid>) {
      return FieldValue{value.to_string()};
    } else if constexpr (std::same_as<T, bool> || std::same_as<T, std::string>) {
      return FieldValue{value};
    } else if constexpr (std::floating_point<T>) {
      return FieldValue{FieldNumber{static_cast<double>(value), std::same_as<T, float>}};
    } else if constexpr (std::signed_integral<T>) {
      return FieldValue{static_cast<std::int64_t>(value)};
    } else {
      return FieldValue{static_cast<std::uint64_t>(value)};
    }
  }

  static Result<T> read(const FieldValue& value) {
    if constexpr (std::same_as<T, Uuid>) {
      return uuid_from(value);
    } else if constexpr (std::same_as<T, bool>) {
      return boolean_from(value);
    } else if constexpr (std::same_as<T, std::string>) {
      return text_from(value);
    } else if constexpr (std::floating_point<T>) {
      return narrow(number_from(value, static_cast<double>(std::numeric_limits<T>::max())));
    } else if constexpr (std::signed_integral<T>) {
      return narrow(
          signed_from(value, std::numeric_limits<T>::min(), std::numeric_limits<T>::max()));
    } else {
      return narrow(unsigned_from(value, std::numeric_limits<T>::max()));
    }
  }

 private:
  template <class Wide>
  static Result<T> narrow(Result<Wide> wide) {
    if (!wide) return std::move(wide).error();
    return static_cast<T>(*wide);
  }
};

template <class T>
struct FieldCodec<std::optional<T>> {
  static Result<FieldValue> write(const std::optional<T>& value) {
    if (!value) return FieldValue{};
    return FieldCodec<T>::write(*value);
  }
  static Result<std::optional<T>> read(const FieldValue& value) {
    if (std::holds_alternative<std::monostate>(value.content)) return std::optional<T>();
    auto read = FieldCodec<T>::read(value);
    if (!read) return std::move(read).error();
    return std::optional<T>(std::move(read).value());
  }
};

template <class Duration>
struct FieldCodec<std::chrono::sys_time<Duration>> {
  using Time = std::chrono::sys_time<Duration>;

  static Result<FieldValue> write(Time time) {
    return to_field(std::chrono::floor<Timestamp::duration>(time));
  }
  static Result<Time> read(const FieldValue& value) {
    const auto time = timestamp_from(value);
    if (!time) return time.error();
    using Seconds = std::chrono::duration<double>;
    if (std::chrono::abs(Seconds(time->time_since_epoch())) >= Seconds(Duration::max()))
      return field_error("is out of the range of its type. Use postrider::Timestamp.");
    return std::chrono::floor<Duration>(*time);
  }
};

template <class List>
struct ListCodec {
  using Item = typename List::value_type;

  static Result<FieldValue> write(const List& list) {
    FieldItems items;
    for (const auto& each : list) {
      auto item = FieldCodec<Item>::write(each);
      if (!item) return in_item(items.size(), std::move(item).error());
      items.push_back(std::move(item).value());
    }
    FieldValue written{std::move(items)};
    if constexpr (requires { typename List::hasher; }) sort_content(written);
    return written;
  }
  static Result<List> read(const FieldValue& value) {
    List list;
    if (std::holds_alternative<std::monostate>(value.content)) return list;
    const auto items = items_from(value);
    if (!items) return items.error();
    for (std::size_t i = 0; i < items.value()->size(); ++i) {
      auto item = FieldCodec<Item>::read((*items.value())[i]);
      if (!item) return in_item(i, std::move(item).error());
      if constexpr (requires { typename List::key_type; }) {
        list.insert(std::move(item).value());
      } else {
        list.push_back(std::move(item).value());
      }
    }
    return list;
  }
};

template <class Map>
struct MapCodec {
  using Mapped = typename Map::mapped_type;

  static Result<FieldValue> write(const Map& map) {
    FieldMembers members;
    for (const auto& [name, each] : map) {
      auto member = FieldCodec<Mapped>::write(each);
      if (!member) return in_field(name, std::move(member).error());
      members.push_back({name, std::move(member).value()});
    }
    FieldValue written{std::move(members)};
    if constexpr (requires { typename Map::hasher; }) sort_content(written);
    return written;
  }
  static Result<Map> read(const FieldValue& value) {
    Map map;
    if (std::holds_alternative<std::monostate>(value.content)) return map;
    const auto members = members_from(value);
    if (!members) return members.error();
    for (const auto& [name, each] : *members.value()) {
      auto member = FieldCodec<Mapped>::read(each);
      if (!member) return in_field(name, std::move(member).error());
      map.emplace(name, std::move(member).value());
    }
    return map;
  }
};

template <class T>
struct FieldCodec<std::vector<T>> : ListCodec<std::vector<T>> {};
template <class... T>
struct FieldCodec<std::set<T...>> : ListCodec<std::set<T...>> {};
template <class... T>
struct FieldCodec<std::unordered_set<T...>> : ListCodec<std::unordered_set<T...>> {};
template <class... T>
struct FieldCodec<std::map<std::string, T...>> : MapCodec<std::map<std::string, T...>> {};
template <class... T>
struct FieldCodec<std::unordered_map<std::string, T...>>
    : MapCodec<std::unordered_map<std::string, T...>> {};

template <class T>
requires(std::is_enum_v<T> && !DescribedEnum<T>) struct FieldCodec<T> {
  static_assert(
      is_field_type<T>,
      "POSTRIDER: an enumeration must be an enum class or be described by POSTRIDER_ENUM");
  using Number = std::underlying_type_t<T>;

  static Result<FieldValue> write(T value) {
    return FieldCodec<Number>::write(static_cast<Number>(value));
  }
  static Result<T> read(const FieldValue& value) {
    const auto number = FieldCodec<Number>::read(value);
    if (!number) return number.error();
    return static_cast<T>(*number);
  }
};

template <DescribedEnum T>
struct FieldCodec<T> {
  static Result<FieldValue> write(T value) {
    for (const auto& each : postrider_enumerators(static_cast<const T*>(nullptr))) {
      if (each.value == value) return FieldValue{std::string(each.name)};
    }
    return field_error("holds a number that has no name. List it in POSTRIDER_ENUM.");
  }
  static Result<T> read(const FieldValue& value) {
    const auto text = text_from(value);
    if (!text) return text.error();
    for (const auto& each : postrider_enumerators(static_cast<const T*>(nullptr))) {
      if (each.name == *text) return each.value;
    }
    return field_error("holds a name that POSTRIDER_ENUM does not list. Update the receiver.");
  }
};

template <class T>
inline constexpr bool is_field_container =
    std::is_base_of_v<ListCodec<T>, FieldCodec<T>> || std::is_base_of_v<MapCodec<T>, FieldCodec<T>>;

/// Fills `storage` with `filler` and calls `construct` on it, out of the optimizer's sight.
[[nodiscard]] void* construct_over(std::span<unsigned char> storage, unsigned char filler,
                                   void* (*construct)(void*));
[[nodiscard]] bool is_filled_with(const void* bytes, std::size_t size, unsigned char filler);

/// Whether a member of an object that was constructed over `filler` can stand for a missing one.
template <class T>
bool is_usable_default(const T& value, [[maybe_unused]] unsigned char filler) {
  if constexpr (DescribedStruct<T>) {
    return std::apply(
        [&](const auto&... field) {
          return (is_usable_default(value.*field.member, filler) && ...);
        },
        postrider_fields(&value));
  } else if constexpr (std::is_scalar_v<T>) {
    return !is_filled_with(&value, sizeof(T), filler);
  } else if constexpr (std::same_as<T, std::string> || std::same_as<T, Uuid> ||
                       requires { typename T::clock; }) {
    return value != T();
  } else {
    return is_field_container<T> || std::convertible_to<std::nullopt_t, T>;
  }
}

/// C++20 cannot ask whether a member has an initializer, so this looks at what the constructor
/// writes. It tries two fillers, because a default may equal one of them.
template <class T, class Member>
bool member_has_default(Member T::*member) {
  for (const auto filler : std::array<unsigned char, 2>{0xA5, 0x5A}) {
    alignas(T) std::array<unsigned char, sizeof(T)> storage{};
    auto* const probe = static_cast<T*>(
        construct_over(storage, filler, [](void* place) -> void* { return ::new (place) T; }));
    const bool is_usable = is_usable_default(probe->*member, filler);
    probe->~T();
    if (is_usable) return true;
  }
  return false;
}

/// Whether a described type is read by assigning its members, and not through a constructor.
template <class T, class... Members>
constexpr bool is_read_by_assignment(const std::tuple<TypedField<T, Members>...>& /*fields*/) {
  return std::default_initializable<T> && (std::is_move_assignable_v<Members> && ...);
}

template <class T, class... Members>
constexpr bool can_be_rebuilt(const std::tuple<TypedField<T, Members>...>& fields) {
  return is_read_by_assignment<T>(fields) ||
         std::is_constructible_v<T, std::remove_const_t<Members>...>;
}

constexpr std::string_view without_trailing_underscore(std::string_view name) {
  return name.substr(0, name.size() - (name.ends_with('_') ? 1 : 0));
}

template <DescribedStruct T>
struct FieldCodec<T> {
  static Result<FieldValue> write(const T& object) {
    FieldMembers members;
    std::optional<Error> failure;
    const auto add = [&](const auto& field) {
      auto member = codec_of(field).write(object.*field.member);
      if (!member) {
        failure = in_field(field.name, std::move(member).error());
        return false;
      }
      members.push_back({std::string(field.name), std::move(member).value()});
      return true;
    };
    for_each_field(add);
    if (failure) return *std::move(failure);
    return FieldValue{std::move(members)};
  }

  static Result<T> read(const FieldValue& value) {
    const auto members = members_from(value);
    if (!members) return members.error();
    auto object = rebuild(*members.value());
    if (!object) return object;
    if (auto checked = check_names(*members.value()); !checked) return std::move(checked).error();
    return object;
  }

 private:
  static Result<T> rebuild(const FieldMembers& members) {
    if constexpr (is_read_by_assignment<T>(postrider_fields(static_cast<const T*>(nullptr)))) {
      return assign(members);
    } else {
      return std::apply(
          [&](const auto&... field) { return construct(read_member(members, field)...); },
          postrider_fields(static_cast<const T*>(nullptr)));
    }
  }

  static Result<void> check_names(const FieldMembers& members) {
    std::vector<RenameCheck::Missing> missing;
    for_each_field([&]<class Member>(const TypedField<T, Member>& field) {
      if (find(members, field.name) == nullptr)
        missing.push_back({field.name, std::convertible_to<std::nullopt_t, Member>});
      return true;
    });
    using Fields = decltype(postrider_fields(static_cast<const T*>(nullptr)));
    if (missing.empty() && members.size() <= std::tuple_size_v<Fields>) return {};
    if (!has_unknown_value(members, known_names())) return {};
    static std::atomic<bool> has_warned = false;
    return RenameCheck::report(type_info_of<T>(), missing, has_warned);
  }

  static Result<T> assign(const FieldMembers& members) {
    T object{};
    std::optional<Error> failure;
    for_each_field([&](const auto& field) {
      if (is_left_out(members, field.name) && member_has_default(field.member)) return true;
      auto member = read_member(members, field);
      if (member) {
        object.*field.member = std::move(member).value();
      } else {
        failure = std::move(member).error();
      }
      return !failure;
    });
    if (failure) return *std::move(failure);
    return object;
  }

  template <class... Members>
  static Result<T> construct(Result<Members>... members) {
    for (const Error* failure : {(members ? nullptr : &members.error())...}) {
      if (failure != nullptr) return *failure;
    }
    return T(std::move(members).value()...);
  }

  template <class Member, class Value = std::remove_const_t<Member>>
  static Result<Value> read_member(const FieldMembers& members,
                                   const TypedField<T, Member>& field) {
    if (const auto* const found = find(members, field.name)) {
      auto member = FieldCodec<Value>::read(*found);
      if (!member) return in_field(field.name, std::move(member).error());
      return member;
    }
    if (!is_field_container<Value> || is_left_out(members, field.name)) {
      if (auto empty = FieldCodec<Value>::read({})) return empty;
    }
    return in_field(field.name, field_error("is missing. Send it, or make it optional."));
  }

  static bool is_left_out(const FieldMembers& members, std::string_view name) {
    return find(members, name) == nullptr && was_left_out(name, members, known_names());
  }

  static const FieldValue* find(const FieldMembers& members, std::string_view name) {
    const auto* found = find_member(members, name);
    for (const auto& each : renames_of<T>()) {
      if (found == nullptr && each.name == name) found = find_member(members, each.former_name);
    }
    return found;
  }

  static std::vector<std::string_view> known_names() {
    std::vector<std::string_view> known;
    std::apply([&](const auto&... field) { (known.push_back(field.name), ...); },
               postrider_fields(static_cast<const T*>(nullptr)));
    for (const auto& each : renames_of<T>())
      known.push_back(each.former_name);
    return known;
  }

  template <class Member>
  static FieldCodec<std::remove_const_t<Member>> codec_of(const TypedField<T, Member>&) {
    return {};
  }
  /// Until `visit` says false.
  template <class Visit>
  static void for_each_field(Visit visit) {
    std::apply([&](const auto&... field) { static_cast<void>((visit(field) && ...)); },
               postrider_fields(static_cast<const T*>(nullptr)));
  }
};

/// "order.placed"
template <IntegrationEvent T>
[[nodiscard]] constexpr std::string_view event_name() {
  return postrider_event_name(static_cast<const T*>(nullptr));
}

/// A `std::variant` of events. A subscriber that takes one gets all of their types.
template <class T>
struct EventTypes : std::false_type {};
template <IntegrationEvent... T>
struct EventTypes<std::variant<T...>> : std::true_type {
  [[nodiscard]] static std::vector<std::string> names() {
    return {std::string(event_name<T>())...};
  }
};
template <class T>
concept EventVariant = EventTypes<T>::value;

/// Returns the id of an aggregate for POSTRIDER_AGGREGATE.
template <class Id>
[[nodiscard]] std::string aggregate_id_of(const Id& id) {
  if constexpr (std::same_as<Id, Uuid>) {
    return id.to_string();
  } else if constexpr (std::integral<Id>) {
    return std::to_string(id);
  } else {
    static_assert(std::convertible_to<Id, std::string_view>,
                  "POSTRIDER: the id of an aggregate is a string, an integer or a Uuid.");
    return std::string(std::string_view(id));
  }
}

/// What a job can have as its payload or its result.
template <class T>
concept JobPayload = DescribedStruct<T> || std::same_as<T, JsonText>;

/// Errors: `invalid_argument` with the path of what cannot be written.
template <class T>
[[nodiscard]] Result<std::string> encode_payload(const T& value,
                                                 const Codec& codec = json_codec()) {
  if constexpr (std::same_as<T, JsonText>) {
    if (const auto parsed = json_codec().decode(value.text); !parsed) return parsed.error();
    return value.text;
  } else {
    const auto fields = FieldCodec<T>::write(value);
    if (!fields) return in_event(fields.error());
    auto payload = codec.encode(*fields);
    if (!payload) return in_event(std::move(payload).error());
    return payload;
  }
}

/// Errors: `invalid_argument` with the path of what does not fit; those of the codec.
template <class T>
[[nodiscard]] Result<T> decode_payload(std::string_view payload,
                                       const Codec& codec = json_codec()) {
  if constexpr (std::same_as<T, JsonText>) {
    return JsonText{std::string(payload)};
  } else {
    const auto fields = codec.decode(payload);
    if (!fields) return fields.error();
    auto value = FieldCodec<T>::read(*fields);
    if (!value) return in_event(std::move(value).error());
    return value;
  }
}

/// The same for the payload of a job or a message.
template <class T>
[[nodiscard]] Result<T> decode_handled_payload(std::string_view payload,
                                               const Codec& codec = json_codec()) {
  const RenameCheck check(RenameCheck::Rule::warn);
  return decode_payload<T>(payload, codec);
}

/// The event to give to an outbox. Without `aggregate`, it has that of POSTRIDER_AGGREGATE.
///
/// Errors: `invalid_argument` with the path of what cannot be written; nothing has been sent to the
/// database then, and its transaction goes on.
template <IntegrationEvent T>
[[nodiscard]] Result<NewEvent> make_event(const T& value,
                                          std::optional<Aggregate> aggregate = std::nullopt,
                                          const Codec& codec = json_codec()) {
  auto payload = encode_payload(value, codec);
  if (!payload) return std::move(payload).error();
  NewEvent event;
  event.aggregate = std::move(aggregate);
  if constexpr (requires { postrider_aggregate(std::addressof(value)); }) {
    if (!event.aggregate) event.aggregate = postrider_aggregate(std::addressof(value));
  }
  event.type = event_name<T>();
  event.payload = std::move(payload).value();
  event.content_type = codec.content_type();
  return event;
}

/// The error for an event of another type than the one asked for.
[[nodiscard]] Error wrong_event_type(std::string_view wanted, std::string_view given);

/// The way back, from what a message says its type is, and its payload. Errors: `invalid_argument`
/// for another type, with both names, and with the path of what does not fit; those of the codec.
template <IntegrationEvent T>
[[nodiscard]] Result<T> decode_event(std::string_view type, std::string_view payload,
                                     const Codec& codec = json_codec()) {
  if (type != event_name<T>()) return wrong_event_type(event_name<T>(), type);
  return decode_handled_payload<T>(payload, codec);
}

/// The same for the first alternative that has this type.
template <EventVariant Variant, std::size_t Index = 0>
[[nodiscard]] Result<Variant> decode_event(std::string_view type, std::string_view payload,
                                           const Codec& codec = json_codec()) {
  using T = std::variant_alternative_t<Index, Variant>;
  if constexpr (Index + 1 < std::variant_size_v<Variant>) {
    if (type != event_name<T>()) return decode_event<Variant, Index + 1>(type, payload, codec);
  }
  auto value = decode_event<T>(type, payload, codec);
  if (!value) return std::move(value).error();
  return Variant(std::in_place_index<Index>, std::move(value).value());
}

}  // namespace postrider

// One expansion for each argument, up to about 80 of them. Source: C++20's __VA_OPT__ lets a macro
// stop by itself; each level of POSTRIDER_EXPAND rescans four times.
#define POSTRIDER_PARENTHESES ()
#define POSTRIDER_EXPAND(...) \
  POSTRIDER_EXPAND3(POSTRIDER_EXPAND3(POSTRIDER_EXPAND3(POSTRIDER_EXPAND3(__VA_ARGS__))))
#define POSTRIDER_EXPAND3(...) \
  POSTRIDER_EXPAND2(POSTRIDER_EXPAND2(POSTRIDER_EXPAND2(POSTRIDER_EXPAND2(__VA_ARGS__))))
#define POSTRIDER_EXPAND2(...) \
  POSTRIDER_EXPAND1(POSTRIDER_EXPAND1(POSTRIDER_EXPAND1(POSTRIDER_EXPAND1(__VA_ARGS__))))
#define POSTRIDER_EXPAND1(...) __VA_ARGS__
#define POSTRIDER_EACH(macro, type, ...) \
  __VA_OPT__(POSTRIDER_EXPAND(POSTRIDER_EACH_STEP(macro, type, __VA_ARGS__)))
#define POSTRIDER_EACH_STEP(macro, type, first, ...) \
  macro(type, first)                                 \
      __VA_OPT__(POSTRIDER_EACH_AGAIN POSTRIDER_PARENTHESES(macro, type, __VA_ARGS__))
#define POSTRIDER_EACH_AGAIN() POSTRIDER_EACH_STEP

#define POSTRIDER_CHECK_FIELD(Type, field)                                                     \
  static_assert(::postrider::is_field_type<decltype(Type::field)>,                             \
                "POSTRIDER: " #Type "::" #field                                                \
                " has a type that an event cannot hold. Use std::string, an integer, double, " \
                "bool, Timestamp, Uuid, an optional, vector, set or map with string keys, an " \
                "enum class, or a struct described by POSTRIDER_STRUCT.");
#define POSTRIDER_FIELD(Type, field)                       \
  , ::postrider::TypedField<Type, decltype(Type::field)> { \
#field, &Type::field                                   \
  }
#define POSTRIDER_ENUMERATOR(Type, enumerator) \
  ::postrider::NamedEnumerator<Type>{#enumerator, Type::enumerator},

#define POSTRIDER_STRUCT(Type, ...)                                                               \
  static_assert(::std::default_initializable<Type>,                                               \
                "POSTRIDER: " #Type                                                               \
                " needs a default constructor, to be filled when it is read.");                   \
  static_assert(__VA_OPT__(true ||)::std::is_empty_v<Type>,                                       \
                "POSTRIDER: no member of " #Type " is listed. List all of them.");                \
  POSTRIDER_EACH(POSTRIDER_CHECK_FIELD, Type, __VA_ARGS__)                                        \
  [[maybe_unused]] constexpr auto postrider_fields(const Type*) {                                 \
    return ::postrider::typed_fields(nullptr POSTRIDER_EACH(POSTRIDER_FIELD, Type, __VA_ARGS__)); \
  }                                                                                               \
  [[maybe_unused]] inline void postrider_every_member_is_listed(                                  \
      [[maybe_unused]] const Type& postrider_object) {                                            \
    __VA_OPT__([[maybe_unused]] const auto& [__VA_ARGS__] = postrider_object;)                    \
  }

#define POSTRIDER_EVENT(Type, name, ...)                                                     \
  static_assert(::postrider::is_event_name(name),                                            \
                "POSTRIDER: the name of an event has 1 to 255 printable ASCII characters."); \
  POSTRIDER_STRUCT(Type __VA_OPT__(, ) __VA_ARGS__)                                          \
  [[maybe_unused]] constexpr ::std::string_view postrider_event_name(const Type*) {          \
    return name;                                                                             \
  }

#define POSTRIDER_AGGREGATE(Type, name, member)                                                  \
  [[maybe_unused]] inline ::postrider::Aggregate postrider_aggregate(                            \
      const Type* postrider_event) {                                                             \
    return {name, ::postrider::aggregate_id_of(::std::invoke(&Type::member, *postrider_event))}; \
  }

#define POSTRIDER_CLASS_FIELD(Type, field)                         \
  , ::postrider::TypedField<Type, decltype(Type::field)> {         \
    ::postrider::without_trailing_underscore(#field), &Type::field \
  }
// Inside the class, the members' own names would shadow them.
#define POSTRIDER_BINDING(prefix, field) , prefix##field
#define POSTRIDER_BINDINGS(first, ...) \
  bound_##first POSTRIDER_EACH(POSTRIDER_BINDING, bound_, __VA_ARGS__)

#define POSTRIDER_CLASS(Type, ...)                                                              \
  [[maybe_unused]] friend constexpr auto postrider_fields(const Type*) {                        \
    return ::postrider::typed_fields(                                                           \
        nullptr POSTRIDER_EACH(POSTRIDER_CLASS_FIELD, Type, __VA_ARGS__));                      \
  }                                                                                             \
  [[maybe_unused]] friend void postrider_every_member_is_listed(const Type& postrider_object) { \
    static_assert(                                                                              \
        ::postrider::can_be_rebuilt<Type>(postrider_fields(static_cast<const Type*>(nullptr))), \
        "POSTRIDER: " #Type " needs a constructor that takes the listed members.");             \
    [[maybe_unused]] const auto& [POSTRIDER_BINDINGS(__VA_ARGS__)] = postrider_object;          \
  }

#define POSTRIDER_CLASS_EVENT(Type, name, ...)                                                 \
  POSTRIDER_CLASS(Type, __VA_ARGS__)                                                           \
  [[maybe_unused]] friend constexpr ::std::string_view postrider_event_name(const Type*) {     \
    static_assert(::postrider::is_event_name(name),                                            \
                  "POSTRIDER: the name of an event has 1 to 255 printable ASCII characters."); \
    return name;                                                                               \
  }

#define POSTRIDER_RENAMED(Type, ...)                                    \
  [[maybe_unused]] constexpr auto postrider_renamed(const Type*) {      \
    return ::std::to_array<::postrider::RenamedMember>({__VA_ARGS__});  \
  }                                                                     \
  [[maybe_unused]] inline bool postrider_declare_renames(const Type*) { \
    struct Declaration {                                                \
      static constexpr auto renames() {                                 \
        return postrider_renamed(static_cast<const Type*>(nullptr));    \
      }                                                                 \
    };                                                                  \
    return ::postrider::are_renames_known<Type, Declaration>;           \
  }                                                                     \
  static_assert(::postrider::has_valid_renames<Type>(nullptr),          \
                "POSTRIDER: each pair has a member of " #Type           \
                ", and then a name that it has no longer.");

#define POSTRIDER_ENUM(Type, ...)                                      \
  [[maybe_unused]] constexpr auto postrider_enumerators(const Type*) { \
    return ::std::to_array<::postrider::NamedEnumerator<Type>>(        \
        {POSTRIDER_EACH(POSTRIDER_ENUMERATOR, Type, __VA_ARGS__)});    \
  }
