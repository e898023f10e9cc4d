#pragma once
#include <string>

namespace postrider::store::mariadb {

/// Returns the folder of authentication plug-ins that lies beside the loaded client library, as it
/// does in the relocatable distribution. Returns an empty string if there is none or if the user
/// has set MARIADB_PLUGIN_DIR; the library then uses its own default.
[[nodiscard]] std::string plugin_folder();

}  // namespace postrider::store::mariadb
