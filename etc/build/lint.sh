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
# Sourced after build.sh: Error Prone and NullAway. One compiler run covers all modules, because loading and warming up the
# linter for each of them takes longer than the analysis.
lint=$root/target/lint

# Writes the class paths of the modules and of the linter.
prepare_lint() {
    mkdir -p "$lint" &&
        maven -T2 --fail-at-end dependency:build-classpath -Dmdep.outputFile=target/classpath -pl '!archetype/parent' &&
        maven -f etc/build/errorprone dependency:build-classpath -Dmdep.outputFile="$lint/linter"
}

# java_sources main|test
java_sources() {
    local module
    for module in $(modules); do
        [ ! -d "$module/src/$1/java" ] || find "$module/src/$1/java" -name '*.java'
    done
}

# Our classes come first, because some of them patch a library.
lint_class_path() {
    local module
    for module in $(modules); do
        echo "$module/target/classes"
    done
    for module in $(modules); do
        [ ! -e "$module/target/classpath" ] || { tr : '\n' <"$module/target/classpath" && echo; }
    done | grep '\.jar$' | awk '!seen[$0]++'
}

# error_prone FILE_WITH_SOURCES SOURCE_PATH OPTION...
error_prone() {
    local sources=$1 source_path=$2 jvm=() option
    local checks=(-Xep:{MissingOverride,DefaultCharset,StreamResourceLeak,ReferenceEquality,NarrowingCompoundAssignment}:ERROR
        -Xep:{IntLongMath,EqualsGetClass,CatchAndPrintStackTrace,UnusedVariable,UnusedMethod,ThreadPriorityCheck,Finalize}:ERROR)
    shift 2
    while read -r option; do
        jvm+=("-J${option/ /=}")
    done <.mvn/jvm.config
    "${jdk}javac" "${jvm[@]}" --release 17 -encoding UTF-8 -proc:none -implicit:none -sourcepath "$source_path" -d "$lint/classes" \
        -cp "$(lint_class_path | paste -s -d : -)" -processorpath "$(<"$lint/linter")" \
        -XDcompilePolicy=simple --should-stop=ifError=FLOW -XDaddTypeAnnotationsToSymbol=true \
        "-Xplugin:ErrorProne -XepDisableAllWarnings ${checks[*]} $*" "@$sources"
}

lint_java() {
    local status=0
    prepare_lint || return
    java_sources main >"$lint/main"
    java_sources test | grep -vFx -f etc/build/lint-exempt.txt >"$lint/tests"
    error_prone "$lint/main" "$lint" -Xep:NullAway:ERROR -XepOpt:NullAway:OnlyNullMarked=true -XepOpt:NullAway:JSpecifyMode=false || status=1
    # The exempt tests are read as sources, so a test run beside this one may compile them again.
    error_prone "$lint/tests" "$(modules | sed 's,$,/src/test/java,' | paste -s -d : -)" -Xep:NullAway:OFF \
        "-XepExcludedPaths:.*/($(grep '^[^#].*\.java$' etc/build/lint-exempt.txt | paste -s -d '|' -))" || status=1
    return "$status"
}
