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

# A public cluster that others follow: their peers reach the first one from outside, and only what that one says counts.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../base
  - entrance.yaml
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
                  # A private cluster gives followers no content.
                  - name: PUBLIC_VARIANT
                    value: collaborative
                  - name: CLUSTER_CRDT_TRUSTEDPEERS
                    valueFrom:
                      secretKeyRef:
                        name: ipfs-cluster
                        key: BOOTSTRAP_PEER_ID
  - patch: |
      apiVersion: v1
      kind: Service
      metadata:
        name: ipfs-cluster
      spec:
        selector:
          statefulset.kubernetes.io/pod-name: ipfs-cluster-0
  - target:
      kind: NetworkPolicy
      name: ipfs-cluster
    patch: |
      - op: add
        path: /spec/ingress/-
        value:
          ports:
            - port: 9096
