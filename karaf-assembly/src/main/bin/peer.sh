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

# A request passes thousands of methods, most of which never get hot enough for the optimizing compiler. The quick compiler's
# profiling would make them a third slower until then, so the interpreter collects the profile and compiled code only counts calls.
compiler=(-XX:-C1Profile{Branches,Calls,Checkcasts} -XX:TypeProfileLevel=0 -XX:Tier0ProfilingStartPercentage=10)
# The optimizing compiler waits ten times as long as usual and inlines less compiled code, so that it does not compete with a start.
compiler+=(
    -XX:Tier4InvocationThreshold=50000 -XX:Tier4MinInvocationThreshold=6000
    -XX:Tier4CompileThreshold=150000 -XX:Tier4BackEdgeThreshold=400000 -XX:InlineSmallCode=1000
)
# Java raises the quick compiler's threshold for every few methods in its queue. All methods of a request become hot at the same
# moment, so by default half of them are still interpreted after 2,000 requests.
compiler+=(-XX:Tier3LoadFeedback=1000)
# Profiling makes the interpreter slow, so a method is profiled from its 64th call and compiled at its 128th, half as late as usual.
# Less inlining pays for the additional compilations.
compiler+=(-XX:Tier0InvokeNotifyFreqLog=6 -XX:Tier3InvocationThreshold=100 -XX:C1MaxInlineSize=12 -XX:C1MaxInlineLevel=3)
# Only the optimizing compiler has the intrinsics for TLS and SHA-256, so these do not wait.
for class in com.sun.crypto.provider.{GHASH,CounterMode,GCTR} sun.security.provider.{DigestBase,SHA2}; do
    compiler+=("-XX:CompileCommand=CompileThresholdScaling,$class::*,0.002")
done

# Code and heap on few pages: in a virtual machine each one that is looked up is looked up twice.
pages=()
[[ $OSTYPE != linux* ]] || pages=(-XX:+UseTransparentHugePages)
if [ -n "$program_is_peer" ]; then
    # shellcheck source=karaf-assembly/src/main/bin/sizing.sh
    . "${BASH_SOURCE[0]%/*}/sizing.sh"
    size_peer
    # Netty's usual allocator frees large buffers and clears new ones all the time; the other keeps pieces of a megabyte,
    # and each thread the buffers that it reads into.
    # Netty's leak detection records a stack trace for a sample of the buffers; it is a tool for development.
    # A peer formats only in English, which needs no provider of locales; Jetty would list a thousand locales when it starts.
    program_jvm=(
        "${sizing[@]}" "${pages[@]}" -Xss512k -XX:+ExitOnOutOfMemoryError
        -XX:CompileCommand=quiet "${compiler[@]}"
        -Dio.netty.allocator.type=pooled -Dio.netty.allocator.maxOrder=7
        -Dio.netty.allocator.maxCachedBufferCapacity=524288 -Dio.netty.allocator.normalCacheSize=2
        -Dio.netty.leakDetection.level=disabled -Dio.netty.jfr.enabled=false
        # By default Java withholds the password in HTTPS_PROXY from the proxy.
        -Djdk.http.auth.tunneling.disabledSchemes=
        -Djava.awt.headless=true -Dfile.encoding=UTF-8 -Djava.locale.providers=SPI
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
