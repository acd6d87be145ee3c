# Licensed under the Apache License, Version 2.0 (the "License");
# you may not use this file except in compliance with the License.
# You may obtain a copy of the License at
#
#     http://www.apache.org/licenses/LICENSE-2.0
#
# Unless required by applicable law or agreed to in writing, software
# distributed under the License is distributed on an "AS IS" BASIS,
# WITHOUT WARRANTIES OR CONDITIONS OF ANY KIND, either express or implied.
# See the License for the specific language governing permissions and
# limitations under the License.

# shellcheck shell=bash disable=SC2154
# Sourced with $root set: runs the steps of a command and prints how long each took.

# record_time NAME SECONDS: keeps a duration for the summary, if the command has one.
record_time() {
    [ -z "${reports:-}" ] || { mkdir -p "$reports" && echo "$2 $1" >>"$reports/times.txt"; }
}

# step NAME COMMAND...: the output of COMMAND is shown only if it fails, or as a line of progress every 15 s.
step() {
    local name=$1 start=$SECONDS status=0 log
    shift
    log=$root/target/logs/${name//[^A-Za-z0-9]/-}.log
    mkdir -p "${log%/*}"
    echo "$name ..."
    "$@" 2>&1 </dev/null | tee "$log" | show_progress || status=$?
    record_time "$name" $((SECONDS - start))
    if [ "$status" = 0 ]; then
        echo "$name: $((SECONDS - start)) s"
    else
        grep -v '^\[INFO\]' "$log" | tail -n 100 >&2 || true
        echo "$name failed after $((SECONDS - start)) s; the whole output is in $log" >&2
    fi
    return "$status"
}

# Reads Maven's output.
show_progress() {
    local line module='' downloads=0 next=$((SECONDS + 15))
    while IFS= read -r line; do
        case $line in
            *'] Downloaded from '*) downloads=$((downloads + 1)) ;;
            *'] Building '*'['*/*']') module=${line##*[} && module=${module%]} ;;
        esac
        if [ "$SECONDS" -ge "$next" ] && [ "$module$downloads" != 0 ]; then
            echo "    ${module:+module ${module/\// of }, }$downloads files downloaded"
            next=$((SECONDS + 15))
        fi
    done
}
