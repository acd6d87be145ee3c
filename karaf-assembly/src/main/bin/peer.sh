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

# Sourced by the programs that run peers, before run.sh: the options of Java for a peer, or for a command about one.
#
# In: $program_is_peer = not empty if this process is to run a peer.
# Out: $program_jvm, $program_starter, $program_store, $program_training

# All of a class archive becomes resident, so a peer has one without the classes of the other commands.
program_training=(commands peer)

# Everything is compiled once, by the quick compiler, but for cryptography and what every byte or packet passes.
# Java has no option that says so without printing a line. So methods go from the interpreter straight to the optimising
# compiler, which gives up on those that it has no room for; the quick one takes these, without counters.
quick_compiler() {
    local methods
    compiler=(
        -XX:Tier0ProfilingStartPercentage=1 -XX:Tier3InvocationThreshold=10000 -XX:Tier3MinInvocationThreshold=10000
        -XX:Tier3CompileThreshold=100000 -XX:Tier3BackEdgeThreshold=400000
        -XX:Tier4InvocationThreshold=0 -XX:Tier4MinInvocationThreshold=0
        -XX:Tier4CompileThreshold=1000 -XX:Tier4BackEdgeThreshold=15000
        '-XX:CompileCommand=MaxNodeLimit,*::*,0'
    )
    for methods in 'com.sun.crypto.provider.*::*' 'sun.security.provider.*::*' 'sun.security.util.math.*::*' \
        'org.bouncycastle.*::*' 'org.pinion.ipld.multiformats.BitBase::*' '*Chunker::*' '*MultipartReader::search' \
        'io.netty.handler.codec.quic.*::*' '*SharedPort::*' '*EpollDatagramChannel::*' '*.JsonBuffer::*' 'org.pinion.json.*::*'; do
        compiler+=("-XX:CompileCommand=MaxNodeLimit,$methods,80000")
    done
    # These make lambdas, and copy lists and buffers. Inlined by the quick compiler, each would be a call into the virtual machine.
    for methods in java.lang.invoke.DirectMethodHandle::allocateInstance java.lang.reflect.Array::newInstance \
        jdk.internal.misc.Unsafe::copyMemory; do
        compiler+=("-XX:CompileCommand=MaxNodeLimit,$methods,80000" "-XX:CompileCommand=dontinline,$methods")
    done
}

# The optimising compiler waits ten times as long as usual: it does not compete with a start, and knows more of what it
# compiles. It inlines less compiled code: a sixth less of its time, and nothing lost by it in the benchmarks. TLS and SHA-256 do
# not wait.
# Java raises the quick compiler's threshold for every few methods in its queue. All methods of a request become hot at the same
# moment, so without a large Tier3LoadFeedback half of them are still interpreted after 2,000 requests.
full_compiler() {
    local class
    compiler=(
        -XX:Tier4InvocationThreshold=50000 -XX:Tier4MinInvocationThreshold=6000
        -XX:Tier4CompileThreshold=150000 -XX:Tier4BackEdgeThreshold=400000 -XX:InlineSmallCode=1000
        -XX:Tier3LoadFeedback=1000
    )
    for class in com.sun.crypto.provider.{GHASH,CounterMode,GCTR} sun.security.provider.{DigestBase,SHA2}; do
        compiler+=("-XX:CompileCommand=CompileThresholdScaling,$class::*,0.002")
    done
}

# Code and heap on few pages: in a virtual machine each one that is looked up is looked up twice.
pages=()
[[ $OSTYPE != linux* ]] || pages=(-XX:+UseTransparentHugePages)
if [ -n "$program_is_peer" ]; then
    case ${PINION_COMPILER:-full} in
        quick) quick_compiler ;;
        full) full_compiler ;;
        *)
            echo "${0##*/}: PINION_COMPILER is \"$PINION_COMPILER\": set it to quick or full, or leave it out" >&2
            exit 1
            ;;
    esac
    # Blocks on their way are large and short-lived: room for all of them among what is young spares collections of the whole heap.
    # The young generation is always resident, so it starts small and grows with the old one, which only load fills.
    # Netty's usual allocator frees large buffers and clears new ones all the time; the other keeps pieces of a megabyte,
    # and each thread the buffers that it reads into.
    # Netty's leak detection records a stack trace for a sample of the buffers; it is a tool for development.
    # A peer formats only in English, which needs no provider of locales; Jetty would list a thousand locales when it starts.
    # shellcheck disable=SC2206 # options are separated by blanks
    program_jvm=(
        -XX:+UseSerialGC -Xms96m -Xmx256m -XX:NewSize=40m -XX:MaxNewSize=72m -XX:NewRatio=1 -XX:SurvivorRatio=2
        -XX:MinHeapFreeRatio=25 "${pages[@]}"
        -XX:MaxDirectMemorySize=128m -Xss512k -XX:+ExitOnOutOfMemoryError
        -XX:CompileCommand=quiet "${compiler[@]}"
        -Dio.netty.allocator.type=pooled -Dio.netty.allocator.maxOrder=7
        -Dio.netty.allocator.maxCachedBufferCapacity=524288 -Dio.netty.allocator.normalCacheSize=2
        -Dio.netty.leakDetection.level=disabled -Dio.netty.jfr.enabled=false
        # By default Java withholds the password in HTTPS_PROXY from the proxy.
        -Djdk.http.auth.tunneling.disabledSchemes=
        -Djava.awt.headless=true -Dfile.encoding=UTF-8 -Djava.locale.providers=SPI
        ${PINION_JAVA_OPTS:-}
    )
    # A shell switches INT off for what a script starts with &. Java leaves it so, and no shell can switch it on again.
    if [ -n "$(trap -p INT)" ]; then
        if env --default-signal=INT true 2>/dev/null; then
            program_starter=(env --default-signal=INT)
        elif hash perl 2>/dev/null; then
            # shellcheck disable=SC2016 # for perl
            program_starter=(perl -e '$SIG{INT} = "DEFAULT"; exec { $ARGV[0] } @ARGV')
        fi
    fi
else
    # The batches of an import die young where they have the room.
    program_jvm=(-XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Xms128m -Xmx256m -Xmn72m "${pages[@]}")
    program_store=1
fi
# A class archive at the address that it was made for is not rewritten at each start, and peers of one machine share it.
# From Java 25 on it is only taken with the packages open that were when it was made.
program_jvm=(
    -XX:+UnlockDiagnosticVMOptions -XX:ArchiveRelocationMode=0
    --add-opens=java.base/java.{lang,util,net,security,nio}=ALL-UNNAMED --add-opens=java.naming/javax.naming.spi=ALL-UNNAMED
    "${program_jvm[@]}"
)
# glibc keeps what threads freed in eight places for each processor; two are enough for the datastore's library.
export MALLOC_ARENA_MAX=${MALLOC_ARENA_MAX:-2}
# The shell asks which of the streams are terminals.
terminals=
[ ! -t 0 ] || terminals+=0
[ ! -t 1 ] || terminals+=1
[ ! -t 2 ] || terminals+=2
program_jvm+=(-Dpinion.terminal="$terminals")
# The datastore's engine would start four processes to find out which C library this is.
if [ -z "${ROCKSDB_MUSL_LIBC:-}" ] && ! compgen -G "/lib/ld-musl-*" >/dev/null; then
    export ROCKSDB_MUSL_LIBC=false
fi
