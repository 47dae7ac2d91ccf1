# shellcheck shell=bash
# Shared by the platform tests. Each has a temporary directory $work, and keeps its downloads in $cache.
set -euo pipefail

root=$(cd -- "$(dirname -- "${BASH_SOURCE[0]}")/../.." && pwd)
dotnet=${DOTNET:-dotnet}
cache=$root/out/platforms/${0##*/}
work=$(mktemp -d)
mkdir -p "$cache"

cleanup() { :; }
trap 'cleanup; { jobs -p | xargs -r kill -9; wait; } 2>/dev/null || true; rm -rf "$work"' EXIT

fail() {
    echo "FAILED: $*" >&2
    exit 1
}

# wait_for PID FILE PATTERN: waits until a background process has written a matching line, for at most ten minutes.
wait_for() {
    local deadline=$((SECONDS + 600))
    until grep -qsaE "$3" "$2"; do
        if ! kill -0 "$1" 2>/dev/null || [ $SECONDS -ge $deadline ]; then
            grep -qsaE "$3" "$2" || fail "no line matches '$3':"$'\n'"$(tail -40 "$2")"
        fi
        sleep 0.2
    done
}

# start_broker COMMAND...: starts a broker on free ports, and sets $broker and $address.
start_broker() {
    rm -f "$work/broker.log"
    "$@" --client-port 0 --raft-port 0 --no-http >"$work/broker.log" 2>&1 &
    broker=$!
    wait_for $broker "$work/broker.log" '^walrus ready'
    address=$(sed -nE 's/^walrus ready client=([^ ]+).*/\1/p' "$work/broker.log")
}
