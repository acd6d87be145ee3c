#!/usr/bin/env bash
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

# Makes the archives: the same from the same input, byte by byte.
#
# $1 = the distribution, $2 = the target folder with jre/ and share/, $3 = version, $4 = time of the build, $5 = processor
set -euo pipefail
distribution=$1 target=$2 version=$3 time=$4 processor=$5
here=$(cd -P -- "$(dirname -- "${BASH_SOURCE[0]}")" && pwd)
root=$here/../../../../..
packages=$target/packages
stage=$target/stage
client='.*/system/(com/fasterxml|com/google/protobuf|commons-io|io/netty|org/bouncycastle|org/slf4j)/.*'
client+='|.*/org\.pinion\.(cli\.catalogue|cli\.ctl|client|common|ipld\.dag|ipld\.multiformats|json|libp2p\.api|libp2p\.host|spi)/.*'
rm -rf "$packages" "$stage"
mkdir -p "$packages" "$stage"

# archive FILE FOLDER: packs what is in the stage's FOLDER
archive() {
    (cd "$stage/$2" && tar --create --sort=name --owner=0 --group=0 --numeric-owner --mtime="$time" --format=gnu \
        --mode=u+w,go-w -- *) | gzip --no-name >"$1"
}

# Links instead of copies: the distribution is large.
linked() {
    mkdir -p "$2"
    cp -al "$1/." "$2"
}

completions=$target/share/bash-completion/completions
mkdir -p "$completions"
for program in ipfs-cluster-ctl ipfs-cluster-service; do
    "$distribution/bin/$program" completion bash >"$completions/$program"
done
mkdir -p "$target"/share/{zsh/vendor-completions,fish/vendor_completions.d}
"$distribution/bin/ipfs-cluster-ctl" completion zsh >"$target/share/zsh/vendor-completions/_ipfs-cluster-ctl"
"$distribution/bin/ipfs-cluster-ctl" completion fish >"$target/share/fish/vendor_completions.d/ipfs-cluster-ctl.fish"

cp "$distribution/../pinion-$version.tar.gz" "$packages/"

folder=$stage/linux/pinion-$version
linked "$distribution" "$folder"
linked "$target/jre" "$folder/jre"
linked "$target/share" "$folder/share"
install -d "$folder/share/systemd"
cp "$root"/etc/deploy/systemd/* "$folder/share/systemd/"
archive "$packages/pinion-$version-linux-$processor.tar.gz" linux

# One program each, at the address and in the form that roles and scripts for IPFS Cluster expect: a folder with an
# executable of the same name.
for program in ipfs-cluster-service ipfs-cluster-follow ipfs-cluster-ctl; do
    folder=$stage/$program/$program
    linked "$distribution" "$folder"
    linked "$target/jre" "$folder/jre"
    if [ "$program" = ipfs-cluster-ctl ]; then
        # What a client of the API needs, the one over libp2p included.
        find "$folder/system" -type f -regextype posix-extended ! -regex "$client" -delete
        find "$folder/bin" -type f ! -name "$program" -delete
        rm -r "${folder:?}"/{etc,lib/boot,lib/jdk9plus,samples}
        find "$folder/system" -type d -empty -delete
    fi
    ln -s "bin/$program" "$folder/$program"
    mkdir -p "$packages/$program/v$version"
    archive "$packages/$program/v$version/${program}_v${version}_linux-$processor.tar.gz" "$program"
done

# The files of the Debian package, for jdeb.
folder=$stage/deb
linked "$distribution" "$folder/usr/lib/pinion"
linked "$target/jre" "$folder/usr/lib/pinion/jre"
linked "$target/share" "$folder/usr/share"
install -d "$folder/usr/bin" "$folder/usr/lib/systemd/system" "$folder/usr/share/doc/pinion"
ln -s ../lib/pinion/bin/ipfs-cluster-{ctl,follow,service} "$folder/usr/bin/"
install -m 644 "$root/LICENSE" "$folder/usr/share/doc/pinion/copyright"
install -m 644 "$distribution"/{NOTICE,README.md} "$folder/usr/share/doc/pinion/"
ln -s ../../../lib/pinion/{licenses,manual} "$folder/usr/share/doc/pinion/"
for unit in "$root"/etc/deploy/systemd/*; do
    sed 's,/usr/local/bin/,/usr/bin/,' "$unit" >"$folder/usr/lib/systemd/system/${unit##*/}"
done
archive "$target/deb.tar.gz" deb
rm -rf "$stage"
