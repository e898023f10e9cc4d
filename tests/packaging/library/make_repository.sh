#!/bin/sh
# Commits the files of the source tree, as they are now, to a new git repository.
#
#   make_repository.sh SOURCE_DIR REPOSITORY
set -eu
git init --quiet --initial-branch=main "$2"
cd "$1"
cp -R CMakeLists.txt cmake include packaging schema src "$2"
cd "$2"
git add --all
git -c user.name=test -c user.email=test@example.invalid -c commit.gpgsign=false \
  commit --quiet --message=snapshot
