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

_complete_ipfs-cluster-ctl() {
    local program=${1/#\~/$HOME} words last head candidate files=
    type -P "$program" >/dev/null || program=ipfs-cluster-ctl
    # COMP_WORDS is also split at = and :. The dot keeps an empty last word, and without -r a backslash keeps a blank.
    # shellcheck disable=SC2162
    IFS=$' \t\n' read -a words <<<"${COMP_LINE:0:COMP_POINT}."
    last=${words[${#words[@]} - 1]%.}
    head=${last%"$2"}
    COMPREPLY=()
    while IFS=$'\t' read -r candidate _; do
        if [ "$candidate" = :files ]; then
            files=1
        else
            COMPREPLY+=("${candidate#"$head"}")
        fi
    done < <("$program" __complete "${words[@]:1:${#words[@]}-2}" "$last" 2>/dev/null </dev/null)
    [ -n "$files" ] || compopt +o default 2>/dev/null || true
}
complete -o default -F _complete_ipfs-cluster-ctl ipfs-cluster-ctl
