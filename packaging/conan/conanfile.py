"""The C++ library as a Conan 2 package, built with the system's libraries: `conan create packaging/conan`."""

import re
from pathlib import Path
from typing import ClassVar

from conan import ConanFile  # type: ignore[import-not-found]
from conan.tools import cmake, files  # type: ignore[import-not-found]

BACKENDS = ("postgres", "mariadb", "sqlite", "kafka", "nats", "redis", "rabbitmq", "http")


class Postrider(ConanFile):  # type: ignore[misc]
    name = "postrider"
    description = "Reliable events and jobs out of a SQL database"
    package_type = "static-library"
    settings = "os", "compiler", "build_type", "arch"
    options: ClassVar = {f"with_{backend}": [True, False] for backend in BACKENDS}
    default_options: ClassVar = {f"with_{backend}": backend in ("postgres", "sqlite") for backend in BACKENDS}

    def _checkout(self) -> Path:
        return Path(self.recipe_folder).parents[1]

    def set_version(self) -> None:
        [self.version] = re.findall(r"postrider VERSION (\S+)", (self._checkout() / "CMakeLists.txt").read_text())

    def export_sources(self) -> None:
        for name in ("CMakeLists.txt", "LICENSE"):
            files.copy(self, name, self._checkout(), self.export_sources_folder, excludes="build")
        for folder in ("cmake", "include", "packaging", "schema", "src", "tests/conformance"):
            files.copy(self, "*", self._checkout() / folder, Path(self.export_sources_folder, folder))

    def layout(self) -> None:
        cmake.cmake_layout(self)

    def generate(self) -> None:
        toolchain = cmake.CMakeToolchain(self)
        toolchain.blocks.remove("cppstd")  # The library is C++23 whatever the profile says.
        variables = toolchain.cache_variables
        variables.update(CMAKE_UNITY_BUILD=True, CMAKE_UNITY_BUILD_BATCH_SIZE=40)
        variables.update({f"POSTRIDER_BUILD_{part}": False for part in ("PROGRAM", "EXAMPLES", "TESTS")})
        for backend in BACKENDS:
            variables[f"POSTRIDER_WITH_{backend.upper()}"] = bool(getattr(self.options, f"with_{backend}"))
        toolchain.generate()

    def build(self) -> None:
        project = cmake.CMake(self)
        project.configure()
        project.build()

    def package(self) -> None:
        cmake.CMake(self).install(component="development")
        files.copy(self, "LICENSE", self.source_folder, Path(self.package_folder, "licenses"))

    def package_info(self) -> None:
        # The installed CMake package knows the components, and finds the libraries of each.
        self.cpp_info.set_property("cmake_find_mode", "none")
        self.cpp_info.builddirs = ["lib/cmake/postrider"]
