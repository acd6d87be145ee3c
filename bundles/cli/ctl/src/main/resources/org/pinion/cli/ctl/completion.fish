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

function __ipfs_cluster_ctl_complete
    set -l words (commandline -opc)
    set -l last (commandline -ct)
    set -l program (string replace -r '^~' $HOME -- $words[1])
    set -e words[1]
    set -l lines ($program __complete $words "$last" 2>/dev/null </dev/null)
    if test "$lines[1]" = :files
        # For a command without completions, fish offers files.
        complete -C "__ipfs_cluster_ctl_files $last"
    else
        string join \n -- $lines
    end
end

complete -c ipfs-cluster-ctl -e
complete -c ipfs-cluster-ctl -f -a '(__ipfs_cluster_ctl_complete)'
