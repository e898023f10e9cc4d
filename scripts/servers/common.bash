#!/usr/bin/env bash
# What the scripts of brokers that are one process have in common. Each defines two functions and
# calls `main SCHEME "$@"`:
#
#   prepare   writes the configuration into $folder, once; the broker is to listen on $port
#   serve     replaces the shell with the broker

patience_s=120

fail() {
  printf '%s: %s\n' "${0##*/}" "$2" >&2
  exit "$1"
}

need() {
  PATH=$PATH:/usr/sbin
  command -v "$1" >/dev/null || fail 69 "$1 is not installed; run: scripts/install-deps test"
}

listens() { (: <"/dev/tcp/127.0.0.1/$1") 2>/dev/null; }

# Below the ports of outgoing connections, one of which could take it during a restart.
free_port() {
  local candidate
  while candidate=$((2000 + RANDOM % 2000)) && listens "$candidate"; do :; done
  echo "$candidate"
}

# By its working directory too, as the number may belong to another process by now.
running() { [[ -s $folder/pid && /proc/$(<"$folder/pid")/cwd -ef $folder ]]; }

launch() {
  cd "$folder" || exit
  set -m # its own process group, out of reach of the terminal's Ctrl-C
  serve </dev/null >>log 2>&1 &
  set +m
  echo $! >pid
  local deadline=$((SECONDS + patience_s))
  until listens "$port"; do
    if ! running || ((SECONDS > deadline)); then
      halt
      fail 69 "the broker did not start; see $folder/log"
    fi
    sleep 0.05
  done
}

halt() {
  running || return 0
  kill "$(<"$folder/pid")"
  local deadline=$((SECONDS + patience_s))
  while running; do
    ((SECONDS <= deadline)) || kill -KILL "$(<"$folder/pid")"
    sleep 0.05
  done
}

main() {
  [[ $# -eq 3 && $2 =~ ^(start|restart|stop)$ ]] || fail 64 "usage: $0 start|restart|stop DIR"
  folder=$(realpath -m "$3")
  local port_file=$folder/$1.port
  if [[ $2 == start ]]; then
    mkdir -p "$folder"
    [[ -z $(ls -A "$folder") ]] || fail 73 "$folder is not empty, and stop removes it; name a new one"
    port=$(free_port)
    echo "$port" >"$port_file"
    prepare
  else
    [[ -f $port_file ]] || fail 66 "$folder holds no such broker; name the folder given to start"
    port=$(<"$port_file")
    halt
  fi
  if [[ $2 == stop ]]; then
    rm -r "$folder"
  else
    launch
    echo "$1://127.0.0.1:$port"
  fi
}
