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

# Sourced by peer.sh: derives a peer's heap, collector, caches and pools from the cores and the memory that it may use.
# The collector must be chosen before Java starts, so Java's own detection of containers cannot do this.
#
# In: $PINION_MEMORY, and the operator's options for Java
# Out: $sizing = options for Java; the bundles read the properties through org.pinion.common.PeerSize

# clamp VARIABLE LEAST EXPRESSION MOST
clamp() {
    printf -v "$1" %d $((($3) < ($2) ? ($2) : ($3) > ($4) ? ($4) : ($3)))
}

# parse_mebibytes VARIABLE SIZE: accepts the sizes of Java, Docker and Kubernetes, such as 768m, 1.5GB or 2Gi. All units are binary.
parse_mebibytes() {
    local pattern='^ *([0-9]{1,15})(\.([0-9]+))? *(([kKmMgGtT])i?)?[bB]? *$' thousandths
    [[ $2 =~ $pattern ]] || return
    thousandths=${BASH_REMATCH[3]}000
    thousandths=$((10#${BASH_REMATCH[1]}${thousandths:0:3}))
    case ${BASH_REMATCH[5]} in
        '') thousandths=$((thousandths >> 20)) ;;
        [kK]) thousandths=$((thousandths >> 10)) ;;
        [gG]) thousandths=$((thousandths << 10)) ;;
        [tT]) thousandths=$((thousandths << 20)) ;;
    esac
    printf -v "$1" %d $((thousandths / 1000))
}

# Lowers $cores and $memory to the limits of the control group in the folder $1, of version 1 or 2.
apply_cgroup() {
    local file bytes quota='' period=''
    for file in "$1"/memory.{max,high,limit_in_bytes}; do
        if [ -r "$file" ] && read -r bytes <"$file" && [[ $bytes =~ ^[0-9]{1,18}$ ]]; then
            clamp memory 1 'bytes >> 20' memory
        fi
    done
    if [ -r "$1/cpu.max" ]; then
        read -r quota period <"$1/cpu.max"
    elif [ -r "$1/cpu.cfs_quota_us" ]; then
        read -r quota <"$1/cpu.cfs_quota_us"
        read -r period <"$1/cpu.cfs_period_us"
    fi
    [[ $quota != [1-9]* || $period != [1-9]* ]] || clamp cores 1 '(quota + period - 1) / period' cores
}

# Sets $cores, and $memory in MiB, from /proc and /sys below the folder $1. A machine that does not say counts as small.
measure_machine() {
    local size controllers group
    cores=$(OMP_NUM_THREADS='' nproc 2>/dev/null || sysctl -n hw.ncpu 2>/dev/null) || cores=2
    memory=768
    if [ -r "$1/proc/meminfo" ]; then
        read -r _ size <"$1/proc/meminfo"
    else
        size=$(sysctl -n hw.memsize 2>/dev/null) || true
    fi
    parse_mebibytes memory "$size" || true
    [ -r "$1/proc/self/cgroup" ] || return 0
    while IFS=: read -r _ controllers group; do
        # The limits of parents apply too, and a container may see its own group as the root.
        while [[ $group == /* ]]; do
            apply_cgroup "$1/sys/fs/cgroup/$controllers$group"
            group=${group%/*}
        done
        apply_cgroup "$1/sys/fs/cgroup/$controllers"
    done <"$1/proc/self/cgroup"
}

# Sets $heap, $heap_percent, $buffers and $collector if the operator has chosen them, and replaces or caps $cores and $memory.
apply_settings() {
    local option cap
    for option in ${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-} ${PINION_JAVA_OPTS:-}; do
        # Java reports a malformed option itself.
        case $option in
            -XX:ActiveProcessorCount=*[!0-9]*) ;;
            -XX:ActiveProcessorCount=[1-9]*) cores=${option#*=} ;;
            -XX:MaxRAM=*) parse_mebibytes memory "${option#*=}" || true ;;
            -XX:MaxHeapSize=*) parse_mebibytes heap "${option#*=}" || true ;;
            -XX:MaxRAMPercentage=*) [[ ! $option =~ =0*([1-9][0-9]{0,2})(\.[0-9]*)?$ ]] || heap_percent=${BASH_REMATCH[1]} ;;
            -XX:MaxDirectMemorySize=*) parse_mebibytes buffers "${option#*=}" || true ;;
            -Xmx*) parse_mebibytes heap "${option#-Xmx}" || true ;;
            -Xms*) parse_mebibytes initial_heap "${option#-Xms}" || true ;;
            -XX:+UseSerialGC | -XX:+UseParallelGC | -XX:+UseG1GC | -XX:+UseZGC | -XX:+UseShenandoahGC) collector=${option#-XX:+Use} ;;
        esac
    done
    [ -n "${PINION_MEMORY:-}" ] || return 0
    if ! parse_mebibytes cap "$PINION_MEMORY" || ((cap < 512)); then
        echo "${0##*/}: PINION_MEMORY is \"$PINION_MEMORY\": set it to a size of at least 512MiB, such as 4GiB, or leave it out" >&2
        exit 1
    fi
    clamp memory 1 cap memory
}

# size NAME LEAST EXPRESSION MOST
size() {
    local value
    clamp value "${@:2}"
    sizing+=("-Dpinion.size.$1=$value")
}

# size_peer [ROOT]
size_peer() {
    local cores memory heap='' heap_percent='' initial_heap=0 collector='' buffers='' base files
    measure_machine "${1:-}"
    apply_settings
    if [ -z "$heap" ]; then
        # What the heap does not take serves reads as page cache.
        clamp heap 128 'memory / 3' 'memory / 16 + 1024 > 8192 ? 8192 : memory / 16 + 1024'
        [ -z "$heap_percent" ] || heap=$((memory * heap_percent / 100))
        ((heap >= initial_heap)) || heap=$initial_heap
    fi
    if [ -z "$collector" ]; then
        collector=SerialGC
        # G1 would pause less, but adds 80 MiB to an idle peer.
        ((cores < 8 || heap < 1024)) || collector=ParallelGC
    fi
    clamp base 1 heap 256
    [ -n "$buffers" ] || clamp buffers 64 'heap / 2' 2048
    sizing=("-XX:+Use$collector" "-Xms$((base * 3 / 8))m" "-Xmx${heap}m" "-XX:MaxDirectMemorySize=${buffers}m" -XX:MinHeapFreeRatio=25)
    case $collector in
        # Blocks in transit are large and short-lived, so a young generation that holds them spares full collections.
        # It is always resident, so it starts small and grows with the old one, which only load fills.
        SerialGC) sizing+=("-XX:NewSize=$((base * 5 / 32))m" "-XX:MaxNewSize=$((base * 9 / 32))m" -XX:NewRatio=1 -XX:SurvivorRatio=2) ;;
        # By default it would grow the young generation to a third of the heap, and keep it.
        ParallelGC) ((heap < 1024)) || sizing+=(-XX:MaxNewSize=256m) ;;
    esac
    sizing+=("-Dpinion.size.summary=$cores cores and $memory MiB: $collector, $heap MiB of heap, $buffers MiB of buffers")
    size store_cache_mib 16 'memory / 24' 16384
    size store_jobs 2 'cores / 4' 8
    # On two cores, two loops would wake each other for what passes from peer to peer.
    size event_loops 1 'cores / 2' 8
    size http_selectors 1 'cores / 8' 4
    size pin_threads 1 'cores / 2' 16
    # Each of these threads holds blocks, so a small heap limits them too.
    size hash_threads 1 'cores / 2' 'heap < 512 ? 1 : 16'
    size bitswap_workers 4 cores 'heap < 512 ? 4 : 32'
    size transfer_mib 32 'heap / 2' 4096
    # Java raises its limit of open files to the hard one. The datastore and the other listeners need a part of them.
    files=$(ulimit -Hn)
    [[ $files == [1-9]* ]] || files=1048576
    size http_connections 2048 'heap * 64' 'files < 4096 ? 2048 : files / 2'
}
