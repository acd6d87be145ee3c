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
# Sourced with $root as the working folder. After a build of this checkout, it builds the distribution of another commit.

# link_repository FOLDER: a view of Maven's local repository without Pinion's artifacts.
link_repository() {
    local repository entry
    read -r _ repository <"$root/target/stamps/repository"
    mkdir -p "$1/org"
    for entry in "$repository"/{*,org/*}; do
        entry=${entry#"$repository"/}
        [[ $entry =~ ^org(/pinion)?$ ]] || ln -s "$repository/$entry" "$1/$entry"
    done
}

# build_commit COMMIT FOLDER [PACKAGES]: builds the commit's .tar.gz and unpacks it as FOLDER, unless that exists. With PACKAGES,
# that folder gets what ./pinion package makes. The commit's artifacts can have the same version as this checkout's, so they must
# not get into the same repository.
build_commit() (
    [ ! -d "${3:-$2}" ] || return 0
    if [ "$(git rev-parse --is-shallow-repository)" = true ] && ! git cat-file -e "$1" 2>/dev/null; then
        git fetch --quiet --unshallow || echo "this clone is shallow, and its history cannot be fetched" >&2
    fi
    sources=$(mktemp -d)
    trap 'rm -rf "$sources"' EXIT
    mkdir -p "${2%/*}" && git archive "$1" | tar -x -C "$sources" && cd "$sources" && link_repository "$sources/repository" || return
    profile=main-only
    grep -qF "<id>$profile</id>" pom.xml || profile=fast
    install=(mvn -B -T2 -P"$profile" -DskipTests -Dmaven.test.skip=true -Dmaven.repo.local="$sources/repository" install)
    # In early commits the distribution does not declare the bundles and programs as dependencies.
    grep -qF -e org.pinion.spi -e pinion-bundles features/pom.xml ||
        "${install[@]}" -am -pl "$(sed -n 's,.*<module>\(bundles/.*\)</module>.*,\1,p' pom.xml | tr '\n' ,)karaf-assembly/programs" || return
    "${install[@]}" -am -pl karaf-assembly || return
    if [ -n "${3:-}" ]; then
        "${install[@]}" -Ppackages -pl karaf-assembly/packages && mv karaf-assembly/packages/target/packages "$3" || return
    fi
    [ ! -d "$2" ] || return 0
    # The folder appears by a rename, so an interrupted run leaves no incomplete one.
    unpacked=$(mktemp -d "$2.XXXXXX") && tar -xzf karaf-assembly/target/pinion-*.tar.gz -C "$unpacked" &&
        mv "$unpacked"/* "$2" && rmdir "$unpacked" &&
        PINION_WAIT_FOR_ARCHIVE=1 "$2/bin/ipfs-cluster-service" version
)

# What does not depend on the checkout, and so serves all clones on this machine.
build_cache=${XDG_CACHE_HOME:-$HOME/.cache}/pinion-build

# The last release, from which the tests upgrade peers.
last_release=$(grep -v '^#' "$root/etc/build/last-release.txt")
last_release_folder=$build_cache/release-$last_release

# build_last_release [PACKAGES]
build_last_release() {
    step "building the release $last_release" build_commit "$last_release" "$last_release_folder" "$@" ||
        fail_stage release "commit $last_release could not be built; a clone needs its whole history (git fetch --unshallow)"
}
