#compdef ipfs-cluster-ctl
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

_ipfs-cluster-ctl() {
    local program=${${(Q)words[1]}/#\~/$HOME}
    local -a lines
    lines=(${(f)"$($program __complete "${(@Q)words[2,CURRENT-1]}" "${(Q)PREFIX}" 2>/dev/null </dev/null)"})
    if [[ $lines[1] == :files ]]; then
        compset -P 1 '-*='
        _files
    else
        lines=("${(@)${(@)lines//:/\\:}/$'\t'/:}")
        _describe ipfs-cluster-ctl lines
    fi
}

# From a folder of $fpath, this file is the body of the function.
if [[ $funcstack[1] == _ipfs-cluster-ctl ]]; then
    _ipfs-cluster-ctl "$@"
else
    compdef _ipfs-cluster-ctl ipfs-cluster-ctl
fi
