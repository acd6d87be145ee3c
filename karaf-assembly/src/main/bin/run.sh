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

# Sourced by the programs. Finds the distribution and Java, and a class archive made for exactly these two: it lies in
# the user's cache folder, is made in the background at the first use, and left out where that folder is not writable.
#
# In: $1 = name of the program, $program_main = its main class, $program_jvm = its options for Java, $program_starter = a
# command that starts Java, if it needs one, $program_base = the program whose class path and archive it uses, if not its own,
# $program_store = not empty if it reads the store of a stopped peer, $program_is_peer = not empty if it runs a peer,
# $program_training = the archives that its training makes, in this order, $program_jvm_before_25 = options for older Java only.

program=$1
shift
# Programs that are the same but for their main class share one archive.
base=${program_base:-$program}

# Java reads file names, arguments and the environment in the encoding of the process's locale, and loses what that one
# lacks. So it gets a locale with UTF-8, if this system has one: C.UTF-8, en_US.UTF-8 (macOS, old systems), or any.
is_utf8() {
    local euro=$'\342\202\254'
    ((${#euro} == 1))
}
if ! is_utf8; then
    for name in C.UTF-8 en_US.UTF-8 any; do
        if [ "$name" = any ]; then
            name=$(locale -a 2>/dev/null | grep -i -m 1 'utf-*8') || break
        fi
        { export LC_ALL="$name"; } 2>/dev/null
        ! is_utf8 || break
    done
fi
# Java tells a full disk from a broken one only by the system's message, so that has to be in English. LC_ALL would override it.
# The other categories go too: if one of them names a locale that is not installed, Java loses them all, and the encoding with them.
name=${LC_ALL:-${LC_CTYPE:-${LANG:-C}}}
{ unset "${!LC_@}" LANG && export LC_CTYPE="$name"; } 2>/dev/null
export LC_MESSAGES=C
for argument; do
    # In UTF-8 a dot matches no byte that is out of place.
    if ! [[ $argument =~ ^.*$ ]]; then
        printf '%s: not UTF-8: %q\n' "$program" "$argument" >&2
        exit 1
    elif [[ $argument == *[^[:ascii:]]* ]] && ! is_utf8; then
        printf '%s: %q needs a locale with UTF-8, and this system has none: install one, such as C.UTF-8\n' "$program" "$argument" >&2
        exit 1
    fi
done

here=${BASH_SOURCE[0]%/*}
[[ $here == /* ]] || here=$PWD/$here
if [ -x . ]; then
    start_folder=$PWD
    cd -P -- "$here/../.." || exit 1
    home=$PWD
    cd -- "$start_folder" || exit 1
else
    # Another user's folder, as after runuser: there is no way back into it.
    home=$(cd -P -- "$here/../.." && pwd) || exit 1
fi

# Some packages have a Java of their own inside.
if [ -x "$home/jre/bin/java" ]; then
    java=$home/jre/bin/java
elif [ -n "${JAVA_HOME:-}" ] && [ -x "$JAVA_HOME/bin/java" ]; then
    java=$JAVA_HOME/bin/java
elif hash java 2>/dev/null; then
    java=$(hash -t java)
else
    echo "$program: no Java found: install a JDK 17 or newer, or set JAVA_HOME" >&2
    exit 1
fi

# A JDK's own launcher has a release file one folder up. Anything else is a shim (jenv, asdf, mise, /usr/bin/java on macOS),
# which picks the program by the name that it is called with and must therefore keep that name.
launcher=$java
[ ! -L "$java" ] || launcher=$(readlink -f -- "$java" 2>/dev/null)
java_home=${launcher%/bin/java}
if [ -f "$java_home/release" ]; then
    java=$launcher
else
    launcher=
    java_home=$("$java" -XshowSettings:properties -version 2>&1 </dev/null | sed -n 's/^ *java\.home = //p')
fi

release=
{ read -r -d '' release <"$java_home/release"; } 2>/dev/null || true
java_version=17 java_update=0
[[ $release =~ JAVA_VERSION=\"([0-9]+)(\.0\.([0-9]+))? ]] && java_version=${BASH_REMATCH[1]} java_update=${BASH_REMATCH[3]:-0}
if ((java_version < 17)); then
    echo "$program: $java is Java $java_version: install a JDK 17 or newer, or set JAVA_HOME to one" >&2
    exit 1
fi
read -r stamp <"$home/lib/programs/stamp"
read -r hash _ < <(printf '%s\n' "$home" "$java" "$release" "$stamp" | cksum)
# Without HOME, as in some services, the system knows the user's folder.
user_home=${HOME:-~}
cache=${XDG_CACHE_HOME:-$user_home/.cache}/pinion/$hash
archive=$cache/$base-commands.jsa
[ -z "${program_is_peer:-}" ] || archive=$cache/$base-peer.jsa
command=("$java")
link=$cache/bin/$program

# Java reads these two variables before its command line, so a built-in option would override the user's. It is left out instead.
for option in ${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-}; do
    case $option in
        -XX:+Use*GC) overridden='-XX:\+Use[A-Za-z0-9]+GC' ;;
        # The sizes of a peer's heap follow from these options already.
        -Xmx* | -XX:MaxHeapSize=* | -XX:MaxRAMPercentage=*) [ -z "${program_is_peer:-}" ] || continue; overridden='-Xm[xsn].*' ;;
        -Xms*) [ -n "${program_is_peer:-}" ] && overridden='-Xms.*' || overridden='-Xm[xsn].*' ;;
        -Xmn*) overridden='-Xmn.*|-XX:(Max)?NewSize=.*' ;;
        -Xss*) overridden='-Xss.*' ;;
        -XX:CompileCommand=*) continue ;;
        -XX:[+-]*) overridden="-XX:[+-]${option:5}" ;;
        -XX:*=* | -D*=*) overridden="${option%%=*}=.*" ;;
        *) continue ;;
    esac
    for index in "${!program_jvm[@]}"; do
        [[ ! ${program_jvm[index]} =~ ^($overridden)$ ]] || unset 'program_jvm[index]'
    done
done
# shellcheck disable=SC2206 # options are separated by blanks
[ -z "${program_is_peer:-}" ] || program_jvm+=(${PINION_JAVA_OPTS:-})

# What the program asks for, and after it the user, comes last and wins. Without picocli.disable.closures picocli looks for
# Groovy in every jar.
program_jvm=(-XX:-UsePerfData -Xlog:disable -Xlog:all=error:stderr "${program_jvm[@]}"
    -Dpinion.home="$home" -Dpinion.cache="$cache" -Dpicocli.disable.closures=true -cp "$home/lib/programs/$base.jar")

# A link named like the program gives the process its name.
if [ -z "$launcher" ]; then
    mkdir -p "$cache" 2>/dev/null
elif [ -x "$link" ] || { mkdir -p "$cache/bin" && ln -sf "$launcher" "$link"; } 2>/dev/null; then
    command=("$link")
fi

# From Java 25 on the archive holds more: linked classes, and how often Java's own methods ran.
archive_option=SharedArchiveFile training_option=ArchiveClassesAtExit
if ((java_version >= 25)); then
    archive_option=AOTCache training_option=AOTCacheOutput
    # Felix, Netty and RocksDB do both, of which each start would warn.
    program_jvm=(--enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow "${program_jvm[@]}")
else
    program_jvm+=(${program_jvm_before_25[@]+"${program_jvm_before_25[@]}"})
fi

# A peer returns to the system what its compilers and libraries have freed. Earlier updates of Java may lack the option.
if [[ -n ${program_is_peer:-} && $OSTYPE == linux-gnu* ]] &&
    ((java_version >= 23 || java_version == 21 && java_update >= 7 || java_version == 17 && java_update >= 15)); then
    program_jvm=(-XX:TrimNativeHeapInterval=5000 "${program_jvm[@]}")
fi

if [ -n "${PINION_TRAINING:-}" ]; then
    program_jvm+=(-XX:"$training_option=$PINION_TRAINING")
    # Unless the archive holds profiles, the optimizing compiler would only delay the training.
    ((java_version >= 25)) || program_jvm+=(-XX:TieredStopAtLevel=1)
elif ((java_version > 17 && java_version < 25)) &&
    [[ "${program_jvm[*]} ${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-}" == *-javaagent:* ]]; then
    # Java 21 crashes when an agent is offered the classes of such an archive.
    :
elif [ "$archive" -nt "$home/lib/programs/stamp" ]; then
    program_jvm+=(-XX:"$archive_option=$archive")
    if [ -n "${program_store:-}" ]; then
        # The library of the datastore's engine is unpacked there; without it each command would unpack its own.
        for library in "$cache"/karaf/cache/bundle*/version*/bundle.jar-lib/*/librocksdbjni*; do
            program_jvm+=(-Djava.library.path="${library%/*}")
            break
        done
    fi
elif mkdir "$cache/$base.lock" 2>/dev/null; then
    (
        trap 'rm -rf "$cache/$base.lock"' EXIT
        # With the user's variables, the training's peer would use the real peer's secret, identity, disks and log.
        unset "${!CLUSTER_@}" "${!GOLOG_@}" "${!OTEL_@}" NOTIFY_SOCKET
        for kind in "${program_training[@]}"; do
            [ -d "$cache/$base.lock" ] || exit
            PINION_TRAINING=$cache/$base.lock/$base-$kind.jsa PINION_TRAINING_DIR=$cache/$base.lock/dir \
                nice "$home/bin/$base" "$kind"
        done
        # The bundles it installed, for the first start of new peers.
        data=$cache/$base.lock/dir/pinion/karaf/data
        if [ -e "$data/booted" ]; then
            rm -rf "$cache/karaf"
            mv "$data" "$cache/karaf"
        fi
        mv -f "$cache/$base.lock"/*.jsa "$cache"
        # What earlier builds in the same place left behind, and programs that are gone; another Java has its own.
        printf '%s\n' "$home" "$java" >"$cache/home"
        for old in "${cache%/*}"/*/home; do
            whose=$(<"$old")
            if [ "$old" != "$cache/home" ] &&
                { [[ $whose = "$home" || $whose = "$(<"$cache/home")" ]] || [ ! -e "${whose%%$'\n'*}" ]; }; then
                rm -rf "${old%/home}"
            fi
        done
    ) </dev/null >/dev/null 2>&1 &
    # With PINION_WAIT_FOR_ARCHIVE the build makes the archive first.
    [ -z "${PINION_WAIT_FOR_ARCHIVE:-}" ] || wait
elif [ -n "$(find "$cache/$base.lock" -maxdepth 0 -mmin +5 2>/dev/null)" ]; then
    # Its maker was killed; the next start tries again.
    rm -rf "$cache/$base.lock" 2>/dev/null
fi

exec "${program_starter[@]}" "${command[@]}" "${program_jvm[@]}" "$program_main" "$@"
