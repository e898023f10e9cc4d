#include "config/key_builders.hpp"

namespace postrider::config::builders {

std::vector<Key> security_keys() {
  return {
      key({"security", "strict", "Refuses to run as root, or with a world-readable secret file."},
          K::boolean, 0, 0, MEMBER(settings->security.strict)),
      key({"security", "core_dumps", "Allows core dumps, and debuggers that run as the same user."},
          K::boolean, 0, 0, MEMBER(settings->security.core_dumps)),
      key({"security", "pass_env",
           "Environment variables that handlers inherit even though they have supplied a secret."},
          K::texts, 1, 100, MEMBER(settings->security.pass_env)),
      identifier(key({"security", "role_prefix", "A prefix for the names of the database roles."},
                     K::text, 1, 20, MEMBER(settings->security.role_prefix))),
  };
}

}  // namespace postrider::config::builders
