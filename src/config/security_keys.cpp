#include "config/key_builders.hpp"

namespace postrider::config::builders {

std::vector<Key> security_keys() {
  return {
      key({"security", "strict", "Refuse to run as root, or with a secret file that all may read."},
          K::boolean, 0, 0, MEMBER(settings->security.strict)),
      key({"security", "core_dumps", "Allow core dumps, and debuggers of the same user."},
          K::boolean, 0, 0, MEMBER(settings->security.core_dumps)),
      key({"security", "pass_env", "Variables with secrets that job commands inherit anyway."},
          K::texts, 1, 100, MEMBER(settings->security.pass_env)),
      identifier(key({"security", "role_prefix", "Put before the names of the database roles."},
                     K::text, 1, 20, MEMBER(settings->security.role_prefix))),
  };
}

}  // namespace postrider::config::builders
