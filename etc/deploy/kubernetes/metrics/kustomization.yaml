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

# Metrics on, and fetched by the Prometheus operator: add this folder to the components of your kustomization.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - monitor.yaml
patches:
  - target:
      kind: StatefulSet
      name: ipfs-cluster
    patch: |
      - op: add
        path: /spec/template/spec/containers/0/env/-
        value: {name: CLUSTER_METRICS_ENABLESTATS, value: "true"}
      - op: add
        path: /spec/template/spec/containers/0/env/-
        value: {name: CLUSTER_METRICS_AUTHENTICATION, value: none}
      - op: add
        path: /spec/template/spec/containers/0/env/-
        value: {name: CLUSTER_METRICS_PROMETHEUSENDPOINT, value: /ip4/0.0.0.0/tcp/8888}
      - op: add
        path: /spec/template/spec/containers/0/ports/-
        value: {name: metrics, containerPort: 8888}
  - target:
      kind: Service
      name: ipfs-cluster-peers
    patch: |
      - op: add
        path: /spec/ports/-
        value: {name: metrics, port: 8888}
  # The metrics need no credentials, so only Prometheus may reach them.
  - target:
      kind: NetworkPolicy
      name: ipfs-cluster
    patch: |
      - op: add
        path: /spec/ingress/-
        value:
          from:
            - namespaceSelector: {}
              podSelector:
                matchLabels:
                  app.kubernetes.io/name: prometheus
          ports:
            - port: 8888
