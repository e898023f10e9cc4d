#include "store/mariadb/connection/mariadb_plugins.hpp"

#include <link.h>

#include <cstdlib>
#include <filesystem>
#include <system_error>

namespace postrider::store::mariadb {

std::string plugin_folder() {
  // NOLINTNEXTLINE(concurrency-mt-unsafe): nothing in Postrider changes the environment
  if (std::getenv("MARIADB_PLUGIN_DIR") != nullptr) return {};
  std::filesystem::path folder;
  dl_iterate_phdr(
      [](dl_phdr_info* library, std::size_t /*size*/, void* found) {
        const std::filesystem::path file = library->dlpi_name;
        if (!file.filename().string().starts_with("libmariadb.so")) return 0;
        *static_cast<std::filesystem::path*>(found) = file.parent_path() / "libmariadb3/plugin";
        return 1;
      },
      &folder);
  std::error_code ignored;
  return std::filesystem::is_directory(folder, ignored) ? folder.string() : std::string();
}

}  // namespace postrider::store::mariadb
