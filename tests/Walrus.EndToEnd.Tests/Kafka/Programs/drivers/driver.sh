# The driver for kcat. See README.md.
set -uo pipefail

# kcat writes a record in several pieces. grep joins them, so that the lines of different consumers stay apart.
consume() {
    local id=$1
    shift
    kcat -E -q -u -Z -f "record $id %p %o %T %k %s %h\n" "$@" | grep --line-buffered --text ''
}

# kcat reports success only through its exit code, so each run sends the values that are waiting.
produce() {
    local partition=$1 value values result
    while read -r value; do
        values=("$value")
        while read -r -t 0 && read -r value; do values+=("$value"); done
        result="failed $partition %s kcat failed\n"
        if printf '%s\n' "${values[@]}" | kcat -E -P -b "$servers" -t "$topic" -p "$partition" -X enable.idempotence=true; then
            result="acked $partition %s -1\n"
        fi
        # shellcheck disable=SC2059 # The format is repeated for each value.
        printf "$result" "${values[@]}"
    done
}

echo "version $(kcat -V | sed -nE 's/^Version ([0-9.]+).*(librdkafka [0-9.]+).*/\1 with \2/p')"
producers=()
while read -r command first second third fourth; do
    case $command in
        read) consume "$first" -C -e -b "$second" -t "$third" -p 0 -o "$fourth" </dev/null & ;;
        follow) consume "$first" -b "$second" -X auto.offset.reset=earliest -X session.timeout.ms=10000 -G "$first" "$third" </dev/null & ;;
        open) servers=$first topic=$second ;;
        send)
            if [ -z "${producers[first]:-}" ]; then
                exec {pipe}> >(produce "$first")
                producers[first]=$pipe
            fi
            echo "$second" >&"${producers[first]}"
            ;;
    esac
done
