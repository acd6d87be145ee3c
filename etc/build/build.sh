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
# Sourced after steps.sh, with $root as the working folder: builds what has changed. Maven would visit every module to find that
# out, so each product has a stamp in target/stamps with the time at which its last successful build began.
dist=$root/karaf-assembly/target/pinion
stamps=$root/target/stamps
jdk=${JAVA_HOME:+$JAVA_HOME/bin/}

maven() {
    command -v mvn >/dev/null || { echo "Maven is missing: install Maven 3.8.7 or newer" >&2 && return 1; }
    mvn -B "$@"
}

# modules [PREFIX]: the folders of the modules, one on each line.
modules() {
    sed -n "s,.*<module>\(${1:-}.*\)</module>.*,\1,p" pom.xml
}

comma_separated() {
    paste -s -d , -
}

# changed_since STAMP PATH...: a file that was deleted shows as a change of its folder.
changed_since() {
    local stamp=$stamps/$1
    shift
    [ ! -e "$stamp" ] || [ -n "$(find "$@" -newer "$stamp" -print -quit 2>/dev/null)" ]
}

# stamped STAMP COMMAND...
stamped() {
    local stamp=$stamps/$1
    shift
    mkdir -p "$stamps" && touch "$stamp.begun" && "$@" && mv "$stamp.begun" "$stamp"
}

# is_installed MODULE: whether Maven's local repository has this checkout's jar, which another checkout can replace.
is_installed() {
    local artifact=${1#bundles/} repository version
    artifact=org.pinion.${artifact//\//.}
    { read -r version repository <"$stamps/repository"; } 2>/dev/null &&
        cmp -s "$1/target/$artifact-$version.jar" "$repository/org/pinion/$artifact/$version/$artifact-$version.jar"
}

# The folders of the packages that some bundles export.
exported_packages() {
    { grep -rl --include=package-info.java --exclude-dir=target '^@Export' "$@" || true; } | sed 's,/package-info.java,,' | sort
}

# A checksum of all that bundles can compile against: signatures and constants.
exported_api() {
    local package classes=()
    for package in $(exported_packages bundles | sed 's,src/main/java,target/classes,'); do
        classes+=("$package"/*.class)
    done
    "${jdk}javap" -J-XX:TieredStopAtLevel=1 -protected -constants "${classes[@]}" | cksum
}

# compile_bundles MODULE...: from scratch, because Maven notices neither a deleted resource nor a dependency of an earlier run.
compile_bundles() {
    local module
    for module; do
        rm -rf "$module"/target/{classes,maven-status,*.jar}
    done
    step "compiling $# of $(modules bundles/ | grep -c .) bundles" \
        maven -T2 -Pmain-only,without-testkit install -pl "$(printf '%s\n' . itests/testkit features/bundles "$@" | comma_separated)"
}

# update_bundles MODULE...: compiles these, and all others if that changes the exported API.
update_bundles() {
    local api others
    compile_bundles "$@" || return
    [ -n "$(exported_packages "$@")" ] || return 0
    api=$(exported_api) || return
    others=$(modules bundles/ | grep -vFx "$(printf '%s\n' "$@")" || true)
    if [ -n "$others" ] && ! grep -qsFx "$api" "$stamps/api"; then
        rm -f "$stamps/api"
        # shellcheck disable=SC2086 # folders of modules have no blanks
        compile_bundles $others || return
    fi
    echo "$api" >"$stamps/api"
}

build_bundles() {
    local module changed=() all=''
    if changed_since bundles pom.xml .mvn/maven.config LICENSE NOTICE features/bundles/pom.xml bundles/{*,*/*}/{pom.xml,bnd.bnd}; then
        all=1
    fi
    for module in $(modules bundles/); do
        if [ -n "$all" ] || changed_since bundles "$module/src/main" || ! is_installed "$module"; then
            changed+=("$module")
        fi
    done
    [ ${#changed[@]} = 0 ] || stamped bundles update_bundles "${changed[@]}"
}

# A distribution that exists gets the new manual here, which saves assembling it again.
render_manual() {
    rm -rf karaf-assembly/manual/target/{classes,maven-status,*.jar}
    step "rendering the manual" maven -Pmain-only install -pl karaf-assembly/manual || return
    [ ! -d "$dist" ] || { rm -rf "$dist/manual" && cp -R karaf-assembly/manual/target/html "$dist/manual"; }
}

# The manual includes the files that its pages link to, which the last rendering has listed.
build_manual() {
    local module=karaf-assembly/manual
    # shellcheck disable=SC2046 # these paths have no blanks
    if [ ! -e $module/target/inputs.txt ] || ! is_installed $module ||
        changed_since manual pom.xml .mvn/maven.config docs $module/{pom.xml,src/main} $(<$module/target/inputs.txt); then
        rm -f "$stamps/manual"
        stamped manual render_manual
    fi
}

# For `version --commit`. The file is rewritten only when it changes, because the archive is packed again then.
record_commit() {
    local commit file=$dist/lib/programs/commit
    if [ ! -e .git ] || ! commit=$(git describe --always --dirty --abbrev=8 --exclude '*' 2>/dev/null); then
        rm -f "$file"
    elif ! grep -qsFx "$commit" "$file"; then
        echo "$commit" >"$file"
    fi
}

build_distribution() {
    build_bundles && build_manual || return
    if [ ! -e "$dist/lib/programs/stamp" ] ||
        changed_since distribution "$stamps/bundles" etc/karaf features/{pom.xml,src} karaf-assembly/{*.xml,src,programs/pom.xml} \
            itests/container/samples/*/src/main; then
        rm -rf "$stamps/distribution" karaf-assembly/{,programs/}target
        stamped distribution step "assembling the distribution" \
            maven -Pmain-only -Dassembly.skipAssembly install -pl features,karaf-assembly/programs,karaf-assembly || return
    fi
    record_commit
}

# For tests in process. Only an assembly records where the jars are installed, so the first build includes one.
build_jars() {
    if is_installed bundles/spi; then
        build_bundles && build_manual
    else
        build_distribution
    fi
}

build_tarball() {
    compgen -G "karaf-assembly/target/*.tar.gz" >/dev/null && ! changed_since tarball "$stamps"/{distribution,manual} "$dist/lib/programs/commit" ||
        stamped tarball step "packing the .tar.gz" maven -f karaf-assembly assembly:single@archive
}

build_packages() {
    build_tarball && step "making the packages" maven -Pmain-only,packages install -pl karaf-assembly/packages
}

# The programs make their class data archives in the background at first use, which would compete with the peers that start then.
train_programs() {
    PINION_WAIT_FOR_ARCHIVE=1 "$dist/bin/ipfs-cluster-ctl" --version &
    PINION_WAIT_FOR_ARCHIVE=1 "$dist/bin/ipfs-cluster-service" version && wait $!
}

build_class_archives() {
    step "preparing the class data archives" train_programs
}

# compile_support STAMP NAME MODULE...: compiles these modules from scratch if they or any bundle have changed.
compile_support() {
    local stamp=$1 name=$2
    shift 2
    if changed_since "$stamp" "$stamps/bundles" "${@/%//pom.xml}" "${@/%//src/main}"; then
        rm -rf "${stamps:?}/$stamp" "${@/%//target/classes}"
        stamped "$stamp" step "$name" maven -T2 -Pmain-only install -pl "$(printf '%s\n' "$@" | comma_separated)"
    fi
}

# Maven does not notice that an installed jar has changed, so the tests are compiled anew after each change of main sources.
build_test_kit() {
    is_installed itests/testkit || rm -f "$stamps/testkit"
    if changed_since testkit "$stamps/bundles" itests/testkit/{pom.xml,src/main}; then
        rm -rf {bundles/{*,*/*},itests/*,karaf-assembly/*}/target/test-classes
    fi
    compile_support testkit "compiling the test kit" itests/testkit
}

# What only the tests of the distribution and the benchmarks need.
build_test_support() {
    [ ! "$stamps/testkit" -nt "$stamps/support" ] || rm -f "$stamps/support"
    compile_support support "compiling the archetype and the benchmarks" archetype/parent archetype itests/bench karaf-assembly/packages
}

# What authors of components and clients compile against, with sources and Javadoc.
build_sdk() {
    local sdk=(bundles/{ipld/multiformats,spi,common,json,toolkit,client,cli/catalogue} itests/testkit archetype/{api,parent} archetype)
    if changed_since sdk pom.xml .mvn/maven.config "${sdk[@]/%//pom.xml}" "${sdk[@]/%//src/main}" bundles/ipld/dag/src/main ||
        ! is_installed itests/testkit; then
        rm -rf {archetype,itests/testkit}/target/classes
        stamped sdk step "installing the archetype, sources and Javadoc" \
            maven -T2 -Pmain-only,publish -DadditionalJOption=-J-XX:TieredStopAtLevel=1 install \
            -pl "$(printf '%s\n' "${sdk[@]}" | comma_separated)"
    fi
}
