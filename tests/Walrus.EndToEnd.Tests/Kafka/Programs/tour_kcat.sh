# bash tour_kcat.sh SERVERS: kcat produces with each codec, reads with and without a group, and seeks by time. It fails when something differs.
set -euo pipefail
kcat=(kcat -b "$1")
entries() { seq "$1" "$2" | sed 's/.*/key &:value & value & value & value & value &/'; }

next=0
for codec in none gzip snappy lz4 zstd; do
    entries $next $((next + 19)) | "${kcat[@]}" -P -t tour -K : -X compression.codec=$codec -X enable.idempotence=true
    next=$((next + 20))
done

diff <(entries 0 99) <("${kcat[@]}" -C -t tour -K : -e -q)
diff <(entries 0 99) <("${kcat[@]}" -G tourists -X auto.offset.reset=earliest -K : -e -q tour)

# The group goes on where it has committed, and the time of an entry leads to it.
entries 100 100 | "${kcat[@]}" -P -t tour -K :
diff <(entries 100 100) <("${kcat[@]}" -G tourists -X auto.offset.reset=earliest -K : -e -q tour)
diff <(entries 100 100) <("${kcat[@]}" -C -t tour -K : -e -q -o "s@$("${kcat[@]}" -C -t tour -o -1 -e -q -f %T)")
echo "kcat $(kcat -V | sed -nE 's/^Version ([0-9.]+).*(librdkafka [0-9.]+).*/\1 with \2/p') read $next"
