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
# ./pinion check. That script sources this file, in the root of the checkout.
# shellcheck source=etc/build/lint.sh
. etc/build/lint.sh
check_parts=(format dependencies lint architecture features)

# check_step PART NAME ADVICE COMMAND...
check_step() {
    local part=$1 name=$2 advice=$3
    shift 3
    [[ $chosen_parts == *" $part "* ]] || return 0
    step "$name" "$@" || { fail_stage "$part" "$advice" && return 1; }
}

# A whole test run has one class path, so only this notices a module whose tests lack a dependency.
check_dependencies() {
    maven -T2 --fail-at-end enforcer:enforce@rules "${compile_tests[@]}" -pl '!archetype/parent'
}

# run_checks [PART...]
run_checks() {
    local part status=0 chosen_parts=" ${*:-${check_parts[*]}} "
    for part; do
        [[ " ${check_parts[*]} " == *" $part "* ]] || die "check has no part \"$part\". Name some of these: ${check_parts[*]}"
    done
    begin_stages
    check_step format "checking the format" "./pinion format corrects the files above" \
        maven -T2 --fail-at-end spotless:check -pl '!archetype/parent' || status=1
    [ "$chosen_parts" != ' format ' ] || return "$status"
    build_for_tests || die "the build failed"
    check_step dependencies "checking the dependencies" "the findings of the enforcer or the compiler are above" check_dependencies || status=1
    # The linter uses one core, and so does the rest.
    check_step lint linting "the findings of Error Prone or NullAway are above" lint_java &
    if [[ $chosen_parts == *" architecture "* ]]; then
        build_last_release
        PINION_EARLIER=$last_release_folder run_stage architecture test_modules itests/architecture || true
    fi
    check_step features "resolving each feature" "a feature does not resolve alone" maven -f features karaf:verify@verify || status=1
    wait $! || status=1
    if [[ $status != 0 || $chosen_parts == *" architecture "* ]]; then
        summarize_stages
    fi
}
