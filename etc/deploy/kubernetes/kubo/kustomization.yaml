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

# Kubo beside each peer, in place of the IPFS node inside: add this folder to the components of your kustomization.
# The nodes do without Kubo's profile "server", which blocks the addresses of pods.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - patch: |
      apiVersion: apps/v1
      kind: StatefulSet
      metadata:
        name: ipfs-cluster
      spec:
        template:
          spec:
            containers:
              - name: peer
                env:
                  - name: IPFS_CLUSTER_IPFS
                    value: kubo
                  # Kubo joins the public IPFS network.
                  - name: PUBLIC_VARIANT
                    value: kubo
              - name: kubo
                image: ipfs/kubo:v0.43.1
                ports:
                  - name: ipfs
                    containerPort: 4001
                volumeMounts:
                  - name: data
                    mountPath: /data/ipfs
                    subPath: kubo
