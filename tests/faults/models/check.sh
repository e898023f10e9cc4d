#!/bin/sh
# Checks every state of a model with Spin, and prints its report.
#
#   tests/faults/models/check.sh tests/faults/models/lease.pml [VARIANT]
set -eu
model=$(realpath "$1")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
spin ${2:+"-D$2"} -a "$model"
cc -w -DSAFETY -o pan pan.c
# -b: a search that is cut short by its depth is an error, and no proof.
./pan -n -b -m100000 -w20
