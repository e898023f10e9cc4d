#!/bin/sh
# Creates the Conan package without any remote, and builds and runs the shop of consumer/ with it.
#
#   by_conan.sh SOURCE_DIR WORK_DIR
set -eu
source=$1 work=$2
"$source/scripts/fetch-venv" conan
conan=$(dirname "$("$source/scripts/fetch-venv" conan --where)")/conan
export CONAN_HOME="$work/home" PYTHONDONTWRITEBYTECODE=1
set -- --no-remote -s build_type=Debug -s compiler.cppstd=23 -o 'postrider/*:with_postgres=False' \
  -c tools.cmake.cmaketoolchain:generator=Ninja
"$conan" profile detect --force
"$conan" create "$source/packaging/conan" "$@"
"$conan" install --requires 'postrider/[*]' -g CMakeToolchain --output-folder "$work/shop" "$@"
cmake -S "$source/tests/packaging/library/consumer" -B "$work/shop" -G Ninja -DCMAKE_BUILD_TYPE=Debug \
  --toolchain "$work/shop/conan_toolchain.cmake"
cmake --build "$work/shop"
mkdir "$work/empty"
"$work/shop/shop" "$work/empty"
