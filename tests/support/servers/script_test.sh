#!/usr/bin/env bash
# script_test.sh SCRIPT PROGRAM: a script of scripts/servers starts, restarts and stops its broker.
set -euxo pipefail
PATH=$PATH:/usr/sbin command -v "$2" || [[ -n ${CI:-} ]] || exit 77
scratch=$(mktemp -d)
folder=$scratch/broker
trap '[[ ! -d $folder ]] || "$1" stop "$folder"; rm -r "$scratch"' EXIT

url=$("$1" start "$folder")
first=$(<"$folder/pid")
if "$1" start "$folder" || "$1" stop "$scratch"; then exit 1; fi

[[ $("$1" restart "$folder") == "$url" && ! -e /proc/$first/cwd ]]
: <"/dev/tcp/127.0.0.1/${url##*:}"

second=$(<"$folder/pid")
"$1" stop "$folder"
[[ ! -e $folder && ! -e /proc/$second/cwd ]]
