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
# Sourced after test-stages.sh: selects the modules and tests of a tier, and runs them. itests/README.md describes the tiers.

# Modules whose tests share the JVMs of itests/units, and modules whose tests start peers. The others read the built project.
unit_modules='^(bundles/.*|itests/testkit|itests/simulator)$'
peer_modules='^itests/(container|acceptance|interop)$'

# Maven's options for every stage. A failed test does not keep later modules from being tested: the summary fails the run.
test_options=(-ntp --fail-at-end -Dmaven.test.failure.ignore=true -D{surefire,failsafe}.failIfNoSpecifiedTests=false)

# matching GREP_ARGUMENT...: grep, for which no match is no failure.
matching() {
    grep "$@" || [ $? = 1 ]
}

tested_modules() {
    local module
    for module in $(modules); do
        [ ! -d "$module/src/test/java" ] || echo "$module"
    done
}

# The modules of the test sources on standard input.
modules_of_tests() {
    sed 's,/src/test/.*,,' | sort -u
}

# test_sources quick|integration|all MODULE...: the test classes that are certain to have tests in that tier.
test_sources() {
    local tier=$1 module files
    shift
    for module; do
        files=$(matching -rLE --include='*Test.java' '^(public )?(abstract class|interface) ' "$module/src/test/java")
        [ -n "$files" ] || continue
        # shellcheck disable=SC2086 # these paths have no blanks
        case $tier,$(matching -E "$peer_modules" <<<"$module") in
            all,*) echo "$files" ;;
            quick,) matching -LE 'Tag\("(slow|kubo)"\)' $files ;;
            integration,) matching -lE 'Tag\("(slow|kubo)"\)' $files ;;
            quick,*) matching -lF 'Tag("smoke")' $files ;;
            integration,*) matching -LF 'Tag("smoke")' $files ;;
        esac
    done
}

# modules_with_tests PATTERNS MODULE...: those of the modules that have a class which Surefire's -Dtest=PATTERNS names.
modules_with_tests() {
    local patterns pattern
    IFS=, read -r -a patterns <<<"$1"
    shift
    for pattern in "${patterns[@]}"; do
        pattern=${pattern%%[#$]*}
        pattern=${pattern%.java}
        [[ $pattern != !* && -n $pattern ]] || pattern='*'
        find "${@/%//src/test/java}" -path "*/${pattern//.//}.java"
    done | modules_of_tests
}

changed_files() {
    git diff --name-only --no-renames "$1" && git ls-files --others --exclude-standard
}

# changed_modules COMMIT: the modules that differ from the commit, and those that depend on a changed main source or POM.
changed_modules() {
    local files module artifact reactor sources=()
    files=$(changed_files "$1") || return
    [ -n "$files" ] || return 0
    if grep -qE '^(pom\.xml|\.mvn/|itests/units/|etc/build/test-jvm)' <<<"$files"; then
        modules
        return
    fi
    for module in $(modules); do
        if grep -qE "^$module/(pom\.xml|bnd\.bnd|src/main/)" <<<"$files"; then
            sources+=("$module")
        elif grep -q "^$module/src/" <<<"$files"; then
            echo "$module"
        fi
    done
    if [ ${#sources[@]} -gt 0 ]; then
        # No goal is bound to this phase, so Maven only lists the modules.
        reactor=$(maven pre-clean --also-make-dependents -pl "$(printf '%s\n' "${sources[@]}" | comma_separated)" 2>&1) || return
        for module in $(modules); do
            artifact=${module#bundles/}
            [[ $reactor != *":org.pinion.${artifact//\//.} >"* ]] || echo "$module"
        done
    fi
    # The architecture rules read the whole project, and some bundles' tests read pages of the manual or the features.
    echo itests/architecture
    if grep -qvE '^(bundles|itests)/.*/src/' <<<"$files"; then
        matching -rlF --include='*.java' --exclude-dir=target -e pinion.root -e GeneratedSection bundles karaf-assembly/manual | modules_of_tests
    fi
}

# test_folders java|resources MODULE...: absolute paths, separated by commas.
test_folders() {
    local kind=$1 module
    shift
    for module; do
        echo "$root/$module/src/test/$kind"
    done | comma_separated
}

# test_modules STAGE TAGS MODULE...: runs those tests of some modules of one kind that match an expression of JUnit's tags, or all
# for an empty one. Goals instead of a phase make the tests use the installed jars, so nothing is built again.
test_modules() {
    local stage=$1 options=("${test_options[@]}" -Pintegration ${2:+"-Dgroups=$2"}) runner=(surefire:test)
    shift 2
    [ $# -gt 0 ] || return 0
    if [[ $1 =~ $unit_modules ]]; then
        run_stage "$stage" maven -f itests/units compiler:testCompile surefire:test "${options[@]}" \
            -Dpinion.test.sources="$(test_folders java "$@")" \
            -Dmaven.test.additionalClasspath="$(test_folders resources "$@")"
    else
        [[ ! $1 =~ $peer_modules ]] || runner=(failsafe:integration-test failsafe:verify)
        run_stage "$stage" maven -pl "$(printf '%s\n' "$@" | comma_separated)" \
            resources:testResources compiler:testCompile "${runner[@]}" "${options[@]}"
    fi
}

# run_tier quick|integration|all MODULE...
# shellcheck disable=SC2046 # folders of modules have no blanks
run_tier() {
    local tier=$1 list tags='' peer_tags=''
    shift
    list=$(printf '%s\n' "$@")
    case $tier in
        quick) tags='!slow & !kubo' peer_tags=smoke ;;
        integration) tags='slow | kubo' peer_tags='!smoke' ;;
    esac
    test_modules units "$tags" $(matching -E "$unit_modules" <<<"$list") &
    test_modules project "$tags" $(matching -vE "$unit_modules|$peer_modules" <<<"$list")
    # Peers have deadlines, so only the few of the quick tier start beside the other tests.
    [ "$tier" = quick ] || wait
    test_modules peers "$peer_tags" $(matching -E "$peer_modules" <<<"$list")
    wait
}

# build_for_tier TIER LONG CLASSES MODULE...: builds no more than these tests need. CLASSES is the value of -Dtest, or empty.
build_for_tier() {
    local tier=$1 long=$2 classes=$3
    shift 3
    if [[ ! "$* " =~ (packages|container|acceptance|interop)\  && ($tier == quick || $* != *architecture*) ]]; then
        build_jars && build_test_kit
        return
    fi
    build_distribution && build_test_kit && build_test_support || return
    [[ ! $* =~ container|acceptance|interop ]] || build_class_archives || return
    [ "$tier" != quick ] || return 0
    [[ $* != *packages* ]] || build_tarball || return
    if [[ -n $long && $* =~ acceptance|packages ]]; then
        export PINION_EARLIER_PACKAGES=$last_release_folder-packages
        build_packages && build_last_release "$PINION_EARLIER_PACKAGES" || return
    elif [[ $* =~ acceptance && (-z $classes || $classes =~ Upgrade) ]]; then
        build_last_release
    fi
    [ ! -d "$last_release_folder" ] || export PINION_EARLIER=${PINION_EARLIER:-$last_release_folder}
}

# report_changed_peer_tests COMMIT: --changed starts no peer, so its green verdict says nothing about these classes.
report_changed_peer_tests() {
    local classes
    classes=$(changed_files "$1" | sed -nE 's,^(itests/(container|acceptance|interop)|karaf-assembly/packages)/src/test/java/.*/([A-Za-z0-9]+Test)\.java$,\3,p')
    [ -z "$classes" ] || echo "Changed tests that need the distribution are left out; run: ./pinion test -Dtest=$(comma_separated <<<"$classes")"
}

# run_tests ARGUMENT...: ./pinion test
# shellcheck disable=SC2046,SC2086 # folders of modules have no blanks
run_tests() {
    local tier='' long='' base='' named='' pattern='' filtered='' chosen summary=()
    while [ $# -gt 0 ]; do
        case $1 in
            --changed) base=HEAD && if [[ ${2:--} != -* ]]; then base=$2 && shift; fi ;;
            --integration) tier=integration ;;
            --long) long=1 && test_options+=(-Dpinion.long=true -Dpinion.test.jvm=-XX:+UseSerialGC -Dpinion.test.parallelism=2) ;;
            -Dtest=*) pattern=${1#*=} filtered=1 && test_options+=("$1") ;;
            -Dgroups=* | -DexcludedGroups=*) filtered=1 && test_options+=("$1") ;;
            -D*) test_options+=("$1") ;;
            -*) die "test has no option $1; ./pinion help lists them" ;;
            *) named+=$(module_named "$1" "$(tested_modules)")$'\n' ;;
        esac
        shift
    done
    chosen=$(printf %s "${named:-$(tested_modules)}" | awk '!seen[$0]++')
    if [ -n "$base" ]; then
        [ -z "$named$tier$long$filtered" ] || die "--changed selects the tests itself, so it takes only a commit"
        git rev-parse --quiet --verify "$base^{commit}" >/dev/null || die "\"$base\" is no commit of this clone: ./pinion test --changed [COMMIT]"
        named=$(changed_modules "$base") || die "Maven cannot read the modules; \"mvn validate\" says why"
        chosen=$(matching -Fx "$named" <<<"$chosen" | matching -vE "$peer_modules|packages")
        [ -n "$chosen" ] || { echo "Nothing differs from $base, so no test ran." && return; }
        report_changed_peer_tests "$base"
        tier=quick summary=(--peer-starts 0)
    elif [[ -n $tier && -n $long$filtered ]]; then
        die "--long, -Dtest and -Dgroups select from both tiers; run them without --integration"
    elif [[ -n $long$filtered || (-n $named && -z $tier) ]]; then
        tier=all
    elif [ -z "$tier" ]; then
        tier=quick summary=(--peer-starts 8 --test-jvms 15)
    fi
    if [ -n "$pattern" ]; then
        chosen=$(modules_with_tests "$pattern" $chosen)
        [ -n "$chosen" ] || die "no test class${named:+ of these modules} matches \"$pattern\""
    fi
    if [ $tier = quick ]; then
        # Quick tests hardly wait, so a third JVM would only load and compile the same code again.
        test_options=(-Dpinion.test.parallelism=2 "${test_options[@]}")
        summary+=(--quick-seconds 30 --left-out "$(test_sources integration $(tested_modules) | grep -c .)")
        # A class with both quick and slow tests is not certain to be in this tier, so only the modules with peers are narrowed.
        chosen=$(matching -vE "$peer_modules" <<<"$chosen" && test_sources quick $(matching -E "$peer_modules" <<<"$chosen") | modules_of_tests)
    elif [ $tier = integration ]; then
        chosen=$(matching -Fx "$(test_sources integration $chosen | modules_of_tests)" <<<"$chosen")
        [ -n "$chosen" ] || die "all tests of these modules are quick; run them without --integration"
    fi
    forget_stages
    if build_for_tier $tier "$long" "$pattern" $chosen; then
        [ -n "$filtered" ] || test_sources $tier $chosen | expect_test_classes
        step testing run_tier $tier $chosen
    else
        fail_stage build "the build failed"
    fi
    summarize_stages ${summary[@]+"${summary[@]}"}
}
