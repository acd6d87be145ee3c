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

# For a million pins, each on two or three of five peers.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../base
replicas:
  - name: ipfs-cluster
    count: 5
patches:
  - target:
      kind: StatefulSet
      name: ipfs-cluster
    patch: |
      - op: replace
        path: /spec/template/spec/containers/0/resources
        value: {requests: {cpu: "2", memory: 1Gi}, limits: {memory: 2Gi}}
      - op: replace
        path: /spec/volumeClaimTemplates/0/spec/resources/requests/storage
        value: 2Ti
      - op: add
        path: /spec/template/spec/containers/0/env/-
        value: {name: IPFS_CLUSTER_INIT_ENV, value: CLUSTER_REPLICATIONFACTORMIN=2 CLUSTER_REPLICATIONFACTORMAX=3}
