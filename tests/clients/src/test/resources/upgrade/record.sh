#!/bin/bash
# Records an upgrade fixture: data.zip, a three-node data directory, and reads.out, what the release
# that wrote it answers to reads.sql. If the release has `quorate backup`, also backup.zip: a full
# and an incremental backup of the same data. Needs psql and jar.
# If the fixture has backup.key, the backups are encrypted with it. If it has slots.sql, the answers go
# to slots.out, and the time to recorded-at: slots expire, so a test opens the data at that time.
#
# Usage: record.sh FIXTURE_DIRECTORY PORT COMMAND...
# COMMAND is the `quorate` launcher of a build of that release.
# RocksDB writes the host name into SST files: run this in a container or UTS namespace.
# A cluster refuses a backup from its future: run this under `faketime -m -f -700d`, so that tests do not depend on the date.
set -euo pipefail
fixture=$(realpath "$1")
port=$2
shift 2
data=$(mktemp -d)
backups=$(mktemp -d)
server=
trap '[ -z "$server" ] || kill -KILL "$server"; rm -rf "$data" "$backups"' EXIT

sql() { PGTZ=UTC psql -X -q -At -P null=null -v ON_ERROR_STOP=1 -h 127.0.0.1 -p "$port" -U quorate "$@"; }
start() {
    "$@" start --data "$data" --pg-port "$port" &
    server=$!
    until sql -c 'SELECT 1' >/dev/null 2>&1; do kill -0 "$server"; sleep 1; done
}
stop() { kill "-$1" "$server"; wait "$server" || true; server=; }
backup=(true)
if [[ $("$@" --help) == *backup* ]]; then backup=("$@" backup "$backups" --url "postgresql://127.0.0.1:$port"); fi
if [ -f "$fixture/backup.key" ]; then
    chmod 600 "$fixture/backup.key"
    backup+=(--backup-key-file "$fixture/backup.key")
fi

start "$@"
sql -f "$fixture/flushed.sql"
"${backup[@]}"
stop TERM
start "$@"
sql -f "$fixture/logged.sql"
"${backup[@]}" --incremental
sql --echo-queries -f "$fixture/reads.sql" >"$fixture/reads.out"
if [ -f "$fixture/slots.sql" ]; then
    sql --echo-queries -f "$fixture/slots.sql" >"$fixture/slots.out"
    date -u +%FT%TZ >"$fixture/recorded-at"
fi
stop KILL

# Diagnostic logs name the machine, and no release reads them.
find "$data" -type f \( -name 'LOG*' -o -name 'quorate*.log' \) -delete
jar --create --no-manifest --file "$fixture/data.zip" -C "$data" .
rm -f "$backups/LOCK"
[ "${backup[0]}" = true ] || jar --create --no-manifest --file "$fixture/backup.zip" -C "$backups" .
